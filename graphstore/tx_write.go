package graphstore

import (
	"math"
	"slices"

	"graticule/graph"
)

// WriteCount grows with each write.
func (tx *Tx) WriteCount() uint64 { return tx.writeCount }

// NodeDeleted tells whether this transaction deleted the node.
func (tx *Tx) NodeDeleted(id graph.NodeID) bool { return tx.deletedNodes.has(id) }

// RelDeleted tells whether this transaction deleted the relationship.
func (tx *Tx) RelDeleted(id graph.RelID) bool { return tx.deletedRels.has(id) }

// dataWrite tells whether this transaction may change data, and that it does.
func (tx *Tx) dataWrite() error {
	switch {
	case !tx.cfg.Write:
		return ErrReadOnly
	case tx.schemaWritten:
		return ErrDataAfterSchema
	}
	tx.dataWritten = true
	return nil
}

// CreateNode creates a node with the labels.
func (tx *Tx) CreateNode(labels []graph.LabelID) (graph.NodeID, error) {
	if err := tx.dataWrite(); err != nil {
		return 0, err
	}
	id, err := tx.cfg.IDs.NodeID(tx.ctx)
	if err != nil {
		return 0, err
	}
	tx.writeCount++
	tx.rec.op(opCreateNode, uint64(id), uint64(len(labels)))
	for _, l := range labels {
		tx.rec.op1(uint64(l))
		tx.fp.write(mix(fpLabel, tx.labelHash(l)))
	}
	tx.fp.write(mix(fpLabel, noLabel))
	tx.fp.write(mix(fpNode, uint64(id)))
	tx.state.createNode(id, labels)
	tx.createdNodes.add(id)
	tx.changedNodes.add(id)
	return id, nil
}

// CreateRel creates a relationship; both ends must be there.
func (tx *Tx) CreateRel(t graph.TypeID, start, end graph.NodeID) (graph.RelID, error) {
	if err := tx.dataWrite(); err != nil {
		return 0, err
	}
	for _, n := range []graph.NodeID{start, end} {
		if !tx.state.nodes.Has(uint64(n)) {
			return 0, &MissingNodeError{Node: n}
		}
		tx.fp.read(mix(fpNode, uint64(n)))
	}
	id, err := tx.cfg.IDs.RelID(tx.ctx)
	if err != nil {
		return 0, err
	}
	tx.writeCount++
	tx.rec.op(opCreateRel, uint64(id), uint64(t), uint64(start), uint64(end))
	tx.writeRel(id, t, start, end)
	tx.state.createRel(id, t, start, end)
	tx.createdRels.add(id)
	tx.changedRels.add(id)
	return id, nil
}

// writeRel notes that a relationship came or went.
func (tx *Tx) writeRel(id graph.RelID, t graph.TypeID, start, end graph.NodeID) {
	h := tx.typeHash(t)
	for _, x := range []uint64{h, anyOf} {
		tx.fp.write(mix(fpEdges, uint64(start), x, 0))
		tx.fp.write(mix(fpEdges, uint64(end), x, 1))
		tx.fp.write(mix(fpPair, uint64(start), uint64(end), x))
		tx.fp.write(mix(fpType, x))
	}
	tx.fp.write(mix(fpRel, uint64(id)))
}

// SetNodeProperty sets one property; null removes it.
func (tx *Tx) SetNodeProperty(id graph.NodeID, key graph.KeyID, v graph.Value) (bool, error) {
	if err := tx.dataWrite(); err != nil {
		return false, err
	}
	if !graph.Storable(v) {
		return false, ErrNotStorable
	}
	n := tx.state.nodes.get(uint64(id))
	if n == "" {
		return false, nil
	}
	if err := tx.lockNode(id); err != nil {
		return false, err
	}
	old := n.prop(key)
	if old.IsNull() && v.IsNull() {
		tx.fp.read(mix(fpNodeProp, uint64(id), tx.keyHash(key)))
		return false, nil
	}
	tx.writeCount++
	if same(old, v) {
		tx.fp.read(mix(fpNodeProp, uint64(id), tx.keyHash(key)))
		return true, nil
	}
	tx.rec.op(opNodeProp, uint64(id), uint64(key))
	valueAt := len(tx.rec.b)
	if err := tx.rec.value(v); err != nil {
		return false, err
	}
	if !tx.createdNodes.has(id) {
		tx.fp.read(mix(fpNodeProp, uint64(id), tx.keyHash(key)))
		tx.fp.read(mix(fpNodeLabel, uint64(id), anyOf))
		tx.fp.write(mix(fpNodeProp, uint64(id), tx.keyHash(key)))
		tx.fp.write(mix(fpNodeAny, uint64(id)))
	}
	labels := n.labels(new(labelRoom)[:0])
	tx.writeValues(labels, key, old, v)
	tx.state.storeNode(id, n, tx.state.writer.with(n, key, tx.rec.b[valueAt:]), key)
	tx.changedNodes.add(id)
	return true, tx.checkUnique(id, labels, key)
}

