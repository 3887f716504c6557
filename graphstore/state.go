package graphstore

import (
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/internal/history"
	"graticule/replication"
)

// A state is the whole graph at one position. A published state never
// changes; a fork of it is changed by exactly one goroutine until it is
// published or dropped.
type state struct {
	file     *paged.File // holds the pages; nil keeps them in memory
	position replication.Position
	time     int64  // leader time of the last entry, Unix nanoseconds
	changed  uint64 // index of the last changeset; after a start or a restore, of whatever was last
	commits  uint64 // changesets applied since the start or a restore

	nodes   rowTable
	rels    rowTable
	edges   adjacency
	writer  rowWriter
	tokens  [tokenKinds]tokens
	labels  []*bitset // nodes by label
	types   []*bitset // relationships by type
	ownSet  map[*bitset]bool
	lastSet *bitset // one of ownSet

	schema      *schema
	indexes     map[graph.IndexID]*index
	ownIndex    bool
	indexedKeys indexedKeys

	nextNode, nextRel uint64 // first ids not leased yet
	capture           Capture

	mode    Mode
	history history.History // see ownHistory
	source  history.History // of the mirrored log

	// Which of the optional keys the records have, so that a repair writes the same bytes as any other replica.
	format       byte
	schemaStored bool

	touched *touched // what a fork changed; nil when nobody asks

	// A fork that is a transaction's puts relationships into the adjacency of their
	// ends when somebody asks for it: most that create many never do.
	linksLate bool
	unlinked  []graph.RelID
	pairs     latePairs
	stale     []staleEdge // likewise: deleted, but still in the adjacency
}

type staleEdge struct {
	id   graph.RelID
	ends graph.RelEnds
}

// latePairs finds the unlinked relationships between two nodes.
type latePairs struct {
	last    map[[2]graph.NodeID]int32 // by start and end: place in unlinked of the last one, and one
	earlier []int32                   // by place in unlinked: the same of the one before; as far as they were looked at
}

// touched are the entities and tokens a fork changed, for writing them to disk.
type touched struct {
	nodes  idList[graph.NodeID]
	rels   idList[graph.RelID]
	tokens []touchedToken
	schema bool
	format bool // the version of the store rose

	shrunk   [2]shrinkage // of nodes and of relationships
	replaced replacedRows
	logged   int // bytes of the log entries that made these changes

	capture       bool            // its mode was set
	capturing     *capturedCommit // that is being replayed
	captured      []*capturedCommit
	capturedBytes int // that those keep alive
}

// join adds what another one holds, which is not used afterwards.
func (t *touched) join(o *touched) {
	if len(t.nodes)+len(t.rels) == 0 { // the lists of a large commit are not copied
		t.nodes, t.rels, o.nodes, o.rels = o.nodes, o.rels, nil, nil
	}
	t.nodes, t.rels, t.tokens = append(t.nodes, o.nodes...), append(t.rels, o.rels...), append(t.tokens, o.tokens...)
	t.schema, t.logged = t.schema || o.schema, t.logged+o.logged
	t.capture, t.captured = t.capture || o.capture, append(t.captured, o.captured...)
	t.format = t.format || o.format
	t.capturedBytes += o.capturedBytes
	t.replaced.join(o.replaced)
	t.shrunk[0].join(o.shrunk[0])
	t.shrunk[1].join(o.shrunk[1])
}

// An idList holds ids, some more than once until it is sorted.
type idList[T ~uint64] []T

func (l *idList[T]) add(id T) {
	if n := len(*l); n == 0 || (*l)[n-1] != id {
		*l = append(doubled(*l), id)
	}
}

// doubled makes room in a full slice. append alone grows long ones by a quarter, and so copies them five times over.
func doubled[S ~[]E, E any](s S) S {
	if len(s) < cap(s) {
		return s
	}
	return slices.Grow(s, len(s))
}

// sorted gives each id once, in order.
func (l *idList[T]) sorted() []T {
	slices.Sort(*l)
	*l = slices.Compact(*l)
	return *l
}

type touchedToken struct {
	kind tokenKind
	id   uint32
}

func newState() *state {
	return &state{schema: &schema{nextID: 1}, indexes: map[graph.IndexID]*index{}}
}

