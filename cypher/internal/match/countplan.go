package match

import (
	"errors"
	"math"
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/pathcount"
	"graticule/cypher/plan"
	"graticule/graph"
)

// When the aggregates behind a pattern read at most two of its nodes, the pattern need not be enumerated: CountPaths
// gives rows of these nodes only, weighted by their number of matches (package pathcount, countpaths.go for one node,
// and countpairs.go for two).

// Costs in the units of package plan, where a row that passes a step costs 1.
const (
	countSetupCost = 1000 // below this, enumerating is as quick
	countNodeCost  = 0.3
	countRelCost   = 0.1
	countRowCost   = 4 // weighted rows go one at a time, enumerated ones in chunks
)

// differs tells whether e says that two variables are not equal.
func differs(e ast.Expr) bool {
	x, ok := e.(*ast.Comparison)
	if !ok || len(x.Ops) != 1 || x.Ops[0] != ast.OpNotEqual {
		return false
	}
	_, left := x.Operands[0].(*ast.Variable)
	_, right := x.Operands[1].(*ast.Variable)
	return left && right
}

// countPlan is a pattern that is counted.
type countPlan struct {
	p         *Pattern
	preds     map[int][]predicate // by the slot of the one element that they read
	across    []predicate         // on two nodes; checked on the weighted rows
	reads     []variableRead      // by these and by what follows
	root, far int                 // the nodes that are read; equal if there is at most one
	sieved    bool                // the conditions across are checked while counting, and far gets no rows
	fewRoots  bool                // the roots fall into few classes
	terms     []pathcount.Term
}

// countable describes the pattern for counting. Each condition must read no earlier variable, so that
// what is counted at a node holds for the whole run.
func (pl *planner) countable() (shape pathcount.Pattern, c countPlan, ok bool) {
	p := pl.p
	if !p.Weighable || p.Repeatable || p.dynamic || !p.batches(pl.r) || len(p.hints) > 0 ||
		len(p.Rels) == 0 || len(p.Rels) > pathcount.RelsMax {
		return shape, c, false
	}
	varies := func(e PropEquals) bool { return len(e.deps) > 0 }
	if slices.ContainsFunc(p.Paths, func(b PathBinding) bool { return pl.wanted(b.Slot) }) ||
		slices.ContainsFunc(p.Nodes, func(n *Node) bool { return n.Bound || slices.ContainsFunc(n.Props, varies) }) {
		return shape, c, false
	}
	shape.Nodes, c = len(p.Nodes), countPlan{p: p, preds: map[int][]predicate{}, reads: slices.Clone(p.Reads)}
	for _, x := range p.Rels {
		if !x.plainWalk() || x.variable && !x.unrollable(p) || x.bound || pl.wanted(x.Slot) || len(x.reads)+len(x.stops) > 0 ||
			slices.ContainsFunc(x.Props, varies) {
			return shape, c, false
		}
		shape.Rels = append(shape.Rels, pathcount.Rel{
			From: pl.at[x.From.Slot], To: pl.at[x.To.Slot], Direction: x.Direction, Types: x.Types, Clause: x.clause,
		})
		if x.variable {
			shape.Chains = append(shape.Chains, pathcount.Chain{Rel: len(shape.Rels) - 1, Min: int(x.min), Max: int(x.max)})
		}
	}
	for _, pr := range p.preds {
		switch elements := pl.elements(pr.deps); {
		case len(elements) != len(pr.deps):
			return shape, c, false
		case len(elements) == 1:
			for slot := range pr.deps {
				c.preds[slot] = append(c.preds[slot], pr)
			}
		case pr.differs && len(elements) == 2 && elements[1] < len(p.Nodes):
			shape.Unequal = append(shape.Unequal, [2]int(elements))
		case len(elements) == 2 && elements[1] < len(p.Nodes) && !pr.searches:
			c.across, c.reads = append(c.across, pr), append(c.reads, pr.reads...)
			for slot := range pr.deps { // one that the pattern itself makes, as of {v: a.v}, lists no reads
				if len(pr.reads) == 0 {
					c.reads = append(c.reads, variableRead{Slot: slot})
				}
			}
		default:
			return shape, c, false
		}
	}
	return shape, c, true
}

// unrollable tells whether a relationship of variable length is no more than a few chains of single ones.
func (x *Rel) unrollable(p *Pattern) bool {
	return 1 <= x.min && x.min <= x.max && x.max <= pathcount.RelsMax && !x.walk && x.test == nil &&
		len(x.Props)+len(x.moreSlots()) == 0 &&
		!slices.ContainsFunc(p.preds, func(pr predicate) bool { return pr.deps[x.Slot] })
}

