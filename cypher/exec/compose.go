package exec

import (
	"maps"
	"slices"

	"graticule/cypher/internal/logical"
	"graticule/graph"
)

// query compiles a query in the current scope; its columns come out in slots. With importing, each branch sees only the
// variables that it imports.
func (c *compiler) query(q *logical.Query, importing bool) *queryPlan {
	plan := &queryPlan{distinct: q.Distinct}
	outer, batchClauses := c.scope, c.batchClauses
	for i, branch := range q.Branches {
		if c.scope = outer.clone(); importing {
			maps.DeleteFunc(c.scope.slots, func(name string, _ int) bool { return !branch.Scope.Has(name) })
		}
		ch := c.branch(branch)
		if i > 0 {
			first := plan.chains[0]
			if len(first.columns) != len(ch.columns) || !sameNames(first.columns, ch.columns) {
				c.fail(branch.Syntax, "DifferentColumnsInUnion", "All sub queries in an UNION must have the same return column names")
			}
		}
		plan.chains = append(plan.chains, ch)
	}
	first := plan.chains[0]
	plan.columns, plan.returns, plan.slots = first.columns, first.returns, first.slots
	if len(plan.chains) > 1 { // a branch may give one variable twice, or one from outside
		plan.slots = nil
		for range plan.columns {
			plan.slots = append(plan.slots, c.slot())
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
		c.scope = newScope()
		for i, name := range plan.columns {
			c.scope.slots[name] = plan.slots[i]
		}
		c.scope.keep(outer)
		plan.updating = slices.ContainsFunc(q.Branches, (*logical.Pipeline).Writes)
		plan.batches, plan.nextUpdates = c.batchClauses > batchClauses, q.Next.Writes()
		plan.next = c.query(q.Next, false)
		plan.columns, plan.returns = plan.next.columns, plan.next.returns
		plan.result = plan.next.resultSlots()
	}
	c.scope = outer
	return plan
}

// block compiles a query in braces. Behind NEXT it gets the whole table.
func (c *compiler) block(ch *chain, op *logical.Block, fed bool) {
	sub := c.query(op.Body, false)
	ch.columns, ch.slots, ch.returns = sub.columns, sub.resultSlots(), sub.returns
	c.add(ch, "Apply", op, func(r *run, next sink, _ *errEnough) sink {
		if fed {
			return &querySink{heldRows{rowBuffer{r: r}}, sub, next}
		}
		return &flatSink{r: r, next: next, f: func(r *run, f frame, _ func() error) error { return sub.run(r, f, next.push) }}
	}).sub = sub
}

// conditional compiles WHEN p THEN … ELSE …: of each row the first branch whose predicate holds.
func (c *compiler) conditional(ch *chain, op *logical.Conditional) {
	type branch struct {
		test eval // nil for ELSE
		plan *queryPlan
		from []int // slots of its columns, in the order of the first branch
	}
	ch.conditional = true
	var branches []branch
	scope := c.scope
	for i, b := range op.Cases {
		c.scope = scope.clone()
		x := branch{}
		if b.When != nil {
			x.test = c.boolean(b.When)
		}
		x.plan = c.query(b.Body, false)
		if i == 0 {
			ch.columns, ch.returns = x.plan.columns, x.plan.returns
			for range ch.columns {
				ch.slots = append(ch.slots, c.slot())
			}
		} else if !slices.Equal(slices.Sorted(slices.Values(ch.columns)), slices.Sorted(slices.Values(x.plan.columns))) {
			c.fail(op, "DifferentColumnsInUnion", "All branches of a conditional query must have the same return column names")
		}
		slots := x.plan.resultSlots()
		for _, name := range ch.columns {
			x.from = append(x.from, slots[slices.Index(x.plan.columns, name)])
		}
		branches = append(branches, x)
	}
	c.scope = scope
	c.add(ch, "ConditionalApply", op, func(r *run, next sink, _ *errEnough) sink {
		return &flatSink{r: r, next: next, f: func(r *run, f frame, _ func() error) error {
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
					if err := b.plan.run(r, f, func(frame) error { return nil }); err != nil {
						return err
					}
					break
				}
				return b.plan.run(r, f, func(out frame) error {
					for i, s := range b.from {
						out[ch.slots[i]] = out[s]
					}
					return next.push(out)
				})
			}
			if ch.returns {
				return nil
			}
			return next.push(f) // a unit subquery, also when no branch was taken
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
func (q *queryPlan) run(r *run, f frame, emit func(f frame) error) error {
	defer func(outer frame, weight int64) { r.base, r.weight = outer, weight }(r.base, r.weight)
	r.base, r.weight = f, 1
	if q.next == nil && len(q.chains) > 1 {
		return q.union(r, func(push func(frame) error) error { return push(slices.Clone(f)) }, emit)
	}
	return q.runFrom(r, func(push func(frame) error) error { return push(f) }, emit)
}

// runFrom runs the query over the rows that feed pushes.
func (q *queryPlan) runFrom(r *run, feed func(push func(frame) error) error, emit func(f frame) error) error {
	if q.next != nil && q.batches {
		return q.runAfterBatches(r, feed, emit)
	}
	if q.next != nil {
		return q.next.runFrom(r, func(push func(frame) error) error { return q.feedNext(r, feed, push) }, emit)
	}
	if len(q.chains) == 1 {
		ch, enough, last := q.chains[0], &errEnough{}, callbackSink(emit)
		if !ch.returns && !q.unit {
			last = func(frame) error { return nil }
		}
		return drive(ch.begin(r, last, enough), feed, enough)
	}
	rows := rowBuffer{r: r} // each part gets all of them; what makes them runs once
	defer rows.close()
	if err := feed(rows.add); err != nil {
		return err
	}
	return q.union(r, func(push func(frame) error) error {
		return rows.each(func(f frame) error { return push(slices.Clone(f)) })
	}, emit)
}

// feedNext runs what stands before NEXT over the rows that feed pushes, and
// pushes its rows: one without columns when it returns nothing.
func (q *queryPlan) feedNext(r *run, feed func(push func(frame) error) error, push func(frame) error) error {
	first := *q
	first.next, first.columns = nil, q.chains[0].columns
	if !q.chains[0].returns && !q.chains[0].conditional {
		if err := first.runFrom(r, feed, func(frame) error { return nil }); err != nil {
			return err
		}
		return push(slices.Clone(r.base))
	}
	first.unit = true
	if !q.updating {
		return first.runFrom(r, feed, push)
	}
	rows := rowBuffer{r: r} // what follows sees all that was written
	defer rows.close()
	if err := first.runFrom(r, feed, rows.add); err != nil {
		return err
	}
	return rows.each(push)
}

// union runs the parts of a UNION over the rows that feed pushes, copies of which it
// pushes for each part.
func (q *queryPlan) union(r *run, feed func(push func(frame) error) error, emit func(f frame) error) error {
	var seen *dedup
	if q.distinct {
		seen = &dedup{r: r}
	}
	var key []byte
	place := int64(0)
	for i, ch := range q.chains {
		from := q.from[i]
		enough := &errEnough{}
		last := callbackSink(func(out frame) error {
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
				fresh, err := seen.keyed(key, func() []graph.Value {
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
		if err := drive(ch.begin(r, last, enough), feed, enough); err != nil {
			return err
		}
	}
	if seen == nil {
		return nil
	}
	f := make(frame, r.width)
	return seen.drain(func(dst []byte, record []graph.Value) []byte {
		for _, v := range record[1:] {
			dst = graph.AppendKey(dst, v)
		}
		return dst
	}, func(record []graph.Value) error {
		copy(f, r.base)
		for i, s := range q.slots {
			f[s] = record[1+i]
		}
		return emit(f)
	})
}