// place puts a state without entities into a file.
func (s *state) place(f *paged.File) {
	s.file, s.edges, s.indexes = f, newAdjacency(f), map[graph.IndexID]*index{}
	s.nodes, s.rels = newRowTable(f), newRowTable(f)
	s.declareCollections()
}

// declareCollections claims a share of the cache's allowance for deltas.
func (s *state) declareCollections() {
	s.file.SetCollections(len(s.tables()) + 1 + len(s.schema.indexes))
}

func (s *state) fork() *state {
	c := *s
	c.ownIndex, c.touched, c.linksLate, c.unlinked, c.pairs, c.writer = false, nil, false, nil, latePairs{}, rowWriter{}
	c.nodes, c.rels, c.edges, c.stale = s.nodes.fork(), s.rels.fork(), s.edges.fork(), nil
	for k := range c.tokens {
		c.tokens[k] = s.tokens[k].fork()
	}
	c.labels, c.types = s.labels[:len(s.labels):len(s.labels)], s.types[:len(s.types):len(s.types)]
	c.ownSet, c.lastSet = nil, nil
	return &c
}

// pack packs the changes of a fork into pages where they are many. It reads pages, and so may panic with a Fault.
func (s *state) pack() {
	for _, t := range s.tables() {
		t.Settle()
	}
	for b := range s.ownSet {
		b.rows.Settle()
	}
}

// settle prepares a fork for being published.
func (s *state) settle() {
	s.pack()
	s.touched, s.ownSet, s.lastSet, s.ownIndex, s.writer = nil, nil, nil, false, rowWriter{}
	for k := range s.tokens {
		s.tokens[k] = s.tokens[k].fork()
	}
}

// set gives the i-th bitset of *sets for changing it.
func (s *state) set(sets *[]*bitset, i uint32) *bitset {
	var b *bitset
	if int(i) < len(*sets) {
		b = (*sets)[i]
	}
	if b != nil && (b == s.lastSet || s.ownSet[b]) {
		s.lastSet = b
		return b
	}
	if b == nil {
		b = &bitset{rows: paged.NewTable(s.file)}
	} else {
		b = b.fork()
	}
	grown := make([]*bitset, max(len(*sets), int(i)+1))
	copy(grown, *sets)
	grown[i] = b
	*sets = grown
	if s.ownSet == nil {
		s.ownSet = map[*bitset]bool{}
	}
	s.ownSet[b] = true
	return b
}

func (s *state) labelSet(l graph.LabelID) *bitset {
	if int(l) < len(s.labels) {
		return s.labels[l]
	}
	return nil
}

func (s *state) typeSet(t graph.TypeID) *bitset {
	if int(t) < len(s.types) {
		return s.types[t]
	}
	return nil
}

func (s *state) ensureToken(kind tokenKind, name string) uint32 {
	id, created := s.tokens[kind].ensure(name)
	if created && s.touched != nil {
		s.touched.tokens = append(s.touched.tokens, touchedToken{kind, id})
	}
	return id
}

// --- mutators: the only ways a graph changes, in a transaction and in Apply ---

// putNode replaces a node, and all that is derived from it; "" deletes it.
func (s *state) putNode(id graph.NodeID, after row) {
	before := s.nodes.get(uint64(id))
	if before == "" && after == "" {
		return
	}
	had, has := before.labels(new(labelRoom)[:0]), after.labels(new(labelRoom)[:0])
	for _, l := range had {
		if !slices.Contains(has, l) {
			s.set(&s.labels, uint32(l)).put(uint64(id), false)
		}
	}
	for _, l := range has {
		if !slices.Contains(had, l) {
			s.set(&s.labels, uint32(l)).put(uint64(id), true)
		}
	}
	s.storeNode(id, before, after, anyKey)
}

func (s *state) storeNode(id graph.NodeID, before, after row, changed graph.KeyID) {
	s.nodes.put(uint64(id), after)
	if s.touched != nil {
		s.touched.nodes.add(id)
		s.touched.shrunk[0].note(uint64(id), before, after)
		s.touched.replaced.note(prefixNode, uint64(id), before)
		if c := s.touched.capturing; c != nil {
			c.nodes.add(id)
			c.rowBytes += len(before) + len(after)
		}
	}
	s.reindex(false, uint64(id), before, after, changed)
}

