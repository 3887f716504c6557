package cypher_test

import (
	"strings"
	"testing"

	"graticule/graph"
)

func TestByteArraysAsLists(t *testing.T) {
	d, params := databaseIn(t, ""), &graph.Map{}
	params.Put("b", graph.Bytes([]byte{1, 2, 255}))
	for _, holds := range []string{
		"size($b) = 3", "$b[0] = 1", "last($b) = -1", "$b[3] IS NULL", "$b[1..] = [2, -1]", "tail($b) = [2, -1]",
		"NOT isEmpty($b)", "2 IN $b", "[0] + $b = [0, 1, 2, -1]", "reduce(s = 0, x IN $b | s + x) = 2",
		"$b IS :: LIST<INTEGER>", "COLLECT { UNWIND $b AS x RETURN x } = [1, 2, -1]", "toStringList($b)[2] = '-1'",
	} {
		if r, err := d.Run(t.Context(), "RETURN "+holds, params); err != nil || !r.Rows[0][0].IsTrue() {
			t.Errorf("%s does not hold: %v", holds, err)
		}
	}
}

func TestLongStringLiterals(t *testing.T) {
	d := databaseIn(t, "")
	if got := d.text("RETURN size('" + strings.Repeat("a", 10<<20) + "') AS n"); got != "[10485760]" {
		t.Error(got)
	}
	for _, long := range []string{"'" + strings.Repeat("a", 16<<20) + "'", "[" + strings.Repeat("'',", 1<<19) + "1]"} {
		if _, err := d.Run(t.Context(), "RETURN "+long, nil); err == nil || !strings.Contains(err.Error(), "the limit is") {
			t.Errorf("%.9s: %v", long, err)
		}
	}
}
