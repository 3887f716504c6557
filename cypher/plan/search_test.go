package plan

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"graticule/graph"
	"graticule/internal/testing/testseed"
)

// fixed are statistics that were made up.
type fixed struct {
	nodes, rels map[string]float64
	indexes     []graph.Index
	perValue    float64
}

func (f *fixed) Nodes(label string) float64 { return f.nodes[label] }
func (f *fixed) Rels(typ string) float64    { return f.rels[typ] }
func (f *fixed) Indexes() []graph.Index     { return f.indexes }
func (f *fixed) Degree(label string, dir graph.Direction, types []string) float64 {
	sum := 0.0
	for _, t := range types {
		sum += f.rels[t]
	}
	if len(types) == 0 {
		sum = f.rels[""]
	}
	if dir == graph.Both {
		sum *= 2
	}
	spread := 1 + float64(len(label)+int(dir))/4 // labels differ in their degrees
	return sum / f.nodes[""] * spread
}
func (f *fixed) PerValue(graph.IndexID) float64                          { return f.perValue }
func (f *fixed) Entries(graph.IndexID, graph.RangeQuery) (float64, bool) { return 0, false }
func (f *fixed) Share(string, string, graph.RangeQuery) (float64, bool)  { return 0, false }

func social() *fixed {
	return &fixed{
		nodes:    map[string]float64{"": 100_000, "A": 50_000, "BB": 2000, "CCC": 12},
		rels:     map[string]float64{"": 1_800_000, "R": 1_500_000, "S": 290_000, "T": 900},
		indexes:  []graph.Index{{ID: 1, Type: graph.IndexRange, Labels: []string{"A"}, Properties: []string{"id"}, Constraint: "c", Online: true}, {ID: 2, Type: graph.IndexRange, Labels: []string{"BB"}, Properties: []string{"k"}, Online: true}},
		perValue: 40,
	}
}

// randomQuery makes a query of rels relationships, connected or not.
func randomQuery(r *rand.Rand, rels int) *Query {
	q := &Query{Tables: r.IntN(4) > 0, Joins: r.IntN(4) > 0, Intersects: r.IntN(4) > 0}
	nodes := 1 + r.IntN(rels+1)
	for i := range nodes {
		n := Node{Bound: r.IntN(6) == 0}
		if r.IntN(3) > 0 {
			n.Must = []string{[]string{"A", "BB", "CCC"}[r.IntN(3)]}
		}
		if r.IntN(3) == 0 {
			n.Conditions = append(n.Conditions, Condition{Kind: Kind(r.IntN(12)), Key: []string{"id", "k", "x"}[r.IntN(3)]})
		}
		if r.IntN(5) == 0 && nodes > 1 {
			other := (i + 1) % nodes
			n.Conditions = append(n.Conditions, Condition{Kind: Equal, Key: "k", Deps: []int{other}})
			q.Predicates = append(q.Predicates, Predicate{Deps: []int{i, other}, Selectivity: 0.1, Equates: []Side{{Node: i, Key: "k"}}})
		}
		q.Nodes = append(q.Nodes, n)
	}
	for range rels {
		x := Rel{From: r.IntN(nodes), To: r.IntN(nodes), Direction: graph.Direction(r.IntN(3)), Min: 1, Max: 1}
		if r.IntN(4) > 0 {
			x.Types = []string{[]string{"R", "S", "T"}[r.IntN(3)]}
		}
		switch r.IntN(12) {
		case 0:
			x.Variable, x.Max = true, int64(r.IntN(4))
		case 1:
			x.Kind = RelKind(r.IntN(5))
		}
		q.Rels = append(q.Rels, x)
	}
	return q
}

// tried is a plan that brute force has made.
type tried struct {
	state
	key string
}

// bruteForce makes every plan there is, with no regard to what it costs, and
// gives the lowest cost; ok=false when there are too many.
func bruteForce(q *Query, stats Statistics) (lowest float64, ok bool) {
	p := newPlanner(q, stats)
	start := state{set: p.bound, rows: 1}
	lowest = math.Inf(1)
	var all []tried
	todo := []state{start}
	joins := q.Joins && q.Tables
	parts := p.parts()
	for len(todo) > 0 {
		s := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if len(all) > 6000 {
			return 0, false
		}
		if s.set.count() == p.size {
			lowest = min(lowest, s.cost)
			continue
		}
		p.extend(&s, func(adds []int, op Op) {
			t := state{set: append(set(nil), s.set...), cost: op.Cost, free: true, rels: s.rels}
			for _, e := range adds {
				t.set.add(e)
				t.rels = t.rels || e >= len(q.Nodes)
			}
			t.rows = clamp(s.rows * p.grown(s.set, t.set))
			todo = append(todo, t)
		})
		if !joins || !s.free {
			continue
		}
		for i := range all {
			o := &all[i].state
			on, ok := p.joined(&s, o, parts)
			if !ok {
				continue
			}
			u := state{set: s.set.union(o.set), free: true, rels: true}
			u.rows = clamp(s.rows * p.grown(s.set, u.set))
			u.cost = min(p.join(&s, o, on, u.set, u.rows).Cost, p.join(o, &s, on, u.set, u.rows).Cost)
			todo = append(todo, u)
		}
		all = append(all, tried{state: s})
	}
	return lowest, true
}

