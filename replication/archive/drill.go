package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"graticule/graphstore"
)

// ErrMismatch means that a restored database is not what its source was.
var ErrMismatch = errors.New("the restored content differs from the source's")

// verification compares a store with a hash of the source. Nil compares nothing.
type verification struct{ Hash }

func (v *verification) at(ctx context.Context, store *graphstore.Store) error {
	if v == nil || store.Applied().Index != v.Index {
		return nil
	}
	_, sum, err := store.ContentHash(ctx)
	if err == nil && sum != v.Sum {
		return fmt.Errorf("%w after transaction %d: its hash is %x, and the source recorded %x", ErrMismatch, v.Index, sum, v.Sum)
	}
	return err
}

// DrillPlan returns the newest hash from which the log leads to the end of the archive, and the newest base that
// leads to that hash.
func (c *Contents) DrillPlan() (Base, Hash, error) {
	windows := c.Windows()
	if len(windows) == 0 {
		return Base{}, Hash{}, ErrNoBase
	}
	last := windows[len(windows)-1]
	for _, h := range slices.Backward(c.Hashes) {
		for _, b := range slices.Backward(c.Bases) {
			if last.Base.Index <= b.Index && b.Index <= h.Index && h.Index <= last.Last {
				return b, h, nil
			}
		}
	}
	return Base{}, Hash{}, errors.New("the source has not recorded a content hash yet; it does so after each base")
}

// Drill restores the archive to its end, whatever r.Until says, and compares the content on the way with the newest
// hash of the source, which it returns. It fails at any break in the log that the source has not reported as a gap.
func (a *Archive) Drill(ctx context.Context, r Restore) (Result, Hash, error) {
	c, err := a.List(ctx, 0)
	if err != nil {
		return Result{}, Hash{}, err
	}
	for _, w := range c.Windows() {
		if b, broken := c.BreakAfter(w.Last); broken && !b.Gap {
			return Result{}, Hash{}, a.Explain(b)
		}
	}
	if c.Hashes, err = a.Hashes(ctx); err != nil {
		return Result{}, Hash{}, err
	}
	base, hash, err := c.DrillPlan()
	if err != nil {
		return Result{}, Hash{}, fmt.Errorf("archive %s: %w", a, err)
	}
	r.Until, r.Now = Until{}, cmp.Or(r.Now, time.Now())
	run := &restoration{Restore: r, archive: a, contents: c, base: base}
	if err = run.unpack(ctx); err == nil {
		err = run.replay(ctx, &verification{hash})
	}
	return run.result, hash, err
}