// putRel is putNode for a relationship.
func (s *state) putRel(id graph.RelID, after row) {
	before := s.rels.get(uint64(id))
	if before == "" && after == "" {
		return
	}
	was, is := before.ends(), after.ends()
	if was.Exists && was != is {
		s.linkCreated()
		s.set(&s.types, uint32(was.Type)).put(uint64(id), false)
		if s.linksLate {
			s.stale = append(doubled(s.stale), staleEdge{id, was})
		} else {
			s.edges.unlink(id, was)
		}
	}
	if is.Exists && was != is {
		s.set(&s.types, uint32(is.Type)).put(uint64(id), true)
		if s.linksLate {
			s.unlinked = append(s.unlinked, id)
		} else {
			s.edges.link(id, is)
		}
	}
	s.storeRel(id, before, after, anyKey)
}

func (s *state) storeRel(id graph.RelID, before, after row, changed graph.KeyID) {
	s.rels.put(uint64(id), after)
	if s.touched != nil {
		s.touched.rels.add(id)
		s.touched.shrunk[1].note(uint64(id), before, after)
		s.touched.replaced.note(prefixRel, uint64(id), before)
		if c := s.touched.capturing; c != nil {
			c.rels.add(id)
			c.rowBytes += len(before) + len(after)
		}
	}
	s.reindex(true, uint64(id), before, after, changed)
}

func (s *state) createNode(id graph.NodeID, labels []graph.LabelID) { s.putNode(id, s.newNode(labels)) }

func (s *state) newNode(labels []graph.LabelID) row {
	labels = append(new(labelRoom)[:0], labels...)
	slices.Sort(labels)
	return s.writer.node(slices.Compact(labels), "")
}

func (s *state) createRel(id graph.RelID, t graph.TypeID, start, end graph.NodeID) {
	s.putRel(id, s.writer.rel(t, start, end))
}

// linked brings the adjacency up to date.
func (s *state) linked() {
	s.unlinkDeleted()
	s.linkCreated()
}

func (s *state) unlinkDeleted() {
	if len(s.stale) == 0 {
		return
	}
	for _, e := range s.stale {
		s.edges.unlink(e.id, e.ends)
	}
	s.stale = s.stale[:0]
}

func (s *state) linkCreated() {
	if len(s.unlinked) == 0 { // a state that is shared has none
		return
	}
	for _, id := range s.unlinked {
		s.edges.link(id, s.relEnds(id))
	}
	s.unlinked, s.pairs = s.unlinked[:0], latePairs{}
}

// lateBetween calls f for the unlinked relationships from start to end, the last one first.
func (s *state) lateBetween(start, end graph.NodeID, f func(id graph.RelID, t graph.TypeID)) {
	p := &s.pairs
	if p.last == nil && len(s.unlinked) > 0 {
		p.last = map[[2]graph.NodeID]int32{}
	}
	for i := len(p.earlier); i < len(s.unlinked); i++ {
		r := s.relEnds(s.unlinked[i])
		ends := [2]graph.NodeID{r.Start, r.End}
		p.earlier = append(p.earlier, p.last[ends])
		p.last[ends] = int32(i + 1)
	}
	for i := p.last[[2]graph.NodeID{start, end}]; i > 0; i = p.earlier[i-1] {
		id := s.unlinked[i-1]
		f(id, s.relEnds(id).Type)
	}
}

func (s *state) setLabel(id graph.NodeID, l graph.LabelID, on bool) {
	n := s.nodes.get(uint64(id))
	if n == "" {
		return
	}
	labels := n.labels(new(labelRoom)[:0])
	switch i, has := slices.BinarySearch(labels, l); {
	case on && !has:
		s.putNode(id, s.writer.node(slices.Insert(labels, i, l), n.props()))
	case has && !on:
		s.putNode(id, s.writer.node(slices.Delete(labels, i, i+1), n.props()))
	}
}

func (s *state) deleteNode(id graph.NodeID) { s.putNode(id, "") }

func (s *state) deleteRel(id graph.RelID) { s.putRel(id, "") }