// same tells whether to write v in the place of old would change nothing. That it
// would not is as much as what the transaction read: the commit is judged by it, and
// has no more to do. Values that are costly to compare are written.
func same(old, v graph.Value) bool {
	if old.Kind() != v.Kind() {
		return false
	}
	switch v.Kind() {
	case graph.KindBool, graph.KindInt:
		return old == v
	case graph.KindFloat:
		return math.Float64bits(old.AsFloat()) == math.Float64bits(v.AsFloat())
	case graph.KindString:
		return old.AsString() == v.AsString()
	}
	return false
}

// writeValues notes that a property of a node with these labels changed.
func (tx *Tx) writeValues(labels []graph.LabelID, key graph.KeyID, values ...graph.Value) {
	var room [2]uint64
	hashes := valueHashes(room[:0], values)
	tx.writeHashes(noLabel, key, hashes)
	for _, l := range labels {
		tx.writeHashes(tx.labelHash(l), key, hashes)
	}
}

// writeHashes notes that values of a key came or went under a label or type.
func (tx *Tx) writeHashes(token uint64, key graph.KeyID, values []uint64) {
	k := tx.keyHash(key)
	tx.fp.write(mix(fpKey, token, k))
	for _, v := range values {
		tx.fp.write(mix(fpValue, token, k, v))
	}
}

// valueHashes appends the hashes of the values that are not null.
func valueHashes(dst []uint64, values []graph.Value) []uint64 {
	for _, v := range values {
		if !v.IsNull() {
			dst = append(dst, valueHash(v))
		}
	}
	return dst
}

// checkUnique checks the uniqueness constraints that a change of key (anyKey:
// of a label) may violate, and takes their values as this transaction's.
func (tx *Tx) checkUnique(id graph.NodeID, labels []graph.LabelID, key graph.KeyID) error {
	for i := range tx.state.schema.constraints {
		d := tx.state.schema.constraints[i]
		if d.Relationship || !backed(d.Type) {
			continue
		}
		l, ok := tx.state.tokens[labelToken].id(d.Label)
		if !ok || !slices.Contains(labels, graph.LabelID(l)) {
			continue
		}
		if key != anyKey && !slices.Contains(d.Properties, tx.KeyName(key)) {
			continue
		}
		if err := tx.takeValues(d, tx.labelHash(graph.LabelID(l)), uint64(id), tx.state.nodes.get(uint64(id))); err != nil {
			return err
		}
	}
	return nil
}

// checkUniqueRel is checkUnique for a property of a relationship.
func (tx *Tx) checkUniqueRel(id graph.RelID, t graph.TypeID, key graph.KeyID) error {
	for _, d := range tx.state.schema.constraints {
		if !d.Relationship || !backed(d.Type) || d.Label != tx.TypeName(t) || !slices.Contains(d.Properties, tx.KeyName(key)) {
			continue
		}
		if err := tx.takeValues(d, tx.typeHash(t), uint64(id), tx.state.rels.get(uint64(id))); err != nil {
			return err
		}
	}
	return nil
}

