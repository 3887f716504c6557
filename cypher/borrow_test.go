package cypher_test

import (
	"strings"
	"testing"
)

func TestStoredListsAreWalkedLikeComputedOnes(t *testing.T) {
	m := newTangle(t, 30, 40)
	m.answer(`MATCH (n) SET n.l = [range(0, n.k), [i IN range(0, n.k * 3) | 't' + i], [], null, [1.5, 2.0], 3,
		[date('2020-01-01')], range(n.k, 60)][n.k % 8]`)
	for _, query := range []string{
		"MATCH (a) RETURN a.k, 't9' IN a.l, 2 IN a.l, null IN a.l",
		"MATCH (a)-->(b) UNWIND a.l AS x UNWIND b.l AS y RETURN a.k, x, y, x IN b.l",
		"MATCH (a) RETURN collect([x IN a.l]), collect(reduce(s = [], x IN a.l | s + x))",
		"MATCH (a)-->(b) RETURN a.k, [x IN a.l WHERE any(y IN b.l WHERE y = x)]",
		"MATCH (b) UNWIND [b, {l: [4]}, null] AS a UNWIND a.l AS x RETURN collect(x)",
	} {
		m.same(query, strings.NewReplacer("a.l", "coalesce(a.l, null)", "b.l", "coalesce(b.l, null)").Replace(query))
	}
	m.same("MATCH (a {k: 8}) UNWIND a.l AS x SET a.l = [-x] RETURN sum(x)", "RETURN 36")
}
