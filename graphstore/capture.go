package graphstore

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"graticule/replication"
)

// CaptureMode says what change data capture records of an update.
type CaptureMode byte

// The values are part of the log format.
const (
	CaptureOff  CaptureMode = iota
	CaptureDiff             // the properties that changed
	CaptureFull             // all properties, before and after
)

var captureModeNames = []string{CaptureOff: "OFF", CaptureDiff: "DIFF", CaptureFull: "FULL"}

func (m CaptureMode) String() string { return captureModeNames[m] }

// ParseCaptureMode is the reverse of String, in any case. It returns CaptureOff for an unknown name.
func ParseCaptureMode(name string) (_ CaptureMode, known bool) {
	i := slices.Index(captureModeNames, strings.ToUpper(name))
	return CaptureMode(max(i, 0)), i >= 0
}

// CaptureSetting is the payload of a replication.KindCapture entry. One whose version is not above the last has no
// effect, so a leader with an outdated catalog cannot undo a newer setting.
type CaptureSetting struct {
	Mode    CaptureMode
	Version uint64
}

// Append encodes the setting after dst.
func (c CaptureSetting) Append(dst []byte) []byte {
	return binary.AppendUvarint(append(dst, byte(c.Mode)), c.Version)
}

// DecodeCaptureSetting decodes what Append encoded.
func DecodeCaptureSetting(b []byte) (CaptureSetting, error) {
	r := reader{b: b}
	c := r.captureSetting()
	return c, r.err
}

func (r *reader) captureSetting() CaptureSetting {
	c := CaptureSetting{Mode: CaptureMode(r.byte()), Version: r.uvarint()}
	if c.Mode > CaptureFull {
		r.unknown("capture mode", byte(c.Mode))
	}
	return c
}

// Capture is the state of change data capture at one log position. It follows from the log alone, and so is the same
// on every replica.
type Capture struct {
	CaptureSetting
	Since ChangePosition // the entry that last turned it on
	Last  ChangePosition // the end of the last captured commit, or Since
}

// On reports whether commits are captured.
func (c Capture) On() bool { return c.Mode != CaptureOff }

// Capture returns the state of change data capture at the applied position.
func (s *Store) Capture() Capture { return s.state.Load().capture }

// Capture returns the state of change data capture in the transaction's snapshot.
func (tx *Tx) Capture() Capture { return tx.base.capture }

// setCapture applies a KindCapture entry at the state's position.
func (s *state) setCapture(to CaptureSetting) {
	if to.Version <= s.capture.Version {
		return
	}
	if !s.capture.On() {
		s.capture.Since = s.endOfEntry()
		s.capture.Last = s.capture.Since
	}
	s.capture.CaptureSetting, s.changed = to, s.position.Index
	s.format, s.touched.capture = max(s.format, captureStoreVersion), true
}

func (s *state) endOfEntry() ChangePosition {
	return ChangePosition{Index: s.position.Index, Seq: EndOfCommit, Time: s.time}
}

func (c Capture) append(dst []byte) []byte {
	return c.Last.append(c.Since.append(c.Append(dst)))
}

func (r *reader) capture() Capture {
	return Capture{CaptureSetting: r.captureSetting(), Since: r.changePosition(), Last: r.changePosition()}
}

// Describe attaches the bytes that readers of the commit's changes get as ChangeCommit.Description. It needs
// replication.Level3, and may be called once.
func (c *Commit) Describe(description []byte) error {
	if len(c.Changeset)+len(description) > replication.EntryMax {
		return ErrTooLarge
	}
	c.Changeset = appendBytes(append(c.Changeset, byte(opDescribe)), description)
	if c.Changeset[0] == packedVersion {
		c.Changeset[0] = packedDescribedVersion
	} else {
		c.Changeset[0] = describedVersion
	}
	return nil
}

// Described reports whether Describe was called, on any server.
func (c *Commit) Described() bool {
	return len(c.Changeset) > 0 && c.Changeset[0] >= describedVersion && c.Changeset[0] != packedVersion
}

// A capturedCommit is a commit whose events are not saved yet. It holds the rows before and after, which share all
// unchanged pages, so that events are encoded while they are written and a large commit needs no memory for them.
type capturedCommit struct {
	delta
	at          ChangePosition
	mode        CaptureMode
	schema      *schema
	description []byte
	rowBytes    int // of all rows that it replaced or stored
}

const (
	// capturedMax is how many bytes the unsaved commits may keep alive before Apply waits for the disk.
	capturedMax = 8 << 20
	// capturedOverhead is roughly what a commit's own version of the tables takes.
	capturedOverhead = 2 << 10
)

// replayCaptured is replaySafely for a commit at the state's position, whose changes it captures if that is on.
func (s *state) replayCaptured(changeset []byte) error {
	if !s.capture.On() {
		return s.replaySafely(changeset)
	}
	t := s.touched
	c := &capturedCommit{delta: delta{before: s.forkRows()}, at: s.endOfEntry(), mode: s.capture.Mode, schema: s.schema}
	t.capturing = c
	err := s.replaySafely(changeset)
	if t.capturing = nil; err != nil || len(c.nodes)+len(c.rels) == 0 {
		return err
	}
	c.after, s.capture.Last = s.forkRows(), c.at
	t.captured, t.capturedBytes = append(t.captured, c), t.capturedBytes+c.rowBytes+len(c.description)+capturedOverhead
	return nil
}

func (s *state) forkRows() entityRows { return entityRows{s.nodes.fork(), s.rels.fork()} }

// applyCapture applies the payload of a KindCapture entry.
func (s *state) applyCapture(payload []byte) error {
	setting, err := DecodeCaptureSetting(payload)
	if err != nil {
		return fmt.Errorf("decode the capture mode: %w", err)
	}
	s.setCapture(setting)
	return nil
}
