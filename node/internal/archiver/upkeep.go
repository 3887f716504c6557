package archiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/internal/durable"
	"graticule/node/internal/local"
	"graticule/replication/archive"
)

const (
	// A new base is due when the log after the last one is as large as that and at least baseLogMin, which bounds both
	// the time of a restore and the uploads; or when the last one is baseAgeMax old.
	baseLogMin = 256 << 20
	baseAgeMax = 24 * time.Hour

	surveyIntervalMax = time.Hour

	// Hashing takes at most one part in hashShare of the time. It is done after each base and flush, once per
	// hashInterval under load, and after hashQuiet without a commit, though at most once per statusInterval.
	hashShare    = 200
	hashInterval = time.Minute
	hashQuiet    = 2 * time.Second
)

func retention(config catalog.Archive) time.Duration {
	return cmp.Or(config.Retention, catalog.DefaultRetention)
}

// baseDue reports whether the log after a base calls for a new one. An idle database needs none.
func baseDue(newest archive.Base, logBytes int64, retention time.Duration, now time.Time) bool {
	return logBytes >= max(newest.Size, baseLogMin) || logBytes > 0 && now.Sub(newest.Taken).Abs() >= min(retention/2, baseAgeMax)
}

// upkeep is the part of an uploader that may take long. Its fields are owned by run.
type upkeep struct {
	*uploader
	pending    *checkpoint  // whose upload has failed so far
	newest     archive.Base // as of the last survey
	needsBase  bool
	needsHash  bool // a drill would find none
	nextSurvey time.Time
	renewed    time.Time // the owner's file

	// Each survey checks the log after one older base, in turn.
	checked uint64                  // that base's index
	breaks  map[uint64]archive.Span // by the index of the base before them

	hashed             uint64 // index of the last hash
	lastHash, nextHash time.Time
}

func (k *upkeep) run(ctx context.Context) {
	defer k.setPending(nil)
	for shipped := false; ; {
		err := k.step(ctx, shipped)
		if ctx.Err() != nil {
			return
		}
		k.update(func() { k.baseErr = err })
		if err != nil {
			local.Sleep(ctx, 2*retryInterval)
			continue
		}
		var quiet <-chan time.Time // the last state gets its hash too
		if k.hashed < k.source.Applied() {
			quiet = time.After(max(time.Until(k.lastHash.Add(statusInterval)), time.Until(k.nextHash), hashQuiet))
		}
		survey := time.After(time.Until(k.nextSurvey))
		for shipped = false; !shipped && time.Now().Before(k.nextSurvey); {
			select {
			case <-ctx.Done():
				return
			case <-k.shipped:
				shipped = true
			case <-survey:
			case <-quiet:
				if r, _ := k.snapshot(); r.Archived >= k.source.Applied() {
					k.recordHash(ctx)
				}
			}
		}
	}
}

func (k *upkeep) setPending(c *checkpoint) {
	if k.pending != nil {
		k.pending.release()
	}
	k.pending = c
}

func (k *upkeep) step(ctx context.Context, shipped bool) (err error) {
	k.mu.Lock()
	next, logBytes, flushed := k.next, k.logBytes, k.wanted > k.hashed
	k.next = nil
	k.mu.Unlock()
	if next != nil {
		k.setPending(next)
	}
	if k.pending == nil {
		if !time.Now().Before(k.nextSurvey) {
			if logBytes, err = k.survey(ctx); err != nil {
				return err
			}
		}
		if k.needsBase || shipped && baseDue(k.newest, logBytes, retention(k.config), k.clock.Now()) {
			if k.pending, err = k.source.Checkpoint(ctx, false); err != nil {
				return fmt.Errorf("take a base: %w", err)
			}
		}
	}
	if k.pending != nil {
		return k.uploadBase(ctx)
	}
	if k.needsHash || flushed || shipped && time.Since(k.lastHash) >= hashInterval {
		k.recordHash(ctx)
	}
	return nil
}

func (k *upkeep) uploadBase(ctx context.Context) error {
	if err := k.location.verify(ctx, k.archive); err != nil {
		return err
	}
	base := archive.Base{Index: k.pending.at.Index, Time: k.pending.time, Taken: k.clock.Now(), Keys: archive.KeysOf(k.config.Recipients)}
	base, err := k.archive.PutBase(ctx, base, k.to, k.pending.write)
	if errors.Is(err, durable.ErrDamaged) { // the store repairs itself, and a later checkpoint is sound
		k.setPending(nil)
		k.needsBase = true
	}
	if err != nil {
		return fmt.Errorf("upload a base: %w", err)
	}
	k.setPending(nil)
	k.log.Info("archived a base", "txn", base.Index, "bytes", base.Size)
	k.needsBase, k.nextSurvey, k.nextHash, k.hashed = false, time.Time{}, time.Time{}, 0
	k.recordHash(ctx)
	_, err = k.survey(ctx)
	return err
}

