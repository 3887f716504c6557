package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"time"

	"graticule/graphstore"
	"graticule/replication"
	"graticule/replication/backup"
)

const (
	// One call of Apply takes at most this much: it publishes one state, which holds all its changes in memory.
	applyEntries = 256
	applyBytes   = 1 << 20
	// clockSlack is how far a client's clock may be ahead before its "now" counts as the future.
	clockSlack = 2 * time.Second
)

// Restore says what to restore, and where.
type Restore struct {
	Until Until
	Keys  backup.Identities
	Now   time.Time // zero means the time of this machine
	// Store opens the store that the log is replayed on. Its Dir must not exist, and holds the closed store afterwards.
	Store graphstore.Config
	// Level is the highest format level that the result may need; zero means that of this build.
	Level replication.FormatLevel
	// Progress, if set, is called often, from the calling goroutine.
	Progress func(Progress)
}

// Progress tells how far a restore is. Bytes count the files of the archive; a restore to a time may need fewer.
type Progress struct {
	Replaying  bool   `json:"replaying"` // the base is read
	Bytes      int64  `json:"bytes"`
	TotalBytes int64  `json:"totalBytes"`
	Txn        uint64 `json:"txn"`
}

func (p Progress) String() string {
	percent := min(100, p.Bytes*100/max(p.TotalBytes, 1))
	if p.Replaying {
		return fmt.Sprintf("replaying the log, at transaction %d (%d%%)", p.Txn, percent)
	}
	return fmt.Sprintf("reading the base, %d of %d bytes (%d%%)", p.Bytes, p.TotalBytes, percent)
}

// Result tells where a restore has stopped.
type Result struct {
	Owner Owner     `json:"owner"`
	Base  uint64    `json:"base"`
	Txn   uint64    `json:"txn"`  // the last that was applied
	Time  time.Time `json:"time"` // no commit that was applied is later
	// AtEnd is set if the archive has nothing more. Its source may have had later commits that it did not upload.
	AtEnd   bool     `json:"atEnd"`
	Skipped []string `json:"skipped,omitempty"` // why newer bases were not used

	// Doubt says why commits that belong to the restore may be missing: with AtEnd the source has gone quiet or left the
	// archive, and without it the time of the next commit is disputed.
	Doubt string `json:"doubt,omitzero"`
	// Recipients are the public keys of the server that has decrypted the seed; none if that was not encrypted.
	Recipients []string `json:"recipients,omitempty"`
}

func (r Result) String() string {
	text := fmt.Sprintf("It has the transactions up to %d, the last of %s.", r.Txn, FormatTime(r.Time))
	if r.Time.Unix() <= 0 {
		text = fmt.Sprintf("It has the transactions up to %d.", r.Txn)
	}
	if r.AtEnd {
		text += " The archive ends there."
	}
	if r.Doubt != "" {
		text += " Later commits may be missing: " + r.Doubt + "."
	}
	for _, why := range r.Skipped {
		text += " An older base was used, because of " + why + "."
	}
	return text
}

// Restore unpacks the newest base that suits, and replays the log on it. If that base is damaged, it takes the one
// before. It fails rather than stop anywhere but where it was asked to.
func (a *Archive) Restore(ctx context.Context, r Restore) (Result, error) {
	if r.Now.IsZero() {
		r.Now = time.Now()
	}
	c, bases, err := a.Plan(ctx, r.Until)
	if err != nil {
		return Result{}, err
	}
	var failures []error
	for i, base := range bases {
		if i > 0 {
			if c, err = a.List(ctx, base.Index); err != nil {
				return Result{}, errors.Join(append(failures, err)...)
			}
		}
		run := &restoration{Restore: r, archive: a, contents: c, base: base}
		err := run.unpack(ctx)
		if err == nil {
			err = run.replay(ctx, nil)
		} else if errors.Is(err, backup.ErrNoBackup) || errors.Is(err, fs.ErrNotExist) {
			if failures = append(failures, err); os.RemoveAll(r.Store.Dir) == nil {
				continue
			}
		}
		if err != nil {
			return Result{}, errors.Join(append(failures, err)...)
		}
		for _, err := range failures {
			run.result.Skipped = append(run.result.Skipped, err.Error())
		}
		return run.result, nil
	}
	return Result{}, errors.Join(failures...)
}