// takeValues makes the values of an entity under a uniqueness or key constraint
// this transaction's, if it has all of them.
func (tx *Tx) takeValues(d graph.Constraint, tokenHash, id uint64, entity row) error {
	lock := mix(fpValue, tokenHash)
	var reads []uint64
	for _, p := range d.Properties {
		k, known := tx.Key(p)
		if !known || entity.prop(k).IsNull() {
			return nil
		}
		h := mix(fpValue, tokenHash, tx.keyHash(k), valueHash(entity.prop(k)))
		reads = append(reads, h)
		if other := otherKey(entity.prop(k)); other != nil {
			reads = append(reads, mix(fpValue, tokenHash, tx.keyHash(k), keyDigest(other)))
		}
		lock = mix(lock, h)
	}
	for _, h := range reads {
		tx.fp.read(h)
	}
	if err := tx.lock(fpValue, lock); err != nil {
		return err
	}
	if err := tx.awaitOwned(d); err != nil {
		return err
	}
	switch d.Type { // existence is checked at commit
	case graph.ConstraintNodeKey:
		d.Type = graph.ConstraintUnique
	case graph.ConstraintRelKey:
		d.Type = graph.ConstraintRelUnique
	}
	return tx.state.checkEntity(d, id)
}

// LockNode has other writers of the node on this server wait for the end of this
// transaction.
func (tx *Tx) LockNode(id graph.NodeID) error {
	if err := tx.dataWrite(); err != nil {
		return err
	}
	return tx.lockNode(id)
}

// LockRel is LockNode for a relationship.
func (tx *Tx) LockRel(id graph.RelID) error {
	if err := tx.dataWrite(); err != nil {
		return err
	}
	return tx.lockRel(id)
}

func (tx *Tx) lockNode(id graph.NodeID) error {
	if tx.createdNodes.has(id) {
		return nil
	}
	return tx.lock(fpNode, uint64(id))
}

func (tx *Tx) lockRel(id graph.RelID) error {
	if tx.createdRels.has(id) {
		return nil
	}
	return tx.lock(fpRel, uint64(id))
}

// SetRelProperty sets one property; null removes it.
func (tx *Tx) SetRelProperty(id graph.RelID, key graph.KeyID, v graph.Value) (bool, error) {
	if err := tx.dataWrite(); err != nil {
		return false, err
	}
	if !graph.Storable(v) {
		return false, ErrNotStorable
	}
	r := tx.state.rels.get(uint64(id))
	if r == "" {
		return false, nil
	}
	if err := tx.lockRel(id); err != nil {
		return false, err
	}
	old := r.prop(key)
	own := tx.createdRels.has(id) // nobody else can have read it
	if !own {
		tx.fp.read(mix(fpRelProp, uint64(id), tx.keyHash(key)))
	}
	if old.IsNull() && v.IsNull() {
		return false, nil
	}
	tx.writeCount++
	if same(old, v) {
		return true, nil
	}
	tx.rec.op(opRelProp, uint64(id), uint64(key))
	valueAt := len(tx.rec.b)
	if err := tx.rec.value(v); err != nil {
		return false, err
	}
	if !own {
		tx.fp.write(mix(fpRelProp, uint64(id), tx.keyHash(key)))
		tx.fp.write(mix(fpRelAny, uint64(id)))
	}
	ends := r.ends()
	tx.writeRelValues(ends.Type, key, old, v)
	tx.state.storeRel(id, r, tx.state.writer.with(r, key, tx.rec.b[valueAt:]), key)
	tx.changedRels.add(id)
	return true, tx.checkUniqueRel(id, ends.Type, key)
}

// writeRelValues notes that a property of a relationship of the type changed.
func (tx *Tx) writeRelValues(t graph.TypeID, key graph.KeyID, values ...graph.Value) {
	var room [2]uint64
	hashes := valueHashes(room[:0], values)
	tx.writeHashes(tx.typeHash(t), key, hashes)
	tx.writeHashes(anyOf, key, hashes)
}

// AddLabel adds a label; the bool tells whether the node did not have it.
func (tx *Tx) AddLabel(id graph.NodeID, l graph.LabelID) (bool, error) {
	return tx.changeLabel(id, l, true)
}

// RemoveLabel removes a label; the bool tells whether the node had it.
func (tx *Tx) RemoveLabel(id graph.NodeID, l graph.LabelID) (bool, error) {
	return tx.changeLabel(id, l, false)
}

