package exec

import (
	"slices"
	"strings"

	"graticule/cypher/ast"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// A condition such as a.name = $x OR b.name = $x narrows down neither node, so a single plan must find all matches and
// filter them. The pattern can instead be solved once for each alternative, starting where that is selective. An
// alternative leaves out the matches of those before it, so each match comes once and none has to be remembered.

// alternativesMax is the most alternatives that get a plan each.
const alternativesMax = 4

// alternatives compiles the branches of a disjunction over several variables, if each compares properties with
// constants. These cannot fail, so it does not matter on which rows they are tested.
func (c *compiler) alternatives(p *pattern, e ast.Expr) (out [][]predicate) {
	branches := logical.Operands(nil, e, ast.OpOr)
	if len(branches) < 2 || len(branches) > alternativesMax || len(c.deps(e)) < 2 || ast.Any(e, logical.IsSearch) {
		return nil
	}
	for _, branch := range branches {
		var all []predicate
		for _, part := range logical.Operands(nil, branch, ast.OpAnd) {
			scratch := &pattern{}
			for _, n := range p.nodes {
				scratch.nodes = append(scratch.nodes, &patternNode{slot: n.slot})
			}
			c.seeks(scratch, part)
			pr := predicate{test: c.boolean(part), deps: c.deps(part), text: part.At().Text(c.source), notes: scratch.noted}
			if len(pr.deps) != 1 || len(pr.notes) != 1 || pr.notes[0].seek.known == knownLate {
				return nil
			}
			pr.vector = c.vector(part, pr.test)
			all = append(all, pr)
		}
		out = append(out, all)
	}
	return out
}

// union returns a step that solves the pattern by alternatives, if that costs less than limit.
func (pl *planner) union(limit float64) []op {
	p := pl.p
	at := slices.IndexFunc(p.preds, func(pr predicate) bool { return pr.alternatives != nil })
	if at < 0 || !pl.fixed() || len(p.hints) > 0 ||
		slices.ContainsFunc(p.rels, func(x *patternRel) bool { return !x.plainWalk() }) {
		return nil
	}
	var plans [][]op
	var details []string
	rows := 0.0
	for i := range p.preds[at].alternatives {
		part := pl.beside(p.narrowed(at, i))
		best := part.best()
		if limit -= best.Cost; limit <= 0 {
			return nil
		}
		ops := part.build(part.actions(best))
		plans, details, rows = append(plans, ops), append(details, ops[0].name+" "+ops[0].details), rows+best.Rows
	}
	return []op{{name: "Union", details: strings.Join(details, " | "), rows: rows, build: func(r *run, next push) push {
		var parts []push
		for _, ops := range plans {
			parts = append(parts, r.link(ops, next, nil))
		}
		return func(f frame) error {
			for _, solve := range parts {
				if err := solve(f); err != nil {
					return err
				}
			}
			return nil
		}
	}}}
}

// clone returns a copy of the pattern with the same slots, and the copy of each node.
func (p *pattern) clone() (*pattern, map[*patternNode]*patternNode) {
	out := &pattern{
		paths: p.paths, measured: p.measured, lengths: p.lengths, repeatable: p.repeatable, dynamic: p.dynamic,
		stable: p.stable, constant: p.constant, needed: p.needed, distinct: p.distinct, once: p.once, counting: p.counting, preds: p.preds,
	}
	copies := map[*patternNode]*patternNode{}
	for _, n := range p.nodes {
		c := *n
		c.seeks = slices.Clone(n.seeks)
		copies[n], out.nodes = &c, append(out.nodes, &c)
	}
	for _, x := range p.rels {
		c := *x
		c.from, c.to, c.seeks = copies[x.from], copies[x.to], slices.Clone(x.seeks)
		out.rels = append(out.rels, &c)
	}
	return out, copies
}

// narrowed returns a copy of the pattern for the i-th alternative of its predicate at.
func (p *pattern) narrowed(at, i int) *pattern {
	or := p.preds[at]
	out, _ := p.clone()
	out.preds = slices.Concat(p.preds[:at], or.alternatives[i], p.preds[at+1:])
	for _, pr := range or.alternatives[i] {
		out.note(pr.notes[0].slot, pr.notes[0].seek)
	}
	for _, earlier := range or.alternatives[:i] {
		out.preds = append(out.preds, predicate{deps: or.deps, test: func(r *run, f frame) (graph.Value, error) {
			for _, pr := range earlier {
				if v, err := pr.test(r, f); err != nil || !v.IsTrue() {
					return graph.True, err
				}
			}
			return graph.False, nil
		}})
	}
	return out
}
