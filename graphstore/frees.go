package graphstore

import (
	"fmt"

	"graticule/graph"
	"graticule/internal/durable"
	"graticule/replication"
)

// Frees reports whether the commit only removes things. A full disk accepts such commits: they are the way to free it.
func (c *Commit) Frees() bool {
	r := reader{b: c.Changeset}
	r.byte()
	for range tokenKinds {
		r.uvarint()
	}
	frees := false
	for ; len(r.b) > 0 && r.err == nil; frees = true {
		switch opcode(r.byte()) {
		case opDeleteNode, opDeleteRel:
			r.uvarint()
		case opRemoveLabel:
			r.uvarint()
			r.uvarint()
		case opNodeProp, opRelProp:
			r.uvarint()
			if r.uvarint(); graph.Kind(r.byte()) != graph.KindNull {
				return false
			}
		case opDropIndex, opDropConstraint, opDescribe:
			r.bytes()
		default:
			return false
		}
	}
	return frees && r.err == nil
}

// EntryFrees is Commit.Frees for the data of a log entry.
func EntryFrees(data []byte) bool {
	env, err := replication.DecodeEnvelope(data)
	if err != nil || env.Kind != replication.KindChangeset {
		return err == nil && env.Kind == replication.KindCapture // no commit may overtake it, and OFF frees the events
	}
	var c Commit
	r := reader{b: env.Payload}
	c.payload(&r)
	return r.err == nil && c.Frees()
}

// RecordBytes returns the size of the tables that hold the records, which is most of a checkpoint.
func (s *Store) RecordBytes() (int64, error) {
	s.applyMu.Lock()
	defer s.applyMu.Unlock()
	if s.restoring {
		return 0, errRestoring
	}
	size, err := durable.TableBytes(s.db, []byte{0}, []byte{0xff})
	if err != nil {
		return 0, fmt.Errorf("measure records: %w", err)
	}
	return int64(size), nil
}