func (tx *Tx) changeLabel(id graph.NodeID, l graph.LabelID, on bool) (bool, error) {
	if err := tx.dataWrite(); err != nil {
		return false, err
	}
	n := tx.state.nodes.get(uint64(id))
	if n == "" {
		return false, nil
	}
	if err := tx.lockNode(id); err != nil {
		return false, err
	}
	tx.fp.read(mix(fpNodeLabel, uint64(id), tx.labelHash(l)))
	if n.hasLabel(l) == on {
		return false, nil
	}
	tx.writeCount++
	op := opAddLabel
	if !on {
		op = opRemoveLabel
	}
	tx.rec.op(op, uint64(id), uint64(l))
	tx.fp.read(mix(fpNodeAny, uint64(id))) // which values come or go depends on all properties
	for _, h := range []uint64{mix(fpNodeLabel, uint64(id), tx.labelHash(l)), mix(fpNodeLabel, uint64(id), anyOf), mix(fpNodeAny, uint64(id)), mix(fpLabel, tx.labelHash(l))} {
		tx.fp.write(h)
	}
	for key, value := range n.properties {
		tx.fp.write(mix(fpKey, tx.labelHash(l), tx.keyHash(key)))
		tx.fp.write(mix(fpValue, tx.labelHash(l), tx.keyHash(key), valueHash(decodeValue(value))))
	}
	tx.state.setLabel(id, l, on)
	tx.changedNodes.add(id)
	if !on {
		return true, nil
	}
	return true, tx.checkUnique(id, []graph.LabelID{l}, anyKey)
}

// DeleteNode deletes a node. Relationships that are still attached when the
// transaction commits make Prepare fail.
func (tx *Tx) DeleteNode(id graph.NodeID) (bool, error) {
	if err := tx.dataWrite(); err != nil {
		return false, err
	}
	n := tx.state.nodes.get(uint64(id))
	if n == "" {
		return false, nil
	}
	if err := tx.lockNode(id); err != nil {
		return false, err
	}
	tx.writeCount++
	tx.rec.op(opDeleteNode, uint64(id))
	tx.fp.read(mix(fpNodeAny, uint64(id)))
	tx.fp.read(mix(fpNode, uint64(id)))
	for _, h := range []uint64{mix(fpNode, uint64(id)), mix(fpNodeAny, uint64(id)), mix(fpNodeLabel, uint64(id), anyOf), mix(fpLabel, noLabel)} {
		tx.fp.write(h)
	}
	labels := n.labels(new(labelRoom)[:0])
	for _, l := range labels {
		tx.fp.write(mix(fpNodeLabel, uint64(id), tx.labelHash(l)))
		tx.fp.write(mix(fpLabel, tx.labelHash(l)))
	}
	for key, value := range n.properties {
		tx.fp.write(mix(fpNodeProp, uint64(id), tx.keyHash(key)))
		tx.writeValues(labels, key, decodeValue(value))
	}
	// Edges of this transaction's own must be gone by commit: Prepare checks those of the base and of created relationships.
	tx.state.deleteNode(id)
	tx.deletedNodes.add(id)
	return true, nil
}

// DeleteRel deletes a relationship.
func (tx *Tx) DeleteRel(id graph.RelID) (bool, error) {
	if err := tx.dataWrite(); err != nil {
		return false, err
	}
	r := tx.state.rels.get(uint64(id))
	if r == "" {
		return false, nil
	}
	if err := tx.lockRel(id); err != nil {
		return false, err
	}
	tx.writeCount++
	tx.rec.op(opDeleteRel, uint64(id))
	tx.fp.read(mix(fpRel, uint64(id)))
	tx.fp.read(mix(fpRelAny, uint64(id)))
	ends := r.ends()
	tx.writeRel(id, ends.Type, ends.Start, ends.End)
	tx.fp.write(mix(fpRelAny, uint64(id)))
	for key, value := range r.properties {
		tx.fp.write(mix(fpRelProp, uint64(id), tx.keyHash(key)))
		tx.writeRelValues(ends.Type, key, decodeValue(value))
	}
	tx.state.deleteRel(id)
	tx.deletedRels.add(id)
	return true, nil
}
