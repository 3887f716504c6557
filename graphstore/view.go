package graphstore

// Snapshot returns a value that is equal for transactions that read the same state, or nil if this one may write.
func (tx *Tx) Snapshot() any {
	if tx.cfg.Write {
		return nil
	}
	return tx.state
}
