package graphstore

// LastSequence returns the highest sequence of an origin that has been applied, or 0.
func (s *Store) LastSequence(origin [16]byte) uint64 {
	s.seen.mu.RLock()
	defer s.seen.mu.RUnlock()
	o := s.seen.origins[origin]
	if o == nil {
		return 0
	}
	last, _, _ := o.indexes.Max()
	return last
}

// WouldForget reports whether a commit's id is below all that are remembered of its origin, with no room for more.
// CommitApplied could never confirm such a commit, so it must not enter the log.
func (s *Store) WouldForget(id CommitID) bool {
	s.seen.mu.RLock()
	defer s.seen.mu.RUnlock()
	o := s.seen.origins[id.Origin]
	if o == nil || o.indexes.Len() < sequencesKept {
		return false
	}
	first, _, _ := o.indexes.Min()
	return id.Sequence < first
}
