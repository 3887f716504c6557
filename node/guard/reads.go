package guard

import (
	"slices"

	"graticule/graph"
)

// keepMarked moves the marked items to the front, and returns how many they are.
func keepMarked[T any](items []T, marks []bool) int {
	kept := 0
	for i, marked := range marks {
		items[kept] = items[i]
		if marked {
			kept++
		}
	}
	return kept
}

// keepNodes moves to the front the nodes for which all decisions hold, and returns how many they are.
func (r *reader) keepNodes(ids []graph.NodeID, all ...*decision) (int, error) {
	for _, d := range all {
		if d.always {
			continue
		}
		kept, known := keepVisible(r.known(d), ids)
		if rest := ids[known:]; len(rest) > 0 {
			s := r.take()
			marks := filled(&s.marks, len(rest))
			if err := r.narrowNodes(d, rest, marks); err != nil {
				return 0, err
			}
			kept += copy(ids[kept:], rest[:keepMarked(rest, marks)])
			r.release(s)
		}
		r.asked, ids = r.asked+known, ids[:kept]
	}
	return len(ids), nil
}

// nodeCursor leaves nodes out of a cursor.
type nodeCursor struct {
	graph.NodeCursor
	r         *reader
	decisions []*decision
}

// Next gives the next nodes that are seen.
func (c *nodeCursor) Next(buf []graph.NodeID) (int, error) {
	for {
		got, err := c.NodeCursor.Next(buf)
		if err != nil || got == 0 {
			return 0, err
		}
		if kept, err := c.r.keepNodes(buf[:got], c.decisions...); err != nil || kept > 0 {
			return kept, err
		}
	}
}

// relCursor leaves relationships out of a cursor.
type relCursor struct {
	graph.RelCursor
	r     *reader
	reads []*decision
	marks []bool
}

// Next gives the next relationships that are seen.
func (c *relCursor) Next(ids []graph.RelID, ends []graph.RelEnds) (int, error) {
	for {
		got, err := c.RelCursor.Next(ids, ends)
		if err != nil || got == 0 {
			return 0, err
		}
		marks := filled(&c.marks, got)
		err = c.r.narrowByEnds(ids[:got], ends, marks)
		for _, d := range c.reads {
			if err == nil && d != c.r.rels.traverse {
				err = c.r.narrowRels(d, ids[:got], marks)
			}
		}
		if err != nil {
			return 0, err
		}
		keepMarked(ends, marks)
		if kept := keepMarked(ids, marks); kept > 0 {
			return kept, nil
		}
	}
}

func (r *reader) traversing(c graph.NodeCursor) graph.NodeCursor {
	if r.nodes.traverse.always {
		return c
	}
	return &nodeCursor{c, r, []*decision{r.nodes.traverse}}
}

// ScanNodes gives the nodes that are seen.
func (r *reader) ScanNodes() graph.NodeCursor { return r.traversing(r.below.ScanNodes()) }

// ScanLabel gives the nodes of a label that are seen.
func (r *reader) ScanLabel(l graph.LabelID) graph.NodeCursor {
	return r.traversing(r.below.ScanLabel(l))
}

// ScanRels gives the relationships that are seen.
func (r *reader) ScanRels(t graph.TypeID) graph.RelCursor {
	if r.rels.traverse.always {
		return r.below.ScanRels(t)
	}
	return &relCursor{RelCursor: r.below.ScanRels(t), r: r}
}

// SeekNodes gives the nodes that are seen by properties that are seen.
func (r *reader) SeekNodes(idx graph.IndexID, q graph.RangeQuery) graph.NodeCursor {
	return &nodeCursor{r.below.SeekNodes(idx, q), r, r.indexed(&r.nodes, idx)}
}

// SeekRels gives the relationships that are seen by properties that are seen.
func (r *reader) SeekRels(idx graph.IndexID, q graph.RangeQuery) graph.RelCursor {
	return &relCursor{RelCursor: r.below.SeekRels(idx, q), r: r, reads: r.indexed(&r.rels, idx)}
}

// indexed returns the decisions that must hold for an entry of an index to be seen.
func (r *reader) indexed(of *decisions, idx graph.IndexID) []*decision {
	if len(of.named) == 0 {
		return []*decision{of.others}
	}
	out := []*decision{of.traverse}
	for _, key := range r.index(idx).Properties {
		if d := of.read(key); !slices.Contains(out, d) {
			out = append(out, d)
		}
	}
	return out
}

func (r *reader) index(id graph.IndexID) graph.Index {
	for _, x := range r.below.Indexes() {
		if x.ID == id {
			return x
		}
	}
	return graph.Index{}
}