// plainWalk tells whether x is a relationship of fixed or variable length, and no search or repeated pattern.
func (x *Rel) plainWalk() bool {
	return x.shortest == "" && x.repeat == nil && x.selection == nil
}

// countPaths returns steps that count the pattern, if that costs less than limit.
func (pl *planner) countPaths(limit float64) (ops []Op) {
	if limit < countSetupCost || pl.counted() != nil {
		return nil
	}
	shape, common, ok := pl.countable()
	if !ok {
		return nil
	}
	var titles []string
	for _, x := range pl.p.Rels {
		titles = append(titles, x.title())
	}
	var read []int
	for i, n := range pl.p.Nodes {
		if slices.ContainsFunc(common.reads, func(x variableRead) bool { return x.Slot == n.Slot }) {
			read = append(read, i)
		}
	}
	if len(read) > 2 {
		return nil
	}
	for i, root := range pl.p.Nodes {
		if len(read) > 0 && !slices.Contains(read, i) {
			continue
		}
		c := common
		if c.root, c.far, c.terms = i, i, shape.Terms(i); len(read) == 2 {
			c.far = read[0] + read[1] - i
		}
		if c.terms == nil {
			return nil
		}
		alone := *root // without the seeks for values of the far node
		alone.seeks = slices.DeleteFunc(slices.Clone(root.seeks), seek.varies)
		start := pl.beside(&Pattern{Nodes: []*Node{&alone}, preds: c.preds[root.Slot]})
		access := plan.Best(start.query(), pl.stats)
		cost := countSetupCost + access.Cost
		for _, t := range c.terms {
			cost += c.spineCost(pl, t.Root, access.Rows)
		}
		if cost < limit && c.far != c.root {
			cost += c.choosePairs(pl, access.Rows)
			if c.fewRoots && len(root.Props)+len(c.preds[root.Slot]) == 0 { // so only short values are read of a chunk
				alone.scanRows = pairScanRows
			}
		}
		if cost < limit {
			limit, ops = cost, append(start.build(start.actions(access)), Op{
				Name: "CountPaths", Details: strings.Join(titles, ", "), Rows: access.Rows, build: c.rows, absorb: c.chunks,
			})
			for _, pr := range c.across {
				if c.sieved {
					ops[len(ops)-1].Details += ", " + pr.text
					continue
				}
				ops = append(ops, Op{Name: "Filter", Details: pr.text, Rows: access.Rows, build: filterStep(pr.test)})
			}
		}
	}
	return ops
}

func (s seek) varies() bool { return len(s.deps) > 0 || slices.ContainsFunc(s.either, seek.varies) }

// beside returns a planner for another pattern, whose plan is valid as long as that of pl.
func (pl *planner) beside(p *Pattern) *planner {
	other := newPlanner(pl.r, p)
	other.planning, other.stats = pl.planning, pl.stats
	return other
}

// spineCost estimates walking from v to the far node, and counting all else, when v is reached so many times.
func (c *countPlan) spineCost(pl *planner, v *pathcount.Vertex, visits float64) float64 {
	aside, onward := v.Split(c.far)
	all := pl.stats.Nodes("")
	cost := c.cost(pl, aside, min(visits, all))
	switch {
	case c.far == c.root || len(v.Loops) > 0:
		return cost
	case onward != nil:
		rels := visits * c.degree(pl, v, onward.Edges[0])
		return cost + countRelCost*rels*float64(len(onward.Edges)) + c.spineCost(pl, onward.Child, rels)
	}
	return cost + countNodeCost*all // classes pay only where nodes are reached repeatedly
}

// choosePairs decides between classes and a sieve for the far node, and returns the cost for so many roots.
func (c *countPlan) choosePairs(pl *planner, roots float64) float64 {
	rows, visits := c.pairRows(pl, roots)
	classes, sieve := countRowCost*rows, countRelCost*visits+countRowCost*roots
	if !c.pairsFit(pl) {
		classes = math.Inf(1)
	}
	readLater := slices.ContainsFunc(c.p.Reads, func(x variableRead) bool { return x.Slot == c.p.Nodes[c.far].Slot })
	if c.sieved = !readLater && sieve < classes; c.sieved {
		return sieve
	}
	return classes
}

