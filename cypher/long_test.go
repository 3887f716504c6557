package cypher_test

import (
	"strings"
	"testing"
	"time"

	"graticule/cypher"
	"graticule/internal/testing/worktime"
)

// A long statement takes time by its length, not by its square: nothing ends a
// compilation on the way.
func TestLongStatementsCompileSoon(t *testing.T) {
	const terms, soon = 20_000, 10 * time.Second // it takes some tenths of a second
	for _, x := range []struct{ begin, term, end string }{
		{"RETURN $a", "+$a", ""},
		{"WITH 1 AS a RETURN a", "+a", ""},
		{"MATCH (a) RETURN a.b", "||a.b", ""},
		{"MATCH (a) WHERE a.b = 1", " OR a.b = 1", " RETURN a"},
		{"MATCH (a) WHERE a.b = 1", " AND a.b = 1", " RETURN a"},
		{"MATCH (a:A", "|A", ") RETURN a"},
		{"WITH {a: 1} AS a RETURN a", ".a", ""}, // too deep
	} {
		began := worktime.Start()
		_, err := cypher.New(nil).Prepare(x.begin+strings.Repeat(x.term, terms)+x.end, 5)
		if took := began.Elapsed(); took > soon {
			t.Errorf("%s%s… takes %v (%v)", x.begin, x.term, took, err)
		}
	}
}
