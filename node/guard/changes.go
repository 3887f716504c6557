package guard

import "graticule/graph"

// changes keeps a statement from losing sight of elements halfway through writing them. Rules test the values from
// before the statement, and do not apply to what its transaction has created. It stays empty for users without rules.
type changes struct {
	before  map[property]graph.Value
	creator creator // nil if nothing can be created
}

// creator is a transaction that knows its own elements.
type creator interface {
	NodeCreated(graph.NodeID) bool
	RelCreated(graph.RelID) bool
}

// creations is the creator of a statement in a batch.
type creations struct {
	nodes map[graph.NodeID]bool
	rels  map[graph.RelID]bool
}

func (c *creations) NodeCreated(id graph.NodeID) bool { return c.nodes[id] }
func (c *creations) RelCreated(id graph.RelID) bool   { return c.rels[id] }

// CreateNode notes the node if the transaction does not.
func (r *reader) CreateNode(labels []graph.LabelID) (graph.NodeID, error) {
	id, err := r.writer.CreateNode(labels)
	if own, ok := r.changes.creator.(*creations); ok && err == nil {
		own.nodes[id] = true
	}
	return id, err
}

// CreateRel notes the relationship if the transaction does not.
func (r *reader) CreateRel(typ graph.TypeID, start, end graph.NodeID) (graph.RelID, error) {
	id, err := r.writer.CreateRel(typ, start, end)
	if own, ok := r.changes.creator.(*creations); ok && err == nil {
		own.rels[id] = true
	}
	return id, err
}

func (c *changes) ownsNode(id graph.NodeID) bool {
	return c.creator != nil && c.creator.NodeCreated(id)
}
func (c *changes) ownsRel(id graph.RelID) bool { return c.creator != nil && c.creator.RelCreated(id) }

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

// admitOwnNodes marks the nodes that the transaction has created, and the deleted ones, which have no labels or values
// left to decide by while their relationships may yet be deleted.
func (r *reader) admitOwnNodes(ids []graph.NodeID, seen []bool) {
	if !r.mayWrite() || r.WriteCount() == 0 {
		return
	}
	for i, id := range ids {
		seen[i] = seen[i] || r.changes.ownsNode(id) || r.NodeDeleted(id)
	}
}

// SetNodeProperty keeps the old value if a rule tests it.
func (r *reader) SetNodeProperty(id graph.NodeID, key graph.KeyID, v graph.Value) (bool, error) {
	if r.hasRules() && r.ruleKeys[r.KeyName(key)] && !r.changes.ownsNode(id) {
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
	if r.hasRules() && r.ruleKeys[r.KeyName(key)] && !r.changes.ownsRel(id) {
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
	if r.borrowed {
		r.giveBack()
	}
	if r.memo == nil || !r.mayWrite() || !r.labels[r.LabelName(label)] {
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
