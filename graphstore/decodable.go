package graphstore

import (
	"errors"
	"fmt"

	"graticule/graph"
	"graticule/replication"
)

// errUndecodable marks a failure that another build or machine might not have: an unknown time zone, or a panic.
var errUndecodable = errors.New("this server cannot decode the entry")

// Decodable returns an error unless this build can decode the whole changeset. A leader checks this before it
// proposes a commit, because an undecodable entry stops every replica.
func (c *Commit) Decodable() error {
	r := reader{b: c.Changeset}
	if v := r.byte(); v == 0 {
		return ErrBadChangeset
	} else if v > changesetVersion {
		r.unknown("changeset version", v)
	}
	r.skipUvarints(int(tokenKinds))
	for len(r.b) > 0 && r.err == nil {
		r.skipOperation()
	}
	return r.err
}

func (r *reader) skipOperation() {
	switch op := opcode(r.byte()); op {
	case opToken:
		if kind := tokenKind(r.byte()); kind >= tokenKinds {
			r.unknown("kind of token", kind)
		}
		r.bytes()
	case opCreateNode:
		r.uvarint()
		r.skipUvarints(r.count())
	case opCreateRel:
		r.skipUvarints(4)
	case opNodeProp, opRelProp:
		r.skipUvarints(2)
		r.skipValue(0)
	case opAddLabel, opRemoveLabel:
		r.skipUvarints(2)
	case opDeleteNode, opDeleteRel:
		r.uvarint()
	case opCreateIndex:
		r.knownIndex()
	case opDropIndex, opDropConstraint, opDescribe:
		r.bytes()
	case opCreateConstraint:
		r.knownConstraint()
	case opCreateDependent:
		r.knownConstraint()
		r.bytes()
	default:
		r.unknown("operation", op)
	}
}

func (r *reader) skipUvarints(n int) {
	for range n {
		r.uvarint()
	}
}

// unknown fails the reader on something that a later version may have defined.
func (r *reader) unknown(what string, which any) {
	if r.err == nil {
		r.err = fmt.Errorf("unknown %s %v: %w", what, which, replication.ErrNewer)
	}
	r.b = nil
}

func (r *reader) knownIndex() graph.Index {
	d := r.index()
	if Provider(d.Type) == "" {
		r.unknown("type of index", d.Type)
	}
	return d
}

func (r *reader) knownConstraint() graph.Constraint {
	d := r.constraint()
	switch d.Type {
	case graph.ConstraintUnique, graph.ConstraintRelUnique, graph.ConstraintNodeExists, graph.ConstraintRelExists,
		graph.ConstraintNodeType, graph.ConstraintRelType, graph.ConstraintNodeKey, graph.ConstraintRelKey,
		graph.ConstraintNodeLabel, graph.ConstraintRelSource, graph.ConstraintRelTarget:
	default:
		r.unknown("type of constraint", d.Type)
	}
	return d
}

// stopCause decides what follows from a failed replay. It returns nil if the commit is merely rejected: it decodes but
// contradicts the graph, which every replica finds alike.
func (s *Store) stopCause(c *Commit, replayErr error) error {
	if errors.Is(replayErr, replication.ErrNewer) || errors.Is(replayErr, errUndecodable) {
		return replayErr
	}
	if s.cfg.Strict {
		return c.Decodable()
	}
	return nil
}

// stoppedAt is the error of Apply for an entry that must not be skipped.
func (s *Store) stoppedAt(e replication.Entry, cause error) error {
	err := fmt.Errorf("%w at log entry %d: %w", replication.ErrStopped, e.Index, cause)
	if s.cfg.OnStopped != nil {
		s.cfg.OnStopped(err)
	}
	return err
}
