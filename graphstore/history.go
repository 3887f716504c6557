package graphstore

import (
	"errors"
	"fmt"

	"graticule/internal/history"
	"graticule/replication"
)

// The tags of the histories at the end of the metadata record. One that is not tracked is left out, so that replicas of
// different releases store the same bytes.
const (
	metaHistory = 'H'
	metaSource  = 'S'
)

// History identifies the log up to the applied position.
func (s *Store) History() history.History { return s.state.Load().ownHistory() }

func (s *state) ownHistory() history.History {
	h := s.history
	h.Index, h.Term = s.position.Index, s.position.Term
	return h
}

// SourceHistory identifies the log that a standby mirrors, up to Mode.Source.
func (s *Store) SourceHistory() history.History { return s.state.Load().sourceHistory() }

func (s *state) sourceHistory() history.History {
	if s.source.Index != s.mode.Source.Index {
		return history.At(s.mode.Source.Index, 0, 0)
	}
	return s.source
}

// DivergedError stops a store that was given an entry or a checkpoint of another history. The store is unchanged.
type DivergedError struct{ Own history.History }

func (e *DivergedError) Error() string { return history.ErrDiverged.Error() }
func (e *DivergedError) Unwrap() error { return history.ErrDiverged }

// followSource advances the history of the mirrored log. Nothing is stored of it below format level 4.
func (s *state) followSource(e replication.Entry) error {
	if !s.history.Tracked() && !s.source.Tracked() {
		return nil
	}
	next, err := s.sourceHistory().Next(e)
	if err == nil {
		s.source, s.source.Digest = next, history.DigestOf(e.Data)
	}
	return err
}

// checkSuccessor stops a server's store before a checkpoint of another history replaces it.
func (s *Store) checkSuccessor(incoming history.History) error {
	own := s.History()
	if c := history.Compare(own, incoming); s.cfg.Strict && c.Relation == history.Diverged {
		return s.stoppedAt(replication.Entry{Index: c.At}, &DivergedError{own})
	}
	return nil
}

func (s *state) appendHistories(dst []byte) []byte {
	if s.history.Tracked() {
		dst = s.ownHistory().Append(append(dst, metaHistory))
	}
	if s.source != (history.History{}) {
		dst = s.source.Append(append(dst, metaSource))
	}
	return dst
}

func (r *reader) history(tag byte) (h history.History) {
	if len(r.b) == 0 || r.b[0] != tag {
		return h
	}
	var err error
	if h, r.b, err = history.Decode(r.b[1:]); err != nil {
		r.err = errors.Join(r.err, fmt.Errorf("%w: %w", ErrDamaged, err))
	}
	return h
}