// FindNodes gives the nodes that are seen by properties that are seen.
func (r *reader) FindNodes(labels []graph.LabelID, keys []graph.KeyID, values []graph.Value, out []graph.NodeID) ([]graph.NodeID, error) {
	from := len(out)
	out, err := r.below.FindNodes(labels, keys, values, out)
	if err != nil {
		return out[:from], err
	}
	all := append(make([]*decision, 0, 4), r.nodes.traverse)
	for _, key := range keys {
		if d := r.nodeKey(key); !slices.Contains(all, d) {
			all = append(all, d)
		}
	}
	kept, err := r.keepNodes(out[from:], all...)
	return out[:from+kept], err
}

// NodesExist tells which nodes are there to be seen.
func (r *reader) NodesExist(ids []graph.NodeID, out []bool) error {
	if err := r.below.NodesExist(ids, out); err != nil {
		return err
	}
	return r.narrowNodes(r.nodes.traverse, ids, out)
}

// HasLabel tells which nodes that are seen have a label.
func (r *reader) HasLabel(ids []graph.NodeID, label graph.LabelID, out []bool) error {
	if err := r.below.HasLabel(ids, label, out); err != nil {
		return err
	}
	return r.narrowNodes(r.nodes.traverse, ids, out)
}

// NodeLabels gives the labels of nodes that are seen.
func (r *reader) NodeLabels(ids []graph.NodeID, out *graph.LabelSets) error {
	if err := r.below.NodeLabels(ids, out); err != nil {
		return err
	}
	s := r.take()
	defer r.release(s)
	marks := nonEmpty(out.Offset, &s.marks)
	if err := r.narrowNodes(r.nodes.traverse, ids, marks); err != nil {
		return err
	}
	each := spread(out.Offset, marks, &s.applies)
	out.Label = out.Label[:keepMarked(out.Label, each)]
	recount(out.Offset, each)
	return nil
}

// nonEmpty marks the rows of a compressed sparse row batch that have items.
func nonEmpty(offsets []int32, buffer *[]bool) []bool {
	marks := resize(buffer, len(offsets)-1)
	for i := range marks {
		marks[i] = offsets[i] < offsets[i+1]
	}
	return marks
}

// spread gives each item the mark of its row.
func spread(offsets []int32, rows []bool, buffer *[]bool) []bool {
	items := resize(buffer, int(offsets[len(rows)]))
	for i, marked := range rows {
		for j := offsets[i]; j < offsets[i+1]; j++ {
			items[j] = marked
		}
	}
	return items
}

// recount sets the offsets to what they are once the unmarked items are gone.
func recount(offsets []int32, items []bool) {
	at, kept := int32(0), int32(0)
	for i, end := range offsets {
		for ; at < end; at++ {
			if items[at] {
				kept++
			}
		}
		offsets[i] = kept
	}
}

// NodeProperty gives values that are seen.
func (r *reader) NodeProperty(ids []graph.NodeID, key graph.KeyID, out []graph.Value) error {
	if err := r.below.NodeProperty(ids, key, out); err != nil {
		return err
	}
	return mask(r, ids, out, r.nodeKey(key), (*reader).narrowNodes)
}

// RelProperty gives values that are seen.
func (r *reader) RelProperty(ids []graph.RelID, key graph.KeyID, out []graph.Value) error {
	if err := r.below.RelProperty(ids, key, out); err != nil {
		return err
	}
	return mask(r, ids, out, r.relKey(key), (*reader).narrowRels)
}

// mask sets to null the values of the elements for which d does not hold.
func mask[ID ~uint64](
	r *reader, ids []ID, values []graph.Value, d *decision, narrow func(*reader, *decision, []ID, []bool) error,
) error {
	if allVisible(r, d, ids) {
		return nil
	}
	s := r.take()
	defer r.release(s)
	marks := resize(&s.marks, len(ids))
	for i := range marks {
		marks[i] = !values[i].IsNull()
	}
	err := narrow(r, d, ids, marks)
	for i, marked := range marks {
		if !marked || err != nil {
			values[i] = graph.Null
		}
	}
	return err
}

// allVisible reports whether d is known to hold for all ids, as it usually is for ids that came from this reader.
func allVisible[ID ~uint64](r *reader, d *decision, ids []ID) bool {
	return d.always || knownVisible(r.known(d), ids)
}

// NodeColumn gives values that are seen.
func (r *reader) NodeColumn(ids []graph.NodeID, key graph.KeyID, out *graph.Column) error {
	d := r.nodeKey(key)
	if err := r.below.NodeColumn(ids, key, out); err != nil || allVisible(r, d, ids) {
		return err
	}
	s := r.take()
	defer r.release(s)
	marks := filled(&s.marks, len(ids))
	if err := r.narrowNodes(d, ids, marks); err != nil || !slices.Contains(marks, false) {
		return err
	}
	s.column.CopyFrom(out)
	out.Reset()
	for i, marked := range marks {
		if marked {
			out.AppendFrom(&s.column, i)
		} else {
			out.Append(graph.Null)
		}
	}
	return nil
}

