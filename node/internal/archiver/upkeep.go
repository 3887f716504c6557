package archiver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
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

	// Hashing takes at most one part in hashShare of the time. Under load it is done every hashIntervals segments at most.
	hashShare     = 200
	hashIntervals = 60
)

func retention(config catalog.Archive) time.Duration {
	return cmp.Or(config.Retention, catalog.DefaultRetention)
}

// baseDue reports whether the log after a base calls for a new one. An idle database needs none.
func baseDue(newest archive.Base, logBytes int64, retention time.Duration, now time.Time) bool {
	return logBytes >= max(newest.Size, baseLogMin) || logBytes > 0 && now.Sub(newest.Taken) >= min(retention/2, baseAgeMax)
}

// upkeep is the part of an uploader that may take long. Its fields are owned by run.
type upkeep struct {
	*uploader
	pending    *checkpoint  // whose upload has failed so far
	newest     archive.Base // as of the last survey
	needsBase  bool
	needsHash  bool // a drill would find none
	nextSurvey time.Time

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
			local.Sleep(ctx, 2*k.interval)
			continue
		}
		// Only a commit leads to an upload: the hash of the last state follows at once, or not at all.
		var quiet <-chan time.Time
		if shipped {
			quiet = time.After(k.interval / 4)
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
	next, logBytes := k.next, k.logBytes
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
		if k.needsBase || shipped && baseDue(k.newest, logBytes, retention(k.config), time.Now()) {
			if k.pending, err = k.source.Checkpoint(ctx, false); err != nil {
				return fmt.Errorf("take a base: %w", err)
			}
		}
	}
	if k.pending != nil {
		return k.uploadBase(ctx)
	}
	if k.needsHash || shipped && time.Since(k.lastHash) >= hashIntervals*k.interval {
		k.recordHash(ctx)
	}
	return nil
}

func (k *upkeep) uploadBase(ctx context.Context) error {
	if err := k.location.verify(ctx, k.archive); err != nil {
		return err
	}
	base := archive.Base{Index: k.pending.at.Index, Time: k.pending.time, Taken: time.Now(), Keys: archive.KeysOf(k.config.Recipients)}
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

// survey lists the archive, applies retention, and returns the size of the log after the newest base. If no base leads
// to the end, for whatever reason, it asks for one.
func (k *upkeep) survey(ctx context.Context) (logBytes int64, _ error) {
	all, err := k.archive.List(ctx, 0)
	if err == nil {
		all.Hashes, err = k.archive.Hashes(ctx)
	}
	if err == nil {
		err = k.location.verify(ctx, k.archive)
	}
	if err != nil {
		return 0, err
	}
	expired, c := all.Split(time.Now().Add(-retention(k.config)))
	found := Report{}
	windows := c.Windows()
	if len(windows) > 0 {
		k.newest = c.Bases[len(c.Bases)-1]
		for _, b := range c.Bases { // of two at one index, the later
			if b.Index == k.newest.Index && b.Keys == archive.KeysOf(k.config.Recipients) {
				k.newest = b
			}
		}
		found.First, found.From = windows[0].Base.Index, windows[0].Base.Time
		found.Restorable = windows[len(windows)-1].Last >= c.End()
		k.needsHash = len(c.Hashes) == 0 || c.Hashes[len(c.Hashes)-1].Index < windows[len(windows)-1].Base.Index
		chain, _ := c.Chain(k.newest.Index)
		for _, s := range chain {
			logBytes += s.Size
		}
	}
	for _, w := range windows[max(0, len(windows)-gapsReported):] {
		if b, broken := c.BreakAfter(w.Last); broken {
			found.Gaps = append(found.Gaps, b.Span)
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
		if err := k.archive.Delete(ctx, expired); err != nil {
			found.Warning = "retention cannot delete: " + err.Error()
		}
		k.update(func() { k.report.Warning = found.Warning })
	}
	k.nextSurvey = time.Now().Add(max(min(retention(k.config)/4, surveyIntervalMax), k.interval))
	return logBytes, nil
}
