package vectorindex

import (
	"maps"
	"slices"

	"graticule/graphstore/internal/paged"
	"graticule/graphstore/vector"
)

const (
	recentMin = 256  // changes that are worth a round
	roundSize = 4096 // changes, and scanned entities, of one round: what a restart may lose
)

// Pace runs one step of a round, about 30 ms of work, and tells it how many goroutines it may use. The step scans so many
// entities for the first build. An error ends the round.
type Pace func(scans int, step func(workers int)) error

// Round is the result of Work.
type Round struct {
	current, next generation
	absorbed      []uint64 // recent ids,
	clock         uint64   // as they were at this clock
}

// Due reports whether Work has enough to do. Whether a graph is outdated is decided only in a round.
func (x *Index) Due() bool {
	return x.recent.Len() >= recentMin || !x.current.complete() || len(x.next.graphs) > 0
}

// Work does one round on forks of the graphs. It does not change x.
func (x *Index) Work(source Source, pace Pace) (*Round, error) {
	r := &Round{current: x.current.fork(), next: x.next.fork(), clock: x.clock, absorbed: make([]uint64, roundSize)}
	r.absorbed = r.absorbed[:paged.IDs(&x.recent, new(uint64), r.absorbed)]
	current := filler{x, source, pace, &r.current, true}
	next := filler{x, source, pace, &r.next, false}
	for _, f := range []filler{current, next} {
		if err := f.advance(r.absorbed); err != nil {
			return nil, err
		}
	}
	if r.next.complete() {
		maps.Copy(r.current.graphs, r.next.graphs)
		r.next = generation{}
	}
	maps.DeleteFunc(r.current.graphs, func(_ int, g *vector.Graph) bool { return g.Len() == 0 })
	if r.current.complete() && r.next.complete() {
		r.next = x.successors(r.current, source)
	}
	return r, nil
}

// Renew starts successors for the graphs that are outdated, such as those of an older format.
func (x *Index) Renew(source Source) {
	if x.current.complete() && x.next.complete() {
		x.next = x.successors(x.current, source)
	}
}

func (x *Index) successors(of generation, source Source) (next generation) {
	var exact vector.Vectors
	if x.cfg.Quantised {
		exact = source.Vector
	}
	for dimensions, g := range of.graphs {
		if g.Outdated(x.cfg.Quantised) {
			if next.graphs == nil {
				next = generation{graphs: map[int]*vector.Graph{}, end: source.End()}
			}
			next.graphs[dimensions] = g.Successor(dimensions, exact)
		}
	}
	return next
}

// After returns x with the graphs of a round, which an earlier version of x did, and without the changes that they hold.
func (x *Index) After(r *Round) *Index {
	x = x.Fork()
	x.current, x.next = r.current, r.next
	clock := paged.IDKey(r.clock)
	for _, id := range r.absorbed {
		if x.recent.Get(id) <= clock {
			x.recent.Set(id, "")
		}
	}
	x.recent.Settle()
	return x
}

// A filler brings vectors from a source into one generation.
type filler struct {
	index   *Index
	source  Source
	pace    Pace
	into    *generation
	current bool // it takes vectors of any dimension, not only those that it has graphs for
}

// advance applies changes, except those that the scan is yet to meet, and continues the scan.
func (f filler) advance(changed []uint64) error {
	g := f.into
	if !f.current && len(g.graphs) == 0 {
		return nil
	}
	if err := f.putAll(slices.DeleteFunc(slices.Clone(changed), g.unscanned), false); err != nil {
		return err
	}
	if !g.complete() {
		ids := slices.DeleteFunc(f.source.IDs(g.from, roundSize), func(id uint64) bool { return id >= g.end })
		if err := f.putAll(ids, f.current); err != nil {
			return err
		}
		if g.from, g.scanned = g.end, g.scanned+int64(len(ids)); len(ids) == roundSize {
			g.from = ids[len(ids)-1] + 1
		}
	}
	for _, graph := range g.graphs {
		graph.Settle()
	}
	return nil
}

func (f filler) putAll(ids []uint64, counted bool) error {
	buffers := make([][]float32, vector.BatchSize)
	for batch := range slices.Chunk(ids, vector.BatchSize) {
		scans := 0
		if counted {
			scans = len(batch)
		}
		if err := f.pace(scans, func(workers int) { f.put(batch, buffers, workers) }); err != nil {
			return err
		}
	}
	return nil
}

func (f filler) put(ids []uint64, buffers [][]float32, workers int) {
	x, graphs, byDimensions := f.index, f.into.graphs, map[int][]vector.Item{}
	for i, id := range ids {
		v := f.source.Vector(id, buffers[i])
		if buffers[i] = v; x.fits(v) && x.Valid(v) {
			byDimensions[len(v)] = append(byDimensions[len(v)], vector.Item{ID: id, Vector: v})
		} else {
			v = nil
		}
		for dimensions, g := range graphs {
			if dimensions != len(v) {
				g.Remove(id)
			}
		}
	}
	for dimensions, items := range byDimensions {
		if graphs[dimensions] == nil && f.current {
			g := vector.New(x.cfg.Config)
			if g.Place(x.file); x.cfg.Quantised {
				g.Train(items)
			}
			graphs[dimensions] = g
		}
		if g := graphs[dimensions]; g != nil {
			g.PutAll(items, f.source.Vector, workers)
		}
	}
}