func TestCheapestOfAllPlans(t *testing.T) {
	seed := testseed.For(t)
	r := rand.New(rand.NewPCG(seed, 1))
	compared, joined, met := 0, 0, 0
	for i := 0; i < 400 || (joined == 0 || met == 0) && i < 4000; i++ { // a seed in some hundreds has no join in 400
		q := randomQuery(r, 1+r.IntN(4))
		stats := social()
		want, ok := bruteForce(q, stats)
		if !ok {
			continue
		}
		compared++
		got := Best(q, stats)
		cost := 0.0
		if got != nil {
			cost = got.Cost
			for _, o := range got.Steps() {
				if o.Kind == Join {
					joined++
				} else if o.Kind == Intersect {
					met++
				}
			}
		}
		if math.IsInf(want, 1) {
			want = 0
		}
		if math.Abs(cost-want) > 1e-6*max(want, 1) {
			t.Errorf("%+v\ncost %v, the cheapest of all plans has %v: %v", *q, cost, want, got)
		}
	}
	t.Logf("%d compared, %d joins, %d intersections", compared, joined, met)
	if compared < 200 || joined == 0 || met == 0 {
		t.Errorf("only %d queries were compared, with %d joins and %d intersections", compared, joined, met)
	}
}

// TestRowsDependOnTheSetAlone holds what makes the search exact.
func TestRowsDependOnTheSetAlone(t *testing.T) {
	seed := testseed.For(t)
	r := rand.New(rand.NewPCG(seed, 1))
	for range 300 {
		q := randomQuery(r, 1+r.IntN(6))
		p := newPlanner(q, social())
		want := 0.0
		for try := range 4 {
			s, rows := p.bound, 1.0
			for _, e := range r.Perm(p.size) {
				if s.has(e) {
					continue
				}
				next := append(set(nil), s...)
				next.add(e)
				rows *= p.grown(s, next)
				s = next
			}
			if try == 0 {
				want = rows
			}
			if math.Abs(rows-want) > 1e-9*max(rows, want) {
				t.Fatalf("%+v: %v rows in one order, %v in another", *q, rows, want)
			}
		}
	}
}

// shape makes patterns of n relationships for measuring.
func shape(kind string, n int) *Query {
	q := &Query{Tables: true, Joins: true, Intersects: true}
	node := func(label string) { q.Nodes = append(q.Nodes, Node{Must: []string{label}}) }
	rel := func(a, b int) {
		q.Rels = append(q.Rels, Rel{From: a, To: b, Types: []string{[]string{"R", "S", "T"}[len(q.Rels)%3]}, Min: 1, Max: 1, Direction: graph.Outgoing})
	}
	labels := []string{"A", "BB", "CCC"}
	switch kind {
	case "chain", "star":
		for i := range n + 1 {
			node(labels[i%3])
		}
		for i := range n {
			if kind == "star" {
				rel(0, i+1)
			} else {
				rel(i, i+1)
			}
		}
	case "clique":
		size := 2
		for size*(size-1)/2 < n {
			size++
		}
		for i := range size {
			node(labels[i%3])
		}
		for i := range size {
			for k := i + 1; k < size && len(q.Rels) < n; k++ {
				rel(i, k)
			}
		}
	case "unique": // every node can be found on its own
		q = shape("star", n)
		for i := range q.Nodes {
			q.Nodes[i] = Node{Must: []string{"A"}, Conditions: []Condition{{Kind: Equal, Key: "id"}}}
		}
	}
	return q
}

// TestPlanningIsBounded holds the number of steps and pairs that are weighed,
// which depends on no machine: a step takes about a quarter of a microsecond.
func TestPlanningIsBounded(t *testing.T) {
	for _, kind := range []string{"chain", "star", "clique", "unique"} {
		for _, n := range []int{3, 6, 10, 20, 60, 300, 1000} {
			begin := time.Now()
			p := newPlanner(shape(kind, n), social())
			best := p.plan()
			t.Logf("%s of %d: %v, %d steps and %d pairs weighed, cost %.4g", kind, n, time.Since(begin), p.weighed, p.pairs, best.Cost)
			if p.weighed > 2*weighedMax || p.pairs > pairsMax+1000 {
				t.Errorf("%s of %d: %d steps and %d pairs of sets were weighed", kind, n, p.weighed, p.pairs)
			}
		}
	}
}

func BenchmarkPlanning(b *testing.B) {
	for _, kind := range []string{"chain", "star", "clique", "unique"} {
		for _, n := range []int{3, 10, 20} {
			b.Run(fmt.Sprintf("%s/%d", kind, n), func(b *testing.B) {
				q, stats := shape(kind, n), social()
				for b.Loop() {
					Best(q, stats)
				}
			})
		}
	}
}
