package commit

import (
	"context"
	"errors"

	"graticule/graphstore"
	"graticule/internal/room"
	"graticule/replication"
)

// ErrUndescribed means that changes are captured and the commit does not say who made them, because its server has not
// applied the entry that turned capture on. Nothing was done, and the same commit may be sent again with a description.
var ErrUndescribed = errors.New("changes are captured, and the commit has no description")

// FollowCapture makes the door bring the capture setting of the log up to wanted before it admits a commit. It must
// precede the first one.
func (d *Door) FollowCapture(wanted func() graphstore.CaptureSetting) { d.wantedCapture = wanted }

func (d *Door) followCapture(ctx context.Context) error {
	if d.wantedCapture == nil {
		return nil
	}
	_, err := d.SetCapture(ctx, d.wantedCapture())
	return err
}

// SetCapture appends a capture setting to the log, unless that has it or a newer one. It returns an index at which the
// setting is in force, and so is for every commit that is admitted afterwards.
func (d *Door) SetCapture(ctx context.Context, setting graphstore.CaptureSetting) (uint64, error) {
	if d.store.Capture().Version >= setting.Version {
		return d.store.Changed(), nil
	}
	d.mu.Lock()
	if err := d.enterTermLocked(); err != nil {
		d.mu.Unlock()
		return 0, err
	}
	env := d.Envelope(replication.KindCapture, d.term, setting.Append(nil))
	pending := d.group.Propose(env.Append(nil))
	if setting.Mode != graphstore.CaptureOff {
		d.proposedCapture = max(d.proposedCapture, setting.Version)
	}
	d.mu.Unlock()
	result, index, err := pending.Wait(ctx)
	switch {
	case errors.Is(err, room.ErrFull):
		return 0, d.refusal(err)
	case err != nil, result.Err != nil: // repeating the entry is harmless
		return 0, ErrNotLeader
	}
	return index, nil
}

// capturesLocked reports whether a commit that is proposed now may be captured.
func (d *Door) capturesLocked() bool {
	applied := d.store.Capture()
	return applied.On() || d.proposedCapture > applied.Version
}
