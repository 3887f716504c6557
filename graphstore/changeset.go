package graphstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
	"graticule/replication"
)

// Changeset layout (docs/format/changeset.md): version(1), the number of
// tokens of each kind known at the base, then operations until the end. Token
// ids at or above those numbers are the changeset's own: opToken introduces
// them in order, and Apply maps them to the ids of the log's order.
const (
	changesetVersion       = 5
	describedVersion       = 3 // with opDescribe
	packedVersion          = 4 // with packed values
	packedDescribedVersion = 5 // with both
)

type opcode byte

const (
	opToken opcode = iota + 1
	opCreateNode
	opCreateRel
	opNodeProp
	opRelProp
	opAddLabel
	opRemoveLabel
	opDeleteNode
	opDeleteRel
	opCreateIndex
	opDropIndex
	opCreateConstraint
	opDropConstraint
	opCreateDependent // since version 2
	opDescribe        // since version 3
)

// opNames maps opcodes to the names docs/format/changeset.md uses.
var opNames = map[opcode]string{
	opToken: "token", opCreateNode: "create-node", opCreateRel: "create-rel", opNodeProp: "node-prop", opRelProp: "rel-prop",
	opAddLabel: "add-label", opRemoveLabel: "remove-label", opDeleteNode: "delete-node", opDeleteRel: "delete-rel",
	opCreateIndex: "create-index", opDropIndex: "drop-index", opCreateConstraint: "create-constraint", opDropConstraint: "drop-constraint",
	opCreateDependent: "create-dependent", opDescribe: "describe",
}

// CommitID names one commit of one server: Origin is the server's UUID, and
// Sequence grows by one with each commit it sends.
type CommitID struct {
	Origin   [16]byte
	Sequence uint64
}

// A Commit is a transaction ready for the leader: who sent it, what it was
// based on, hashes of what it read and wrote, and what it does.
type Commit struct {
	ID        CommitID
	Token     string // the client's idempotency token, or ""
	Base      replication.Position
	Reads     []uint64
	Writes    []uint64
	Changeset []byte
}

// Payload is what goes into the log: the ids and the changeset, without the footprint.
func (c *Commit) Payload() []byte {
	return c.AppendPayload(make([]byte, 0, c.PayloadSize()))
}

// PayloadSize returns an upper bound of the payload's length.
func (c *Commit) PayloadSize() int { return len(c.Changeset) + 32 + len(c.Token) }

// AppendPayload encodes the payload after dst.
func (c *Commit) AppendPayload(dst []byte) []byte {
	dst = append(dst, c.ID.Origin[:]...)
	dst = binary.AppendUvarint(dst, c.ID.Sequence)
	dst = appendBytes(dst, c.Token)
	return append(dst, c.Changeset...)
}

// Append encodes the whole commit after dst, for the way to the leader.
func (c *Commit) Append(dst []byte) []byte {
	for _, u := range []uint64{c.Base.Incarnation, c.Base.Term, c.Base.Index} {
		dst = binary.AppendUvarint(dst, u)
	}
	dst = appendHashes(dst, c.Reads)
	dst = appendHashes(dst, c.Writes)
	return c.AppendPayload(dst)
}

// DecodeCommit decodes what Append encoded; the changeset shares b.
func DecodeCommit(b []byte) (*Commit, error) {
	r := reader{b: b}
	c := &Commit{Base: replication.Position{Incarnation: r.uvarint(), Term: r.uvarint(), Index: r.uvarint()}}
	c.Reads, c.Writes = r.hashes(), r.hashes()
	c.payload(&r)
	return c, r.err
}

func (c *Commit) payload(r *reader) {
	copy(c.ID.Origin[:], r.take(16))
	c.ID.Sequence = r.uvarint()
	c.Token = r.string()
	c.Changeset = r.b
}