// restoration is a restore from one base.
type restoration struct {
	Restore
	archive  *Archive
	contents *Contents
	base     Base

	chain    []Segment
	end      uint64 // of the chain
	from     Mark   // the base's last entry
	progress Progress
	result   Result
}

func (r *restoration) advance(bytes int) {
	if r.progress.Bytes += int64(bytes); r.Progress != nil {
		r.Progress(r.progress)
	}
}

// unpack plans the chain and reads the base. A break that is sure to be met fails it first.
func (r *restoration) unpack(ctx context.Context) error {
	r.chain, r.end = r.contents.Chain(r.base.Index)
	if r.Until.Txn != 0 {
		if i := slices.IndexFunc(r.chain, func(s Segment) bool { return s.Last >= r.Until.Txn-1 }); i >= 0 {
			r.chain = r.chain[:i+1]
		}
		if r.base.Index == r.Until.Txn-1 {
			r.chain = nil
		}
	}
	if b, broken := r.contents.BreakAfter(r.end); broken && r.Until.Time.IsZero() && (r.Until.Txn == 0 || r.Until.Txn > b.First) {
		return r.archive.Explain(b)
	}
	r.progress.TotalBytes = r.base.Size
	for _, s := range r.chain {
		r.progress.TotalBytes += s.Size
	}
	r.result = Result{Owner: r.archive.Owner, Base: r.base.Index, Txn: r.base.Index, Time: r.base.Time}
	if r.base.Keys != 0 {
		r.result.Recipients = r.Keys.Recipients()
	}
	return r.archive.ReadBase(ctx, r.base, r.Keys, r.advance, func(content io.Reader) error {
		m, err := backup.Read(content, r.Store.Dir)
		if err != nil {
			return err
		}
		at, err := graphstore.CheckpointPosition(r.Store.Dir)
		if err != nil || m.ID != r.archive.ID || at != m.Position || at.Index != r.base.Index {
			return errors.Join(fmt.Errorf("%w: it does not hold what its name says", backup.ErrNoBackup), err)
		}
		r.from = Mark{Index: at.Index, Term: at.Term}
		return nil
	})
}

// replay applies the chain. A drill passes verify, which is called whenever the store stands at the hash's index.
func (r *restoration) replay(ctx context.Context, verify *verification) (err error) {
	stopped := r.Until.Txn == r.base.Index+1
	if len(r.chain) > 0 || verify != nil {
		cfg := r.Store
		cfg.Strict = true
		store, err := graphstore.Open(cfg)
		if err != nil {
			return fmt.Errorf("open the base: %w", err)
		}
		stopped, err = r.replayOn(ctx, store, verify)
		if err = errors.Join(err, store.Close()); err != nil {
			return err
		}
	}
	r.result.AtEnd = r.result.Txn == r.contents.End()
	b, broken := r.contents.BreakAfter(r.end)
	switch {
	case stopped:
	case r.result.Txn == 0 && !broken: // only the empty state has arrived
		return fmt.Errorf("archive %s: %w", r.archive, ErrNoBase)
	case broken:
		return r.archive.Explain(b)
	case r.Until.Time.Sub(r.Now) > clockSlack:
		return fmt.Errorf("archive %s: it cannot be restored until %s, which is in the future; its last commit is of %s",
			r.archive, r.Until, FormatTime(r.result.Time))
	case r.contents.Ending.Covers(r.Until) != nil:
		return fmt.Errorf("archive %s: %w", r.archive, r.contents.Ending.Covers(r.Until))
	default:
		r.result.Doubt = r.contents.doubt(r.Until, r.result.Time, r.Now)
	}
	return nil
}

