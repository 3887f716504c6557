package graphstore

import "time"

// ChangeBefore returns the position behind which come exactly the commits made at or after a time, as far as the
// transaction's snapshot reaches. It fails with ErrBeforeCapture or ErrChangesExpired if some of them may be missing.
func (tx *Tx) ChangeBefore(t time.Time) (ChangePosition, error) {
	capture := tx.base.capture
	reached := func(commitTime int64) bool { return !time.Unix(0, commitTime).Before(t) }
	earliest, err := tx.EarliestChange()
	switch {
	case err != nil:
		return earliest, err
	case reached(earliest.Time) && earliest == capture.Since:
		return earliest, ErrBeforeCapture
	case reached(earliest.Time):
		return earliest, ErrChangesExpired
	case !reached(capture.Last.Time):
		return capture.Last, nil
	}
	// fetch reports it if expiry passes r.at during the search.
	r := changeReader{store: tx.store, capture: capture, at: earliest}
	err = r.fetch(func(it eventIterator) error {
		first, err := it.search(earliest.Index+1, capture.Last.Index, func(c *ChangeCommit) (bool, error) {
			return reached(c.Time), nil
		})
		if first == nil {
			return err
		}
		block, err := it.blockBefore(first.Index, 0)
		if block == nil || block.index <= earliest.Index {
			return err
		}
		previous, err := it.commitFrom(block.index)
		if previous != nil && previous.Index == block.index {
			r.at = previous.end()
		}
		return err
	})
	return r.at, err
}