// recorder appends operations to a changeset as a transaction makes them.
type recorder struct {
	b     []byte
	base  [tokenKinds]uint32 // tokens known at the base
	packs bool               // the format level allows packed values
}

func newRecorder(s *state) recorder {
	var r recorder
	r.b = append(r.b, 1) // the first version that has all operations used so far
	for k := range s.tokens {
		r.base[k] = uint32(s.tokens[k].len())
		r.b = binary.AppendUvarint(r.b, uint64(r.base[k]))
	}
	return r
}

func (r *recorder) op(o opcode, args ...uint64) {
	if n := len(r.b); n > 256 && n < 4<<20 && cap(r.b)-n < n/8 { // append would grow it in many small steps
		r.b = slices.Grow(r.b, n)
	}
	r.b = append(r.b, byte(o))
	for _, a := range args {
		r.b = binary.AppendUvarint(r.b, a)
	}
}

// constraint records the creation of a constraint.
func (r *recorder) constraint(d graph.Constraint) {
	if !d.Dependent {
		r.op(opCreateConstraint)
		r.b = appendConstraint(r.b, d)
		return
	}
	r.b[0] = 2
	r.op(opCreateDependent)
	r.b = appendBytes(appendConstraint(r.b, d), d.EnforcedLabel)
}

func (r *recorder) value(v graph.Value) error {
	b, packed, err := appendProperty(r.b, v, r.packs)
	if err == nil {
		r.b = b
	}
	if packed {
		r.b[0] = packedVersion
	}
	return err
}

// replaySafely is replay that turns a panic into an error, which stops this replica instead of the whole server.
func (s *state) replaySafely(changeset []byte) (err error) {
	defer func() {
		p := recover()
		if fault, ok := p.(*paged.Fault); ok && errors.Is(fault, ErrDamaged) {
			err = fault
		} else if p != nil {
			err = fmt.Errorf("%w: replay ended in %v", errUndecodable, p)
		}
	}()
	return s.replay(changeset)
}