// doubt returns why an archive that ends with a commit at a time may not be all that its source had, or "".
func (c *Contents) doubt(until Until, last, now time.Time) string {
	last = c.lastHeard(last, now)
	switch err := c.Ending.Err(); {
	case until.Time.IsZero() && err != nil:
		return err.Error()
	case c.Status.Overdue(cmp.Or(until.Time, now).Sub(last)):
		return "the source was last heard of at " + FormatTime(last)
	case c.Status.Interval > 0 && last.Sub(now) > ClockTolerance:
		return "it is not known when the source was last heard of: its status is dated " + FormatTime(last) + ", in the future"
	}
	return ""
}

// lastHeard dates the source's last sign of life, which is its status or its last commit. Neither is later than the time
// at which the storage received it, so a clock that was ahead does not hide a silence.
func (c *Contents) lastHeard(commit, now time.Time) time.Time {
	if n := len(c.Segments); n > 0 {
		commit = notAfter(commit, c.Segments[n-1].stored)
	} else {
		commit = notAfter(commit, c.statusStored)
	}
	if status := notAfter(c.Status.Time, c.statusStored); status.After(commit) || commit.Sub(now) > ClockTolerance {
		return status
	}
	return commit
}

func notAfter(stamp, stored time.Time) time.Time {
	if stored.Unix() > 0 && stamp.Sub(stored) > ClockTolerance {
		return stored
	}
	return stamp
}

// replayOn reports whether it has met the point to stop at.
func (r *restoration) replayOn(ctx context.Context, store *graphstore.Store, verify *verification) (stopped bool, _ error) {
	r.progress.Replaying = true
	if err := verify.at(ctx, store); err != nil {
		return false, err
	}
	for batch, err := range r.archive.Read(ctx, r.chain, r.from, r.Keys) {
		if err == nil {
			err = batch.Needs(r.Level)
		}
		if err != nil {
			return false, err
		}
		entries, err := r.cut(batch)
		if err != nil {
			return false, fmt.Errorf("archive %s: %w", r.archive, err)
		}
		for rest := entries; len(rest) > 0; {
			n := applySize(rest, verify)
			if _, err := store.Apply(rest[:n]); err != nil {
				return false, fmt.Errorf("replay segment %s: %w", r.archive.locate(batch.segmentName()), err)
			}
			if err := errors.Join(context.Cause(ctx), verify.at(ctx, store)); err != nil {
				return false, err
			}
			r.result.Txn, rest = rest[n-1].Index, rest[n:]
		}
		r.progress.Txn = r.result.Txn
		r.advance(int(batch.Size))
		if len(entries) < len(batch.Entries) || r.Until.Txn == r.result.Txn+1 {
			return true, nil
		}
	}
	return false, nil
}

// Needs returns an error unless a cluster at a level can take the batch. Zero stands for the level of this build.
func (b Batch) Needs(level replication.FormatLevel) error {
	if level == 0 {
		level = replication.SupportedLevel()
	}
	if b.Level > level {
		return fmt.Errorf("%w: the archive has entries of level %d from transaction %d on; upgrade this cluster first",
			replication.ErrFormatLevel, b.Level, b.First)
	}
	return nil
}

// cut returns the entries before the point to stop at, and notes the time of their last commit.
func (r *restoration) cut(batch Batch) ([]replication.Entry, error) {
	entries := batch.Entries
	for i, e := range entries {
		nanos, commit := commitTime(e)
		at := time.Unix(0, nanos).UTC()
		if e.Index == r.Until.Txn {
			return entries[:i], nil
		}
		if commit && !r.Until.Time.IsZero() && !at.Before(r.Until.Time) {
			r.result.Doubt = batch.disputes(r.Until, e.Index, at)
			return entries[:i], r.contents.Status.CheckStop(r.Until, e.Index, at, r.Now)
		}
		if commit && at.After(r.result.Time) {
			r.result.Time = at
		}
	}
	return entries, nil
}

func applySize(entries []replication.Entry, verify *verification) (n int) {
	for bytes := 0; n < min(len(entries), applyEntries) && bytes < applyBytes; {
		bytes += len(entries[n].Data)
		if n++; verify != nil && entries[n-1].Index == verify.Index {
			break
		}
	}
	return n
}