// recordHash does so if it is not too soon. A failure is only logged: a drill then uses an older hash.
func (k *upkeep) recordHash(ctx context.Context) {
	began := time.Now()
	if began.Before(k.nextHash) || k.hashed == k.source.Applied() {
		return
	}
	hash, err := k.source.Hash(ctx)
	k.lastHash, k.nextHash = began, began.Add(hashShare*time.Since(began))
	if err == nil {
		err = k.archive.PutHash(ctx, hash)
	}
	if err == nil {
		k.hashed, k.needsHash = hash.Index, false
	} else if ctx.Err() == nil {
		k.log.Warn("record a content hash", "error", err)
	}
}

// survey lists the end of the archive, applies retention, and returns the size of the log after the newest base. If no
// base leads to the end, for whatever reason, it asks for one.
func (k *upkeep) survey(ctx context.Context) (logBytes int64, _ error) {
	c, err := k.archive.Recent(ctx)
	if err == nil {
		err = k.location.verify(ctx, k.archive)
	}
	if err != nil {
		return 0, err
	}
	since := k.clock.Horizon().Add(-retention(k.config))
	_, kept := c.Split(since)
	found := Report{}
	if len(kept.Bases) > 0 {
		k.newest = kept.Bases[len(kept.Bases)-1]
		for _, b := range kept.Bases { // of two at one index, the later
			if b.Index == k.newest.Index && b.Keys == archive.KeysOf(k.config.Recipients) {
				k.newest = b
			}
		}
		chain, end := c.Chain(k.newest.Index)
		for _, s := range chain {
			logBytes += s.Size
		}
		found.First, found.From, found.Restorable = kept.Bases[0].Index, kept.Bases[0].Time, end >= c.End()
		if k.needsHash = len(c.Hashes) == 0; !k.needsHash {
			k.hashed = max(k.hashed, c.Hashes[len(c.Hashes)-1].Index)
		}
		if found.Gaps, err = k.findBreaks(ctx, &kept, end); err != nil {
			return 0, err
		}
	}
	k.needsBase = !found.Restorable || k.newest.Keys != archive.KeysOf(k.config.Recipients)
	k.update(func() {
		if k.next == nil { // otherwise a gap has come since
			k.report.Restorable, k.report.Gaps = found.Restorable, found.Gaps
		}
		k.report.First, k.report.From = found.First, found.From
		k.logBytes, k.founding = logBytes, k.founding && !found.Restorable
	})
	if !k.needsBase {
		expired, err := k.archive.Expired(ctx, c, since)
		if err == nil {
			err = k.archive.Delete(ctx, expired)
		}
		if err != nil {
			found.Warning = "retention cannot delete: " + err.Error()
		}
		k.update(func() { k.report.Warning = found.Warning })
	}
	if len(c.Bases) > 0 && time.Since(k.renewed) >= surveyIntervalMax && k.clock.Now().Sub(c.Bases[0].Taken) >= surveyIntervalMax {
		k.renewed = time.Now()
		_ = k.archive.Renew(ctx) // a bucket may forbid it, and then expires nothing either
	}
	k.nextSurvey = time.Now().Add(max(min(retention(k.config)/4, surveyIntervalMax), retryInterval))
	return logBytes, nil
}

// findBreaks returns the newest breaks that are known. The log after the newest base reaches end.
func (k *upkeep) findBreaks(ctx context.Context, c *archive.Contents, end uint64) ([]archive.Span, error) {
	if k.breaks == nil {
		k.breaks = map[uint64]archive.Span{}
	}
	maps.DeleteFunc(k.breaks, func(base uint64, _ archive.Span) bool { return base < c.Bases[0].Index })
	bases := slices.CompactFunc(slices.Clone(c.Bases), func(a, b archive.Base) bool { return a.Index == b.Index })
	if older := bases[:len(bases)-1]; len(older) > 0 { // from the newest backwards
		i := slices.IndexFunc(older, func(b archive.Base) bool { return b.Index >= k.checked }) - 1
		if i < 0 {
			i = len(older) - 1
		}
		k.checked = older[i].Index
		if r, _ := k.snapshot(); bases[i+1].Index <= r.Archived { // a base may be a moment ahead of the segments
			b, broken, err := k.archive.BreakBetween(ctx, older[i], bases[i+1], c.Gaps)
			if err != nil {
				return nil, err
			}
			if delete(k.breaks, k.checked); broken {
				k.breaks[k.checked] = b.Span
			}
		}
	}
	all := slices.AppendSeq(slices.Clone(c.Gaps), maps.Values(k.breaks))
	if b, broken := c.BreakAfter(end); broken {
		all = append(all, b.Span)
	}
	all = slices.DeleteFunc(all, func(s archive.Span) bool { return s.Last <= c.Bases[0].Index })
	slices.SortFunc(all, func(a, b archive.Span) int { return cmp.Or(cmp.Compare(a.Last, b.Last), cmp.Compare(a.First, b.First)) })
	all = slices.CompactFunc(all, func(a, b archive.Span) bool { return a.Last == b.Last })
	return all[max(0, len(all)-gapsReported):], nil
}