// replay applies a changeset to s. An error leaves s unusable, so the caller
// replays on a fork.
func (s *state) replay(changeset []byte) error {
	r := reader{b: changeset}
	switch v := r.byte(); {
	case v == 0:
		return ErrBadChangeset
	case v > changesetVersion:
		return fmt.Errorf("changeset of version %d: %w", v, replication.ErrNewer)
	case v >= packedVersion:
		s.raiseFormat(packedStoreVersion)
	}
	var base [tokenKinds]uint32
	for k := range base {
		base[k] = uint32(r.uvarint())
		if int(base[k]) > s.tokens[k].len() {
			return ErrBadChangeset
		}
	}
	var own [tokenKinds][]uint32
	token := func(k tokenKind) uint32 {
		id := uint32(r.uvarint())
		if id < base[k] {
			return id
		}
		if i := id - base[k]; int(i) < len(own[k]) {
			return own[k][i]
		}
		r.fail()
		return 0
	}
	// withProps applies the property operations on one entity that come next, so that its row is stored once.
	withProps := func(op opcode, id uint64, entity row) (_ row, changed graph.KeyID) {
		for n := 0; r.skipIf(op, id); n++ {
			key, value := graph.KeyID(token(keyToken)), r.encodedValue()
			if r.err == nil && entity != "" {
				entity = s.writer.with(entity, key, value)
			}
			if changed = key; n > 0 {
				changed = anyKey
			}
		}
		return entity, changed
	}
	for len(r.b) > 0 && r.err == nil {
		operation := r.b
		switch opcode(r.byte()) {
		case opToken:
			k := tokenKind(r.byte())
			name := r.string()
			if k >= tokenKinds {
				return ErrBadChangeset
			}
			own[k] = append(own[k], s.ensureToken(k, name))
		case opCreateNode:
			id := graph.NodeID(r.uvarint())
			labels := make([]graph.LabelID, 0, r.count())
			for range cap(labels) {
				labels = append(labels, graph.LabelID(token(labelToken)))
			}
			if r.err != nil {
				break
			}
			if uint64(id) >= s.nextNode {
				return fmt.Errorf("%w: node %d was never leased", ErrBadChangeset, id)
			}
			node, _ := withProps(opNodeProp, uint64(id), s.newNode(labels))
			s.putNode(id, node)
		case opCreateRel:
			id := graph.RelID(r.uvarint())
			t := graph.TypeID(token(typeToken))
			start, end := graph.NodeID(r.uvarint()), graph.NodeID(r.uvarint())
			if r.err != nil {
				break
			}
			if uint64(id) >= s.nextRel {
				return fmt.Errorf("%w: relationship %d was never leased", ErrBadChangeset, id)
			}
			if !s.nodes.Has(uint64(start)) || !s.nodes.Has(uint64(end)) {
				return fmt.Errorf("%w: relationship %d has no nodes", ErrBadChangeset, id)
			}
			rel, _ := withProps(opRelProp, uint64(id), s.writer.rel(t, start, end))
			s.putRel(id, rel)
		case opNodeProp:
			if id := r.uvarint(); r.err == nil {
				r.b = operation
				before := s.nodes.get(id)
				if after, key := withProps(opNodeProp, id, before); before != "" {
					s.storeNode(graph.NodeID(id), before, after, key)
				}
			}
		case opRelProp:
			if id := r.uvarint(); r.err == nil {
				r.b = operation
				before := s.rels.get(id)
				if after, key := withProps(opRelProp, id, before); before != "" {
					s.storeRel(graph.RelID(id), before, after, key)
				}
			}
		case opAddLabel:
			id := graph.NodeID(r.uvarint())
			s.setLabel(id, graph.LabelID(token(labelToken)), true)
		case opRemoveLabel:
			id := graph.NodeID(r.uvarint())
			s.setLabel(id, graph.LabelID(token(labelToken)), false)
		case opDeleteNode:
			s.deleteNode(graph.NodeID(r.uvarint()))
		case opDeleteRel:
			s.deleteRel(graph.RelID(r.uvarint()))
		case opCreateIndex:
			if d := r.knownIndex(); r.err == nil {
				s.addIndex(d)
			}
		case opDropIndex:
			s.dropIndex(r.string())
		case opCreateConstraint:
			if d := r.knownConstraint(); r.err == nil {
				s.addConstraint(d)
			}
		case opCreateDependent:
			d := r.knownConstraint()
			d.Dependent, d.EnforcedLabel = true, r.string()
			if r.err == nil {
				s.addConstraint(d)
			}
		case opDropConstraint:
			s.dropConstraint(r.string())
		case opDescribe:
			if description := r.bytes(); s.touched != nil && s.touched.capturing != nil {
				s.touched.capturing.description = slices.Clone(description)
			}
		default:
			return ErrBadChangeset
		}
	}
	return r.err
}

// skipIf reads the start of an operation if it is op on the entity id.
func (r *reader) skipIf(op opcode, id uint64) bool {
	if r.err != nil || len(r.b) == 0 || opcode(r.b[0]) != op {
		return false
	}
	next, n := binary.Uvarint(r.b[1:])
	if n <= 0 || next != id {
		return false
	}
	r.b = r.b[1+n:]
	return true
}

// op1 appends one more argument of the operation begun last.
func (r *recorder) op1(a uint64) { r.b = binary.AppendUvarint(r.b, a) }

// Append encodes the id after dst.
func (id CommitID) Append(dst []byte) []byte {
	return binary.AppendUvarint(append(dst, id.Origin[:]...), id.Sequence)
}

// DecodeCommitID decodes what Append encoded.
func DecodeCommitID(b []byte) (CommitID, error) {
	r := reader{b: b}
	var id CommitID
	copy(id.Origin[:], r.take(16))
	id.Sequence = r.uvarint()
	return id, r.err
}
