package proxy

import (
	"context"
	"time"

	"graticule/bolt"
	"graticule/graph"
	"graticule/internal/packstream"
)

const (
	stepRowsMax = 256
	// flushDelayMax is the longest that a fragment's rows wait for their frame to fill.
	flushDelayMax = 50 * time.Millisecond
)

// Steps sizes the fetches of a result whose reader may want to stop at any row. They begin with one row, so that little
// is computed in vain, and grow while they are small. The zero value is ready.
type Steps struct{ rows, bytes int64 }

// Add counts a row of the current step.
func (s *Steps) Add(bytes int64) { s.bytes += bytes }

// Next returns the rows of the next step, which are at most limit if that is positive.
func (s *Steps) Next(limit int64) int64 {
	if s.bytes > batchSize {
		s.rows /= 2
	} else {
		s.rows *= 2
	}
	s.rows, s.bytes = min(max(s.rows, 1), stepRowsMax), 0
	if limit > 0 {
		return min(s.rows, limit)
	}
	return s.rows
}

// Snapshotter is a bolt.Result that knows the bookmark of what it reads before its transaction ends.
type Snapshotter interface{ Snapshot() string }

// Snapshot returns the bookmark of what a transaction on a constituent has read, or "".
func (t *Transaction) Snapshot() string { return t.snapshot }

// Pause makes the Fetch that calls it return after the rows that are under way. It is for transactions on constituents.
func (r *Result) Pause() {
	if t := r.t; t.paused < t.fetches {
		t.paused = t.fetches
		_ = t.link.send(framePause, packstream.AppendInt(nil, t.fetches))
	}
}

// fetchInSteps is Fetch that heeds Pause, and does not keep the first rows waiting.
func (e *execution) fetchInSteps(ctx context.Context, r bolt.Result, limit int64) (bool, error) {
	var steps Steps
	flushed, delay := time.Now(), time.Millisecond
	for limit != 0 && e.paused.Load() < e.fetches {
		more, err := r.Fetch(ctx, steps.Next(limit), func(row []graph.Value) error {
			size, err := e.buffer(r, row)
			steps.Add(int64(size))
			limit--
			return err
		})
		if err != nil || !more {
			return false, err
		}
		if time.Since(flushed) > delay {
			if err := e.flush(r.Context()); err != nil {
				return false, err
			}
			flushed, delay = time.Now(), min(2*delay, flushDelayMax)
		}
	}
	return true, nil
}
