package queryapi

import (
	"context"

	"graticule/bolt"
	"graticule/graph"
)

// limitedResult ends a result after a number of rows. It discards the rest as Bolt's DISCARD does: a read stops,
// and an update runs to its end.
type limitedResult struct {
	bolt.Result
	left      int64
	truncated bool
}

// Fetch emits at most limit rows, which must be positive.
func (r *limitedResult) Fetch(ctx context.Context, limit int64, emit func([]graph.Value) error) (bool, error) {
	if r.left < limit {
		limit = r.left + 1 // one more shows whether anything is cut off
	}
	more, err := r.Result.Fetch(ctx, limit, func(row []graph.Value) error {
		if r.truncated = r.left == 0; r.truncated {
			return nil
		}
		r.left--
		return emit(row)
	})
	if err == nil && more && r.truncated {
		return false, r.Discard(ctx)
	}
	return more, err
}
