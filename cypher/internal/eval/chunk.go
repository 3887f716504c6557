package eval

import (
	"cmp"
	"sync"

	"graticule/graph"
)

// A Chunk is many rows that share a frame and differ in some entities or values
// only, as a scan, an expansion or an UNWIND makes them: the row is kept once, the
// entities as arrays of ids, the values as columns. Conditions, keys and arguments
// are computed on a whole chunk (vector.go); who needs a row writes what differs
// into the frame. Chunks are used only where no write follows at once: what is read
// must not change on the way.
type Chunk struct {
	F     Frame
	N     int
	Lanes []Lane
}

// A Lane holds what one slot has in each row: nodes, relationships or values. Of two
// lanes of a slot the first counts.
type Lane struct {
	Slot   int
	Nodes  []graph.NodeID
	Rels   []graph.RelID
	Values *graph.Column
}

// ChunkRows is about how many rows a chunk has.
const ChunkRows = 1024

// FirstChunkRows is the size of the first chunk of a node scan, which doubles up to chunkRows.
const FirstChunkRows = ScanBatch / 4

// Lane gives the lane of a slot, nil when the slot is the same in all rows.
func (c *Chunk) Lane(slot int) *Lane {
	for i := range c.Lanes {
		if c.Lanes[i].Slot == slot {
			return &c.Lanes[i]
		}
	}
	return nil
}

// Row makes the frame hold the i-th row.
func (c *Chunk) Row(i int) Frame {
	for k := len(c.Lanes) - 1; k >= 0; k-- {
		switch l := &c.Lanes[k]; {
		case l.Nodes != nil:
			c.F[l.Slot] = graph.NodeRef(l.Nodes[i])
		case l.Values != nil:
			c.F[l.Slot] = l.Values.At(i)
		default:
			c.F[l.Slot] = graph.RelRef(l.Rels[i])
		}
	}
	return c.F
}

// Keep drops the rows that are not marked.
func (c *Chunk) Keep(marked []bool) {
	n := 0
	for i, in := range marked {
		if !in {
			continue
		}
		if i != n {
			for k := range c.Lanes {
				switch l := &c.Lanes[k]; {
				case l.Nodes != nil:
					l.Nodes[n] = l.Nodes[i]
				case l.Rels != nil:
					l.Rels[n] = l.Rels[i]
				}
			}
		}
		n++
	}
	c.N = n
	for k := range c.Lanes {
		switch l := &c.Lanes[k]; {
		case l.Nodes != nil:
			l.Nodes = l.Nodes[:n]
		case l.Values != nil:
			l.Values.Keep(marked)
		default:
			l.Rels = l.Rels[:n]
		}
	}
}

// Take takes a chunk. It may change it; its arrays are reused afterwards.
type Take func(c *Chunk) error

// A ChunkSink is a sink that takes chunks as well as rows.
type ChunkSink interface {
	Sink
	PushChunk(c *Chunk) error
}

// A Source makes a step that hands its rows on in chunks.
type Source func(r *Run, next Take) Push

// A Sieve drops the rows of a chunk that fail a condition.
type Sieve func(r *Run) Take

// ByRow hands the rows of a chunk on one at a time. Sources look between chunks
// whether the run is to end.
func (r *Run) ByRow(next Push) Take {
	return func(c *Chunk) error { return c.Each(next) }
}

// AsChunk hands each row on as a chunk of its own.
func (r *Run) AsChunk(next Take) Push {
	var spare *Chunk
	return func(f Frame) error {
		c := spare
		if spare = nil; c == nil { // a nested use takes its own
			c = &Chunk{}
		}
		*c = Chunk{F: f, N: 1}
		err := next(c)
		spare = c
		return err
	}
}

// Each hands the rows on one at a time.
func (c *Chunk) Each(next Push) error {
	for i := range c.N {
		if err := next(c.Row(i)); err != nil {
			return err
		}
	}
	return nil
}

// Sieved is the step of a filter for chunks.
func (r *Run) Sieved(s Sieve, next Take) Take {
	sift := s(r)
	return func(c *Chunk) error {
		if err := sift(c); err != nil || c.N == 0 {
			return err
		}
		return next(c)
	}
}

// idBuffers is the memory of one step that makes chunks.
type idBuffers struct {
	Chunk Chunk
	Nodes []graph.NodeID
	Rels  []graph.RelID
	Ends  []graph.RelEnds
	Lanes [3]Lane
	More  any // buffers of an expansion of many nodes
}

// Chunks and the columns computed from them are of bounded size and needed for
// a moment: all runs share what is free of them.
var (
	freeBuffers = sync.Pool{New: func() any { return &idBuffers{} }}
	freeColumns = sync.Pool{New: func() any { return &graph.Column{} }}
)