// NodeProperties gives the properties that are seen.
func (r *reader) NodeProperties(id graph.NodeID, out []graph.Property) ([]graph.Property, error) {
	from := len(out)
	out, err := r.below.NodeProperties(id, out)
	if err != nil {
		return out[:from], err
	}
	return keepProperties(out, from, r.nodeKey, func(d *decision) (bool, error) { return r.holds(d, false, uint64(id)) })
}

// RelProperties gives the properties that are seen.
func (r *reader) RelProperties(id graph.RelID, out []graph.Property) ([]graph.Property, error) {
	from := len(out)
	out, err := r.below.RelProperties(id, out)
	if err != nil {
		return out[:from], err
	}
	return keepProperties(out, from, r.relKey, func(d *decision) (bool, error) { return r.holds(d, true, uint64(id)) })
}

// holds decides on one element.
func (r *reader) holds(d *decision, relationship bool, id uint64) (bool, error) {
	if d.always {
		return true, nil
	}
	if v := r.tableOf(d, 0).get(id); v != undecided {
		return v == visible, nil
	}
	s := r.take()
	defer r.release(s)
	var err error
	if marks := filled(&s.marks, 1); relationship {
		s.rels = append(s.rels[:0], graph.RelID(id))
		err = r.narrowRels(d, s.rels, marks)
	} else {
		s.nodes = append(s.nodes[:0], graph.NodeID(id))
		err = r.narrowNodes(d, s.nodes, marks)
	}
	return s.marks[0] && err == nil, err
}

func keepProperties(
	all []graph.Property, from int, decisionOf func(graph.KeyID) *decision, holds func(*decision) (bool, error),
) ([]graph.Property, error) {
	kept := all[:from]
	var last *decision
	var seen bool
	for _, p := range all[from:] {
		if d := decisionOf(p.Key); d != last {
			var err error
			if seen, err = holds(d); err != nil {
				return kept, err
			}
			last = d
		}
		if seen {
			kept = append(kept, p)
		}
	}
	return kept, nil
}

// RelEnds tells of relationships that are seen.
func (r *reader) RelEnds(ids []graph.RelID, out []graph.RelEnds) error {
	if err := r.below.RelEnds(ids, out); err != nil || r.rels.traverse.always {
		return err
	}
	s := r.take()
	defer r.release(s)
	marks := resize(&s.marks, len(ids))
	for i := range marks {
		marks[i] = out[i].Exists
	}
	err := r.narrowByEnds(ids, out, marks)
	for i, marked := range marks {
		if !marked && !out[i].Deleted { // deleted by this transaction, which saw it
			out[i] = graph.RelEnds{}
		}
	}
	return err
}

// Expand gives the relationships that are seen.
func (r *reader) Expand(req *graph.ExpandRequest, out *graph.Adjacency) error {
	from := req.Source
	if err := r.below.Expand(req, out); err != nil {
		return err
	}
	return r.narrowAdjacency(req.Sources[from:], out)
}

// ExpandInto gives the relationships that are seen.
func (r *reader) ExpandInto(from, to []graph.NodeID, dir graph.Direction, types []graph.TypeID, out *graph.Adjacency) error {
	if err := r.below.ExpandInto(from, to, dir, types, out); err != nil {
		return err
	}
	return r.narrowAdjacency(from, out)
}

// narrowAdjacency removes what is not seen of the relationships of the first sources.
func (r *reader) narrowAdjacency(sources []graph.NodeID, a *graph.Adjacency) error {
	if r.rels.traverse.always || len(a.Rel) == 0 {
		return nil
	}
	s := r.take()
	defer r.release(s)
	rows := nonEmpty(a.Offset, &s.marks)
	if err := r.narrowNodes(r.nodes.traverse, sources[:len(rows)], rows); err != nil {
		return err
	}
	marks := spread(a.Offset, rows, &s.applies)
	if err := r.narrowNodes(r.nodes.traverse, a.Neighbour, marks); err != nil {
		return err
	}
	if err := r.narrowByType(a.Rel, a.Type, marks); err != nil || !slices.Contains(marks, false) {
		return err
	}
	n := keepMarked(a.Rel, marks)
	keepMarked(a.Type, marks)
	keepMarked(a.Neighbour, marks)
	keepMarked(a.Outgoing, marks)
	a.Rel, a.Type, a.Neighbour, a.Outgoing = a.Rel[:n], a.Type[:n], a.Neighbour[:n], a.Outgoing[:n]
	recount(a.Offset, marks)
	return nil
}
