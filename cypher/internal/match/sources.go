package match

import (
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// candidates hands on the nodes with the rarest label that n must have, or with one of those of which it has one, or all.
func (n *Node) candidates(r *eval.Run, next eval.Take) eval.Push {
	return func(f eval.Frame) error {
		if len(n.Must) == 0 && len(n.anyOf) > 0 {
			return chunksOfAny(r, n, f, next)
		}
		label, ok := r.Rarest(n.Must)
		if !ok {
			return nil
		}
		return r.EachChunkOf(max(n.scanRows, eval.ChunkRows), r.NodesWith(label), n.Slot, f, next)
	}
}

// scanChunks solves n by a scan.
func (n *Node) scanChunks(r *eval.Run, next eval.Take) eval.Push {
	if n.scanDecides() {
		return n.candidates(r, next)
	}
	return n.checked(n.candidates)(r, next)
}

// scanRow is scanChunks that checks each node only when its row is wanted.
func (n *Node) scanRow(r *eval.Run, next eval.Push) eval.Push {
	if !n.scanDecides() {
		next = n.check(false)(r, next)
	}
	return n.candidates(r, func(c *eval.Chunk) error {
		r.Charge(c.N)
		return c.Each(next)
	})
}

// chunksOfAny hands on the nodes with one of the labels of n, each once.
func chunksOfAny(r *eval.Run, n *Node, f eval.Frame, next eval.Take) error {
	var before []graph.LabelID
	var has []bool
	for _, name := range n.anyOf {
		label, ok := r.Graph.Label(name)
		if !ok || slices.Contains(before, label) {
			continue
		}
		err := r.EachChunk(r.Graph.ScanLabel(label), n.Slot, f, func(c *eval.Chunk) error {
			for _, l := range before { // found by an earlier scan
				has = slices.Grow(has[:0], c.N)[:c.N]
				if err := r.Graph.HasLabel(c.Lanes[0].Nodes, l, has); err != nil {
					return err
				}
				for i := range has {
					has[i] = !has[i]
				}
				c.Keep(has)
			}
			if c.N == 0 {
				return nil
			}
			return next(c)
		})
		if err != nil {
			return err
		}
		before = append(before, label)
	}
	return nil
}

// scanDecides tells whether a scan of the rarest label has checked all there is to check.
func (n *Node) scanDecides() bool {
	return len(n.Props) == 0 && (n.test == nil || n.plainLabel() != "")
}

// expandChunks walks one relationship from its solved end.
func (x *Rel) expandChunks(haveFrom bool, earlier []*Rel) eval.Source {
	fromSlot, toSlot, dir := x.sides(haveFrom)
	plain := x.test == nil && len(x.Props) == 0
	return func(r *eval.Run, next eval.Take) eval.Push {
		types := x.typeSet(r)
		return func(f eval.Frame) error {
			if f[fromSlot].Kind() != graph.KindNode {
				return nil
			}
			ids, ok := types()
			if !ok {
				return nil
			}
			b := eval.Buffers()
			defer eval.GiveBack(b)
			return r.ExpandAll(f[fromSlot].NodeID(), dir, ids, func(a *graph.Adjacency) error {
				n := 0
				for i, rel := range a.Rel {
					if len(earlier) > 0 && usedBy(earlier, f, rel) {
						continue
					}
					if !plain {
						f[x.Slot], f[toSlot] = graph.RelRef(rel), graph.NodeRef(a.Neighbour[i])
						if ok, err := x.accepts(r, f, f[x.Slot]); err != nil {
							return err
						} else if !ok {
							continue
						}
					}
					a.Rel[n], a.Neighbour[n] = rel, a.Neighbour[i]
					n++
				}
				if n == 0 {
					return nil
				}
				b.Lanes[0], b.Lanes[1] = eval.Lane{Slot: toSlot, Nodes: a.Neighbour[:n]}, eval.Lane{Slot: x.Slot, Rels: a.Rel[:n]}
				b.Chunk = eval.Chunk{F: f, N: n, Lanes: b.Lanes[:2]}
				return next(&b.Chunk)
			})
		}
	}
}

// relChunks solves a relationship and both its ends from nothing. It gives one without a direction only as it is stored.
func (x *Rel) relChunks(from relCursors, earlier []*Rel) eval.Source {
	plain := x.test == nil && len(x.Props) == 0
	startSlot, endSlot := x.From.Slot, x.To.Slot
	if x.Direction == graph.Incoming {
		startSlot, endSlot = endSlot, startSlot
	}
	return func(r *eval.Run, next eval.Take) eval.Push {
		return func(f eval.Frame) error {
			b := eval.Buffers()
			defer eval.GiveBack(b)
			if cap(b.Rels) < eval.ScanBatch {
				b.Rels, b.Ends = make([]graph.RelID, eval.ScanBatch), make([]graph.RelEnds, eval.ScanBatch)
			}
			if cap(b.Nodes) < 2*eval.ScanBatch {
				b.Nodes = make([]graph.NodeID, 2*eval.ScanBatch)
			}
			return from(r, f, func(c graph.RelCursor) error {
				defer c.Close()
				for {
					rels, starts, stops := b.Rels[:eval.ScanBatch], b.Nodes[:eval.ScanBatch], b.Nodes[eval.ScanBatch:2*eval.ScanBatch]
					got, err := c.Next(rels, b.Ends)
					if err != nil || got == 0 {
						return err
					}
					if err := r.Check(); err != nil {
						return err
					}
					r.Charge(got)
					n := 0
					for k := range got {
						if len(earlier) > 0 && usedBy(earlier, f, rels[k]) {
							continue
						}
						if !plain {
							if ok, err := x.accepts(r, f, graph.RelRef(rels[k])); err != nil {
								return err
							} else if !ok {
								continue
							}
						}
						rels[n], starts[n], stops[n] = rels[k], b.Ends[k].Start, b.Ends[k].End
						n++
					}
					if n == 0 {
						continue
					}
					b.Lanes = [3]eval.Lane{{Slot: startSlot, Nodes: starts[:n]}, {Slot: endSlot, Nodes: stops[:n]}, {Slot: x.Slot, Rels: rels[:n]}}
					b.Chunk = eval.Chunk{F: f, N: n, Lanes: b.Lanes[:]}
					if err := next(&b.Chunk); err != nil {
						return err
					}
				}
			})
		}
	}
}

// sift checks labels and properties of the node of n.
func (n *Node) sift() eval.Sieve {
	return func(r *eval.Run) eval.Take {
		var marks []bool
		var column graph.Column
		label := &labelInRun{name: n.plainLabel()}
		return func(c *eval.Chunk) error {
			l := c.Lane(n.Slot)
			if l == nil || l.Nodes == nil { // the same node in all rows
				ok := false
				err := n.check(false)(r, func(eval.Frame) error { ok = true; return nil })(c.Row(0))
				if !ok {
					c.N = 0
				}
				return err
			}
			if label.name != "" {
				label.resolve(r)
			}
			if n.test != nil && !label.everywhere {
				marks = append(marks[:0], make([]bool, c.N)...)
				if label.known {
					if err := r.Graph.HasLabel(l.Nodes, label.id, marks); err != nil {
						return err
					}
				} else if label.name == "" {
					for i := range c.N {
						f := c.Row(i)
						ok, err := n.test(r, f, f[n.Slot])
						if err != nil {
							return err
						}
						marks[i] = ok
					}
				}
				c.Keep(marks)
			}
			for _, p := range n.Props {
				if c.N == 0 {
					return nil
				}
				want, err := p.Value(r, c.Row(0))
				if err != nil {
					return err
				}
				if err := r.NodeColumn(c.Lane(n.Slot).Nodes, p.Key, &column); err != nil {
					return err
				}
				marks = marks[:0]
				for i := range c.N {
					marks = append(marks, graph.Equal(column.At(i), want).IsTrue())
				}
				c.Keep(marks)
			}
			return nil
		}
	}
}

// sift keeps the rows for which the condition is true.
func (p *predicate) sift() eval.Sieve { return eval.SieveOf(p.test, p.vector) }

// lookup gives a function that appends to ids the nodes with the labels that n must
// have and these values, and tells whether all values are integers or text.
func (n *Node) lookup(r *eval.Run, keys []string, values []eval.Expr) func(f eval.Frame, ids []graph.NodeID) (found []graph.NodeID, plain bool, err error) {
	ks := make([]graph.KeyID, len(keys))
	vs := make([]graph.Value, len(keys))
	var labels []graph.LabelID
	haveLabels, haveKeys, run := false, false, r.Number
	return func(f eval.Frame, ids []graph.NodeID) ([]graph.NodeID, bool, error) {
		if run != r.Number {
			haveLabels, haveKeys, run = false, false, r.Number
		}
		if !haveLabels {
			if labels, haveLabels = r.LabelIDs(n.Must); !haveLabels {
				return ids, false, nil
			}
		}
		plain := true
		for i := range keys {
			v, err := values[i](r, f)
			if err != nil {
				return ids, false, err
			}
			if vs[i] = v; v.IsNull() {
				return ids, false, nil
			}
			plain = plain && (v.Kind() == graph.KindInt || v.Kind() == graph.KindString)
		}
		if !haveKeys {
			for i, k := range keys {
				if ks[i], haveKeys = r.KeyID(k); !haveKeys {
					return ids, false, nil
				}
			}
		}
		ids, err := r.Graph.FindNodes(labels, ks, vs, ids)
		return ids, plain, err
	}
}

// findChunks hands on the nodes that find finds; the consumer checks them.
func (n *Node) findChunks(keys []string, values []eval.Expr) eval.Source {
	return func(r *eval.Run, next eval.Take) eval.Push {
		look := n.lookup(r, keys, values)
		var found []graph.NodeID
		return func(f eval.Frame) error {
			mine := found
			found = nil // a nested use takes its own
			mine, _, err := look(f, mine[:0])
			if err != nil {
				return err
			}
			err = r.Chunks(mine, n.Slot, f, next)
			found = mine
			return err
		}
	}
}

// seekChunks hands on the nodes that the index finds; the consumer checks them.
func (n *Node) seekChunks(u indexUse) eval.Source {
	return func(r *eval.Run, next eval.Take) eval.Push {
		return func(f eval.Frame) error {
			q, ok, err := u.query(r, f)
			if err != nil || !ok {
				return err
			}
			return r.EachChunk(r.Graph.SeekNodes(u.index.ID, q), n.Slot, f, next)
		}
	}
}

// checked is a source with the check of labels and properties behind it.
func (n *Node) checked(s eval.Source) eval.Source {
	return func(r *eval.Run, next eval.Take) eval.Push {
		return s(r, r.Sieved(n.sift(), next))
	}
}