func Buffers() *idBuffers       { return freeBuffers.Get().(*idBuffers) }
func GetColumn() *graph.Column  { return freeColumns.Get().(*graph.Column) }
func PutColumn(c *graph.Column) { freeColumns.Put(c) }
func GiveBack(b *idBuffers) {
	b.Chunk, b.Lanes = Chunk{}, [3]Lane{}
	freeBuffers.Put(b)
}

// --- sources ---

// EachChunk hands the ids of a cursor on in chunks, the first ones small: the
// consumer may not want more.
func (r *Run) EachChunk(c graph.NodeCursor, slot int, f Frame, next Take) error {
	return r.EachChunkOf(ChunkRows, c, slot, f, next)
}

// EachChunkOf is eachChunk with chunks that grow to so many rows.
func (r *Run) EachChunkOf(rows int, c graph.NodeCursor, slot int, f Frame, next Take) error {
	defer c.Close()
	b := Buffers()
	defer GiveBack(b)
	size := FirstChunkRows
	if _, shared := c.(interface{ SizesPieces() }); shared {
		size = rows
	}
	for ; ; size = min(2*size, rows) {
		if cap(b.Nodes) < size {
			b.Nodes = make([]graph.NodeID, size)
		}
		n, err := c.Next(b.Nodes[:size])
		if err != nil || n == 0 {
			return err
		}
		if err := r.Check(); err != nil {
			return err
		}
		b.Lanes[0] = Lane{Slot: slot, Nodes: b.Nodes[:n]}
		b.Chunk = Chunk{F: f, N: n, Lanes: b.Lanes[:1]}
		if err := next(&b.Chunk); err != nil {
			return err
		}
	}
}

// Chunks hands ids on in chunks; the ids may be changed.
func (r *Run) Chunks(ids []graph.NodeID, slot int, f Frame, next Take) error {
	b := Buffers()
	defer GiveBack(b)
	for len(ids) > 0 {
		n := min(len(ids), ChunkRows)
		b.Lanes[0] = Lane{Slot: slot, Nodes: ids[:n]}
		b.Chunk = Chunk{F: f, N: n, Lanes: b.Lanes[:1]}
		ids = ids[n:]
		if err := next(&b.Chunk); err != nil {
			return err
		}
		if err := r.Check(); err != nil {
			return err
		}
	}
	return nil
}

// NodesWith gives the nodes with a label, or all.
func (r *Run) NodesWith(label graph.LabelID) graph.NodeCursor {
	if label == graph.AnyLabel {
		return r.Graph.ScanNodes()
	}
	return r.Graph.ScanLabel(label)
}

// Rarest gives the label of fewest nodes, AnyLabel for no names; ok=false when one of
// the names is of no label.
func (r *Run) Rarest(names []string) (graph.LabelID, bool) {
	if len(names) == 0 {
		return graph.AnyLabel, true
	}
	labels, ok := r.LabelIDs(names)
	if !ok {
		return 0, false
	}
	best := labels[0]
	for _, l := range labels[1:] {
		if r.Graph.EstimateNodes(l) < r.Graph.EstimateNodes(best) {
			best = l
		}
	}
	return best, true
}

// --- sieves ---

// SieveOf keeps the rows for which a condition is true. v is the test for chunks, or nil.
func SieveOf(test Expr, v Vector) Sieve {
	if v == nil {
		v = RowByRow(test)
	}
	return func(r *Run) Take {
		var marks []bool
		var column graph.Column
		return func(c *Chunk) error {
			if err := v(r, c, &column); err != nil {
				return err
			}
			marks = marks[:0]
			if !column.Boxed && !column.Mixed && column.Kind == graph.KindBool {
				for _, b := range column.Bits {
					marks = append(marks, b != 0)
				}
			} else {
				for i := range c.N {
					x, err := Truth(column.At(i))
					if err != nil {
						return err
					}
					marks = append(marks, x.IsTrue())
				}
			}
			c.Keep(marks)
			return nil
		}
	}
}

// NodeColumn fetches one property of many nodes; all null when no node has the key.
func (r *Run) NodeColumn(ids []graph.NodeID, key string, out *graph.Column) error {
	k, ok := r.KeyID(key)
	if !ok {
		out.Reset()
		out.Repeat(graph.Null, len(ids))
		return nil
	}
	return r.Graph.NodeColumn(ids, k, out)
}

const ScanBatch = 256

// EachNode hands on a row for each node.
func (r *Run) EachNode(ids []graph.NodeID, slot int, f Frame, next Push) error {
	for _, id := range ids {
		f[slot] = graph.NodeRef(id)
		if err := cmp.Or(next(f), r.Alive()); err != nil {
			return err
		}
	}
	return nil
}
