package exec

import (
	"maps"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// query compiles a query in the current scope; its columns come out in slots. With importing, each branch sees only the
// variables that it imports.
func (c *compiler) query(q *logical.Query, importing bool) *queryPlan {
	plan := &queryPlan{distinct: q.Distinct}
	outer, batchClauses := c.Scope, c.batchClauses
	for i, branch := range q.Branches {
		if c.Scope = outer.Clone(); importing {
			maps.DeleteFunc(c.Scope.Slots, func(name string, _ int) bool { return !branch.Scope.Has(name) })
		}
		ch := c.branch(branch)
		if i > 0 {
			first := plan.chains[0]
			if len(first.columns) != len(ch.columns) || !sameNames(first.columns, ch.columns) {
				c.Fail(branch.Syntax, "DifferentColumnsInUnion", "All sub queries in an UNION must have the same return column names")
			}
		}
		plan.chains = append(plan.chains, ch)
	}
	first := plan.chains[0]
	plan.columns, plan.returns, plan.slots = first.columns, first.returns, first.slots
	if len(plan.chains) > 1 { // a branch may give one variable twice, or one from outside
		plan.slots = nil
		for range plan.columns {
			plan.slots = append(plan.slots, c.Slot())
		}
		for _, ch := range plan.chains {
			var from []int
			for _, name := range plan.columns {
				from = append(from, ch.slots[slices.Index(ch.columns, name)])
			}
			plan.from = append(plan.from, from)
		}
	}
	if q.Next != nil { // it sees the columns, and what the enclosing query has
		c.Scope = eval.NewScope()
		for i, name := range plan.columns {
			c.Scope.Slots[name] = plan.slots[i]
		}
		c.Scope.Keep(outer)
		plan.updating = slices.ContainsFunc(q.Branches, (*logical.Pipeline).Writes)
		plan.batches, plan.nextUpdates = c.batchClauses > batchClauses, q.Next.Writes()
		plan.next = c.query(q.Next, false)
		plan.columns, plan.returns = plan.next.columns, plan.next.returns
		plan.result = plan.next.resultSlots()
	}
	c.Scope = outer
	return plan
}

// block compiles a query in braces. Behind NEXT it gets the whole table.
func (c *compiler) block(ch *chain, op *logical.Block, fed bool) {
	sub := c.query(op.Body, false)
	ch.columns, ch.slots, ch.returns = sub.columns, sub.resultSlots(), sub.returns
	c.add(ch, "Apply", op, func(r *eval.Run, next eval.Sink, _ *eval.Enough) eval.Sink {
		if fed {
			return &querySink{heldRows{eval.RowBuffer{R: r}}, sub, next}
		}
		return &flatSink{r: r, next: next, f: func(r *eval.Run, f eval.Frame, _ func() error) error { return sub.run(r, f, next.Push) }}
	}).sub = sub
}

// conditional compiles WHEN p THEN … ELSE …: of each row the first branch whose predicate holds.
func (c *compiler) conditional(ch *chain, op *logical.Conditional) {
	type branch struct {
		test eval.Expr // nil for ELSE
		plan *queryPlan
		from []int // slots of its columns, in the order of the first branch
	}
	ch.conditional = true
	var branches []branch
	scope := c.Scope
	for i, b := range op.Cases {
		c.Scope = scope.Clone()
		x := branch{}
		if b.When != nil {
			x.test = c.Boolean(b.When)
		}
		x.plan = c.query(b.Body, false)
		if i == 0 {
			ch.columns, ch.returns = x.plan.columns, x.plan.returns
			for range ch.columns {
				ch.slots = append(ch.slots, c.Slot())
			}
		} else if !slices.Equal(slices.Sorted(slices.Values(ch.columns)), slices.Sorted(slices.Values(x.plan.columns))) {
			c.Fail(op, "DifferentColumnsInUnion", "All branches of a conditional query must have the same return column names")
		}
		slots := x.plan.resultSlots()
		for _, name := range ch.columns {
			x.from = append(x.from, slots[slices.Index(x.plan.columns, name)])
		}
		branches = append(branches, x)
	}
	c.Scope = scope
	c.add(ch, "ConditionalApply", op, func(r *eval.Run, next eval.Sink, _ *eval.Enough) eval.Sink {
		return &flatSink{r: r, next: next, f: func(r *eval.Run, f eval.Frame, _ func() error) error {
			for _, b := range branches {
				if b.test != nil {
					v, err := b.test(r, f)
					if err != nil {
						return err
					}
					if !v.IsTrue() {
						continue
					}
				}
				if !ch.returns {
					if err := b.plan.run(r, f, func(eval.Frame) error { return nil }); err != nil {
						return err
					}
					break
				}
				return b.plan.run(r, f, func(out eval.Frame) error {
					for i, s := range b.from {
						out[ch.slots[i]] = out[s]
					}
					return next.Push(out)
				})
			}
			if ch.returns {
				return nil
			}
			return next.Push(f) // a unit subquery, also when no branch was taken
		}}
	})
}

func sameNames(a, b []string) bool {
	for _, n := range a {
		if !slices.Contains(b, n) {
			return false
		}
	}
	return true
}

// queryPlan is a compiled query.
type queryPlan struct {
	chains   []*chain
	distinct bool
	columns  []string
	slots    []int   // of the columns of chains; of several, none of theirs
	from     [][]int // of several, where each chain has the columns
	returns  bool
	next     *queryPlan // fed by the rows of chains (NEXT)
	updating bool       // chains write before next
	result   []int      // of the columns of next
	unit     bool       // its rows go on though they have no columns

	batches     bool // what stands before NEXT has IN TRANSACTIONS
	nextUpdates bool

	ahead  []*remote // of a subquery: fragments that can start for many rows at once
	writer *remote   // of a subquery: the first fragment that writes to a graph which the incoming row decides
}

// resultSlots gives the slots where the columns of the whole query stand.
func (q *queryPlan) resultSlots() []int {
	if q.next != nil {
		return q.result
	}
	return q.slots
}

// run runs the query from row f and calls emit with frames whose resultSlots
// hold the columns.
func (q *queryPlan) run(r *eval.Run, f eval.Frame, emit func(f eval.Frame) error) error {
	defer func(outer eval.Frame, weight int64) { r.Base, r.Weight = outer, weight }(r.Base, r.Weight)
	r.Base, r.Weight = f, 1
	if q.next == nil && len(q.chains) > 1 {
		return q.union(r, func(push func(eval.Frame) error) error { return push(slices.Clone(f)) }, emit)
	}
	return q.runFrom(r, func(push func(eval.Frame) error) error { return push(f) }, emit)
}

// runFrom runs the query over the rows that feed pushes.
func (q *queryPlan) runFrom(r *eval.Run, feed func(push func(eval.Frame) error) error, emit func(f eval.Frame) error) error {
	if q.next != nil && q.batches {
		return q.runAfterBatches(r, feed, emit)
	}
	if q.next != nil {
		return q.next.runFrom(r, func(push func(eval.Frame) error) error { return q.feedNext(r, feed, push) }, emit)
	}
	if len(q.chains) == 1 {
		ch, enough, last := q.chains[0], &eval.Enough{}, callbackSink(emit)
		if !ch.returns && !q.unit {
			last = func(eval.Frame) error { return nil }
		}
		return eval.Drive(ch.begin(r, last, enough), feed, enough)
	}
	rows := eval.RowBuffer{R: r} // each part gets all of them; what makes them runs once
	defer rows.Close()
	if err := feed(rows.Add); err != nil {
		return err
	}
	return q.union(r, func(push func(eval.Frame) error) error {
		return rows.Each(func(f eval.Frame) error { return push(slices.Clone(f)) })
	}, emit)
}

// feedNext runs what stands before NEXT over the rows that feed pushes, and
// pushes its rows: one without columns when it returns nothing.
func (q *queryPlan) feedNext(r *eval.Run, feed func(push func(eval.Frame) error) error, push func(eval.Frame) error) error {
	first := *q
	first.next, first.columns = nil, q.chains[0].columns
	if !q.chains[0].returns && !q.chains[0].conditional {
		if err := first.runFrom(r, feed, func(eval.Frame) error { return nil }); err != nil {
			return err
		}
		return push(slices.Clone(r.Base))
	}
	first.unit = true
	if !q.updating {
		return first.runFrom(r, feed, push)
	}
	rows := eval.RowBuffer{R: r} // what follows sees all that was written
	defer rows.Close()
	if err := first.runFrom(r, feed, rows.Add); err != nil {
		return err
	}
	return rows.Each(push)
}

// union runs the parts of a UNION over the rows that feed pushes, copies of which it
// pushes for each part.
func (q *queryPlan) union(r *eval.Run, feed func(push func(eval.Frame) error) error, emit func(f eval.Frame) error) error {
	var seen *eval.Dedup
	if q.distinct {
		seen = &eval.Dedup{R: r}
	}
	var key []byte
	place := int64(0)
	for i, ch := range q.chains {
		from := q.from[i]
		enough := &eval.Enough{}
		last := callbackSink(func(out eval.Frame) error {
			if !ch.returns && !q.unit {
				return nil
			}
			for k, s := range q.slots {
				out[s] = out[from[k]]
			}
			if seen != nil {
				key = key[:0]
				for _, s := range q.slots {
					key = graph.AppendKey(key, out[s])
				}
				place++
				fresh, err := seen.Keyed(key, func() []graph.Value {
					record := []graph.Value{graph.Int(place)}
					for _, s := range q.slots {
						record = append(record, out[s])
					}
					return record
				})
				if err != nil || !fresh {
					return err
				}
			}
			return emit(out)
		})
		if err := eval.Drive(ch.begin(r, last, enough), feed, enough); err != nil {
			return err
		}
	}
	if seen == nil {
		return nil
	}
	f := make(eval.Frame, r.Width)
	return seen.Drain(func(dst []byte, record []graph.Value) []byte {
		for _, v := range record[1:] {
			dst = graph.AppendKey(dst, v)
		}
		return dst
	}, func(record []graph.Value) error {
		copy(f, r.Base)
		for i, s := range q.slots {
			f[s] = record[1+i]
		}
		return emit(f)
	})
}