// pairRows estimates the weighted rows for so many roots, and the visits to far nodes.
// There are no statistics of distinct values, so it follows
// the spine from one chunk of roots and classifies both ends. If that fails, it assumes a row for each visit.
func (c *countPlan) pairRows(pl *planner, roots float64) (rows, visits float64) {
	r, root, sample := pl.r, c.p.Nodes[c.root], make([]graph.NodeID, eval.ChunkRows)
	label, known := r.Rarest(root.Must)
	if !known {
		return 0, 0
	}
	cursor := r.NodesWith(label)
	n, err := cursor.Next(sample)
	err, sample = errors.Join(err, cursor.Close()), sample[:n]
	groups, visits := roots*newClassifier(r, c.reads, root.Slot).variety(sample), roots
	c.fewRoots = groups < roots/2
	for v := c.terms[0].Root; !slices.Contains(v.Nodes, c.far); {
		_, onward := v.Split(c.far)
		e, reached := onward.Edges[0], graph.Adjacency{}
		types, _ := r.TypeIDs(e.Types)
		request := graph.ExpandRequest{Sources: sample, Direction: e.Direction, Types: types, Limit: eval.ChunkRows}
		err = errors.Join(err, r.Graph.Expand(&request, &reached))
		v, visits, sample = onward.Child, visits*c.degree(pl, v, e), reached.Neighbour
	}
	if variety := newClassifier(r, c.reads, c.p.Nodes[c.far].Slot).variety(sample); err == nil && variety < 0.5 {
		return min(visits, groups*variety*float64(len(sample))), visits
	}
	return visits, visits
}

func (c *countPlan) degree(pl *planner, v *pathcount.Vertex, e pathcount.Edge) float64 {
	label := ""
	if i := v.Nodes[0]; i < len(c.p.Nodes) && len(c.p.Nodes[i].Must) > 0 {
		label = c.p.Nodes[i].Must[0]
	}
	return pl.stats.Degree(label, e.Direction, e.Types)
}

// cost estimates counting v at so many nodes.
func (c *countPlan) cost(pl *planner, v *pathcount.Vertex, nodes float64) float64 {
	cost := countNodeCost * nodes
	if len(v.Loops) > 0 { // few nodes have one
		return cost
	}
	for _, b := range v.Branches {
		if c.byDegree(pl.r, b) {
			cost += countNodeCost * nodes
			continue
		}
		rels := nodes * c.degree(pl, v, b.Edges[0])
		if c.onlyLabel(pl.r, b) != nil { // likely implied
			rels = min(rels, pl.stats.Nodes(""))
		}
		cost += countRelCost*rels*float64(len(b.Edges)) + c.cost(pl, b.Child, min(rels, pl.stats.Nodes("")))
	}
	return cost
}

// byDegree tells whether every relationship of a branch is one match.
func (c *countPlan) byDegree(r *eval.Run, b pathcount.Branch) bool {
	return c.plainLeaf(b) && len(c.nodeSieves(r, b.Child)) == 0
}

// plainLeaf tells whether a branch is one edge without conditions, with nothing below its node.
func (c *countPlan) plainLeaf(b pathcount.Branch) bool {
	return len(b.Edges) == 1 && len(b.Child.Loops)+len(b.Child.Branches)+len(c.relSieves(b.Edges[0])) == 0
}

// slotSieve is a condition on the entity in a slot.
type slotSieve struct {
	slot  int
	sieve eval.Sieve
}

// nodeSieves returns the conditions of a vertex, but for those of the root, which were checked when it was found.
func (c *countPlan) nodeSieves(r *eval.Run, v *pathcount.Vertex) (out []slotSieve) {
	for _, i := range v.Nodes {
		if i == c.root || i >= len(c.p.Nodes) {
			continue
		}
		n := c.p.Nodes[i]
		label, known := r.Graph.Label(n.plainLabel())
		if everywhere := known && r.EveryNodeHas(label); n.test != nil && !everywhere || len(n.Props) > 0 {
			out = append(out, slotSieve{n.Slot, n.sift()})
		}
		for _, pr := range c.preds[n.Slot] {
			out = append(out, slotSieve{n.Slot, pr.sift()})
		}
	}
	return out
}

func (c *countPlan) relSieves(e pathcount.Edge) (out []slotSieve) {
	for _, i := range e.Rels {
		if i >= len(c.p.Rels) {
			continue
		}
		x := c.p.Rels[i]
		if x.test != nil || len(x.Props) > 0 {
			accepts := predicate{test: func(r *eval.Run, f eval.Frame) (graph.Value, error) {
				ok, err := x.accepts(r, f, f[x.Slot])
				return graph.Bool(ok), err
			}}
			out = append(out, slotSieve{x.Slot, accepts.sift()})
		}
		for _, pr := range c.preds[x.Slot] {
			out = append(out, slotSieve{x.Slot, pr.sift()})
		}
	}
	return out
}
