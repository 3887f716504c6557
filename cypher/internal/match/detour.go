package match

import (
	"cmp"
	"slices"

	"graticule/cypher/internal/eval"
	"graticule/graph"
)

// A trail of at least min relationships is a prefix of exactly min, and a rest that can be replaced by a shortest path
// which avoids the prefix. So it is enough to enumerate prefixes and to search breadth first behind each. A guide,
// made by searching backwards from the nodes still missing, cuts off what cannot lead to one. Since the backward search
// may meet dense nodes, it never gets more work than the forward search has done.

// detourSearch looks for trails to the nodes that are nearer than the lower bound.
type detourSearch struct {
	*endSearch
	missing   map[graph.NodeID]int64 // with the greatest length that is still of use
	useful    int64                  // at least the greatest of these
	seen      *layer                 // behind one prefix
	guide     *detourGuide           // nil until one is made
	outdated  bool                   // a new guide would cut off more
	nextGuide int64                  // the work at which one is made
}

// detourGuide says where walks to missing nodes pass. Every trail is a walk.
type detourGuide struct {
	latest map[graph.NodeID]int64 // the greatest length, from min on, at which a node is of use
	early  map[position]bool      // nodes of use at lengths below min
}

type position struct {
	node   graph.NodeID
	length int64
}

const (
	firstGuideWork  = 256
	guideEntryBytes = 64
	fewMissing      = 32 // nodes, whose lengths are quickly looked through
)

func (s *endSearch) detours(near []graph.NodeID) error {
	d := &detourSearch{endSearch: s, missing: map[graph.NodeID]int64{}, useful: s.longest, outdated: true}
	for _, n := range near {
		ok := !s.into || n == s.target
		if s.mayEnd != nil {
			s.f[s.toSlot] = graph.NodeRef(n)
			var err error
			if ok, err = s.mayEnd(s.f); err != nil {
				return err
			}
		}
		if ok {
			d.missing[n] = s.longest
		}
	}
	if len(d.missing) == 0 {
		return nil
	}
	if err := s.hold(int64(len(d.missing)) * guideEntryBytes); err != nil {
		return err
	}
	s.work, d.nextGuide, d.seen = 0, firstGuideWork, freeLayers.Get().(*layer)
	defer func() {
		d.seen.reset()
		freeLayers.Put(d.seen)
	}()
	return d.prefixes(s.start)
}

// leadsOn tells whether a trail of this length that ends at the node may be continued to a missing one.
func (d *detourSearch) leadsOn(n graph.NodeID, length int64) bool {
	switch {
	case d.guide == nil:
		depth, reached := d.depths.get(n)
		return reached && depth != refused
	case length < d.x.min:
		return d.guide.early[position{n, length}]
	}
	return d.guide.latest[n] >= length
}

// prefixes continues the trail at hand, which ends at a node, to the length min in all ways.
func (d *detourSearch) prefixes(at graph.NodeID) error {
	length := int64(len(d.trail))
	if d.outdated && d.work >= d.nextGuide {
		if err := d.renewGuide(); err != nil {
			return err
		}
	}
	if length == d.x.min {
		return d.behind(at)
	}
	if err := d.r.Grow(eval.LevelBytes); err != nil {
		return err
	}
	defer d.r.Shrink(eval.LevelBytes)
	return d.each(at, func(e edge) error {
		if !d.leadsOn(e.to, length+1) {
			return nil
		}
		if ok, err := d.accepts(e.rel); !ok || err != nil {
			return err
		}
		d.trail = append(d.trail, e.rel)
		err := d.prefixes(e.to)
		d.trail = d.trail[:length]
		return err
	})
}

// behind searches breadth first from the end of a prefix.
func (d *detourSearch) behind(end graph.NodeID) error {
	length, seen := d.x.min, d.seen
	if err := d.arrive(end, length); err != nil || length >= d.useful {
		return err
	}
	seen.reset()
	seen.index.set(end, 0)
	visit := func(e edge) error {
		if _, again := seen.index.get(e.to); again || !d.leadsOn(e.to, length) {
			return nil
		}
		if ok, err := d.accepts(e.rel); !ok || err != nil {
			return err
		}
		seen.index.set(e.to, 0)
		return d.arrive(e.to, length)
	}
	for done := 0; done < len(seen.index.ids) && length < d.useful; {
		level := seen.index.ids[done:]
		done, length = done+len(level), length+1
		for _, at := range level {
			if err := d.each(at, visit); err != nil {
				return err
			}
		}
	}
	return nil
}

// arrive notes a trail to a node.
func (d *detourSearch) arrive(n graph.NodeID, length int64) error {
	if length > d.missing[n] {
		return nil
	}
	if d.outdated = true; d.lengths && length > d.x.min {
		d.missing[n] = length - 1
	} else {
		delete(d.missing, n)
	}
	if err := d.emit(length, n); err != nil {
		return err
	}
	if len(d.missing) == 0 {
		return errAllFound
	}
	if d.lengths && len(d.missing) <= fewMissing {
		d.tighten()
	}
	return nil
}

func (d *detourSearch) tighten() {
	d.useful = 0
	for _, length := range d.missing {
		d.useful = max(d.useful, length)
	}
}

// renewGuide makes a guide, unless that takes more work than has been done so far.
func (d *detourSearch) renewGuide() error {
	d.tighten()
	done := d.work
	guide, err := d.searchBackwards(2 * done)
	d.work, d.nextGuide = done, 2*done
	switch {
	case err == errBudget:
		return nil
	case err != nil:
		return err
	}
	first := d.guide == nil // later ones are smaller
	if d.guide, d.outdated = guide, false; !first {
		return nil
	}
	return d.hold(int64(len(guide.latest)+len(guide.early)) * guideEntryBytes)
}

func (d *detourSearch) searchBackwards(budget int64) (*detourGuide, error) {
	// before calls visit for the nodes from which a trail may come to p.
	before := func(p position, visit func(position)) error {
		return d.neighbours(p.node, d.dir.Reverse(), func(e edge) error {
			if d.work > budget {
				return errBudget
			}
			if depth, reached := d.depths.get(e.to); !reached || depth == refused || int64(depth) >= p.length {
				return nil
			}
			ok, err := d.x.accepts(d.r, d.f, graph.RelRef(e.rel))
			if ok && !usedBy(d.earlier, d.f, e.rel) {
				visit(position{e.to, p.length - 1})
			}
			return err
		})
	}
	g := &detourGuide{latest: map[graph.NodeID]int64{}, early: map[position]bool{}}
	var ends, queue, early []position // the first two by decreasing length
	for n, length := range d.missing {
		ends = append(ends, position{n, length})
	}
	slices.SortFunc(ends, func(a, b position) int { return cmp.Compare(b.length, a.length) })
	for len(ends)+len(queue) > 0 {
		from := &queue
		if len(queue) == 0 || len(ends) > 0 && ends[0].length >= queue[0].length {
			from = &ends
		}
		p := (*from)[0]
		if *from = (*from)[1:]; g.latest[p.node] > 0 {
			continue
		}
		g.latest[p.node], early = p.length, append(early, position{p.node, d.x.min})
		if p.length == d.x.min {
			continue
		}
		if err := before(p, func(q position) { queue = append(queue, q) }); err != nil {
			return nil, err
		}
	}
	add := func(p position) {
		if !g.early[p] {
			g.early[p], early = true, append(early, p)
		}
	}
	for i := 0; i < len(early) && early[i].length > 1; i++ {
		if err := before(early[i], add); err != nil {
			return nil, err
		}
	}
	return g, nil
}
