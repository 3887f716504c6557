package guard

import "graticule/graph"

// changes keeps a statement from losing sight of elements halfway through writing them. Rules test the values from
// before the statement, and do not apply to what it has created. It stays empty for users without rules.
type changes struct {
	before      map[property]graph.Value
	nodes, rels idSet // created
}

type property struct {
	relationship bool
	id           uint64
	key          graph.KeyID
}

func (c *changes) original(p property, now graph.Value) graph.Value {
	if v, changed := c.before[p]; changed {
		return v
	}
	return now
}

func (c *changes) keep(p property, v graph.Value) {
	if c.before == nil {
		c.before = map[property]graph.Value{}
	}
	c.before[p] = c.original(p, v)
}

// idSet is a sparse bitmap.
type idSet map[uint64]uint64

func (s idSet) has(id uint64) bool { return s[id/64]>>(id%64)&1 == 1 }

func (s idSet) with(id uint64) idSet {
	if s == nil {
		s = idSet{}
	}
	s[id/64] |= 1 << (id % 64)
	return s
}

// admitOwnNodes marks the nodes that the statement has created, and the deleted ones, which have no labels or values
// left to decide by while their relationships may yet be deleted.
func (r *reader) admitOwnNodes(ids []graph.NodeID, seen []bool) {
	if r.snapshot != nil || r.WriteCount() == 0 {
		return
	}
	for i, id := range ids {
		seen[i] = seen[i] || r.changes.nodes.has(uint64(id)) || r.NodeDeleted(id)
	}
}

// CreateNode notes the node as the statement's own.
func (r *reader) CreateNode(labels []graph.LabelID) (graph.NodeID, error) {
	id, err := r.writer.CreateNode(labels)
	if err == nil && r.hasRules() {
		r.changes.nodes = r.changes.nodes.with(uint64(id))
	}
	return id, err
}

// CreateRel notes the relationship as the statement's own.
func (r *reader) CreateRel(typ graph.TypeID, start, end graph.NodeID) (graph.RelID, error) {
	id, err := r.writer.CreateRel(typ, start, end)
	if err == nil && r.hasRules() {
		r.changes.rels = r.changes.rels.with(uint64(id))
	}
	return id, err
}

// SetNodeProperty keeps the old value if a rule tests it.
func (r *reader) SetNodeProperty(id graph.NodeID, key graph.KeyID, v graph.Value) (bool, error) {
	if r.hasRules() && r.ruleKeys[r.KeyName(key)] && !r.changes.nodes.has(uint64(id)) {
		var old [1]graph.Value
		if err := r.below.NodeProperty([]graph.NodeID{id}, key, old[:]); err != nil {
			return false, err
		}
		r.changes.keep(property{false, uint64(id), key}, old[0])
	}
	return r.writer.SetNodeProperty(id, key, v)
}

// SetRelProperty keeps the old value if a rule tests it.
func (r *reader) SetRelProperty(id graph.RelID, key graph.KeyID, v graph.Value) (bool, error) {
	if r.hasRules() && r.ruleKeys[r.KeyName(key)] && !r.changes.rels.has(uint64(id)) {
		var old [1]graph.Value
		if err := r.below.RelProperty([]graph.RelID{id}, key, old[:]); err != nil {
			return false, err
		}
		r.changes.keep(property{true, uint64(id), key}, old[0])
	}
	return r.writer.SetRelProperty(id, key, v)
}

// AddLabel has the node decided anew.
func (r *reader) AddLabel(id graph.NodeID, label graph.LabelID) (bool, error) {
	r.relabelled(id, label)
	return r.writer.AddLabel(id, label)
}

// RemoveLabel has the node decided anew.
func (r *reader) RemoveLabel(id graph.NodeID, label graph.LabelID) (bool, error) {
	r.relabelled(id, label)
	return r.writer.RemoveLabel(id, label)
}

// relabelled forgets the verdicts that rest on a node's label: its own, and those on relationships with their ends.
func (r *reader) relabelled(id graph.NodeID, label graph.LabelID) {
	if r.memo == nil || r.snapshot != nil || !r.labels[r.LabelName(label)] {
		return
	}
	for i := range r.memo.tables {
		if i < r.relItself.table {
			r.memo.tables[i].Load().forget(uint64(id))
		} else if i > r.relItself.table {
			r.memo.tables[i].Store(nil)
		}
	}
}
