package archive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"graticule/internal/history"
)

const (
	// ClockTolerance is how far a commit's time may be ahead of a right clock before it counts as wrong.
	ClockTolerance = 5 * time.Second
	aheadMax       = 32
)

// ErrWrongClock means that the times of some commits do not say when they were made.
var ErrWrongClock = errors.New("a clock of the source was ahead")

// Status is the source's sign of life. Its uploader rewrites it at intervals, also while there are no commits, from
// format level 4 on. The zero value stands for an archive without one.
type Status struct {
	// Time says that the archive has every commit that was acknowledged before it, and History which those are.
	Time     time.Time       `json:"time,omitzero"`
	History  history.History `json:"history,omitzero"`
	Interval time.Duration   `json:"interval"` // until the next one
	Head     Span            `json:"head,omitzero"`
	Ahead    []Ahead         `json:"ahead,omitempty"`
	Settings Settings        `json:"settings,omitzero"`
}

// Settings are the properties of the source that a database which is restored from it takes over, or says that it lacks.
type Settings struct {
	Recipients     []string      `json:"recipients,omitempty"`
	Retention      time.Duration `json:"retention,omitzero"`
	AllowedRegions []string      `json:"allowedRegions,omitempty"`
	Capture        string        `json:"txLogEnrichment,omitzero"`
	CaptureTime    time.Duration `json:"cdcRetentionTime,omitzero"`
	CaptureBytes   int64         `json:"cdcRetentionSize,omitzero"`
	Triggers       int           `json:"triggers,omitzero"` // only their number: this file is not encrypted
}

// Ahead records that the commits up to an index existed at a time, although the last of them bears a later one.
type Ahead struct {
	Index uint64    `json:"index"`
	Seen  time.Time `json:"seen"`
	Stamp time.Time `json:"stamp"`
}

// NoteClock returns the status with an Ahead for the end of the log, if its time is in the future and none says so yet.
func (s Status) NoteClock(tail Header, now time.Time) Status {
	stamp, n := time.Unix(0, tail.Time).UTC(), len(s.Ahead)
	if stamp.Sub(now) <= ClockTolerance || n > 0 && stamp.Sub(s.Ahead[n-1].Stamp) <= ClockTolerance {
		return s
	}
	a := Ahead{tail.Last.Index, now.UTC(), stamp}
	if s.Ahead = slices.Clone(s.Ahead); n == aheadMax { // the earlier time refuses more, never less
		s.Ahead, a.Seen = s.Ahead[:n-1], s.Ahead[n-1].Seen
	}
	s.Ahead = append(s.Ahead, a)
	return s
}

// CheckStop returns an error if a restore to a time must not stop before a commit, because that commit is known to bear
// a later time than it was made at. So do those after it, and any of them may belong to the restore.
func (s Status) CheckStop(until Until, txn uint64, stamp, now time.Time) error {
	wrong := func(a Ahead) bool { return txn <= a.Index && stamp.Sub(a.Seen) > ClockTolerance }
	if until.Time.Equal(stamp) || !wrong(Ahead{Index: txn, Seen: now}) && !slices.ContainsFunc(s.Ahead, wrong) {
		return nil
	}
	return fmt.Errorf("it cannot be restored until %s: %w when transaction %d was stamped %s, so the times from there on "+
		"do not say when commits were made; give a transaction id, which `graticule backup inspect --around %[3]d` lists",
		until, ErrWrongClock, txn, FormatTime(stamp))
}

// disputes returns why a restore to a time may be short if it stops before a commit of the segment, or "". The storage's
// clock is the only witness against a single server that is still wrong. It may be wrong itself, so this is no refusal.
func (s Segment) disputes(until Until, txn uint64, stamp time.Time) string {
	if s.stored.Unix() <= 0 || until.Time.Equal(stamp) || stamp.Sub(s.stored) <= ClockTolerance {
		return ""
	}
	return fmt.Sprintf("transaction %d is stamped %s but was stored at %s, so %v or that of the storage is behind; "+
		"give a transaction id, which `graticule backup inspect --around %[1]d` lists",
		txn, FormatTime(stamp), FormatTime(s.stored), ErrWrongClock)
}

// Overdue reports whether a source that was last heard of so long ago has missed more than one sign of life.
func (s Status) Overdue(silence time.Duration) bool {
	return s.Interval > 0 && silence > 2*s.Interval+ClockTolerance
}

// Status returns Contents.Status.
func (a *Archive) Status(ctx context.Context) (Status, error) {
	s, _, err := a.datedStatus(ctx)
	return s, err
}

func (a *Archive) datedStatus(ctx context.Context) (s Status, stored time.Time, _ error) {
	text, stored, err := readDated(ctx, a.tree, a.path(statusFile))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return s, stored, nil
	case err == nil && (json.Unmarshal(text, &s) != nil || s.Head.First > s.Head.Last):
		return Status{}, stored, fmt.Errorf("%s: %w; it holds no commits, and may be deleted", a.locate(statusFile), ErrDamaged)
	}
	return s, stored, err
}

// PutStatus stores a status. It takes the place of PutHead.
func (a *Archive) PutStatus(ctx context.Context, s Status) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return a.tree.Write(ctx, a.path(statusFile), text)
}
