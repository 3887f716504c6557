package graphstore

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
)

var (
	// ErrCaptureOff means that changes are not captured.
	ErrCaptureOff = errors.New("changes are not captured")
	// ErrBeforeCapture means that a position lies before capture was last turned on.
	ErrBeforeCapture = errors.New("the position lies before capture was turned on")
	// ErrChangesExpired means that this replica no longer holds all changes behind a position.
	ErrChangesExpired = errors.New("the changes behind the position are no longer retained")
	// ErrUnknownCommit means that no captured commit has the index of a position.
	ErrUnknownCommit = errors.New("no captured commit has that index")
	// ErrOtherCommit means that the commit at the index of a position has another time.
	ErrOtherCommit = errors.New("the commit at that index has another time")
	// ErrUnknownSeq means that a commit has no change with the sequence number of a position.
	ErrUnknownSeq = errors.New("the commit has no change with that sequence number")
)

// ChangeCommit is what the changes of one commit share.
type ChangeCommit struct {
	Index       uint64
	Time        int64 // Unix nanoseconds; it never falls
	Mode        CaptureMode
	Description []byte // see Commit.Describe; empty without one

	offset uint64 // retained.written before it
}

func (c *ChangeCommit) end() ChangePosition {
	return ChangePosition{Index: c.Index, Seq: EndOfCommit, Time: c.Time}
}

// eventBlock holds consecutive events of one commit.
type eventBlock struct {
	commit *ChangeCommit // nil unless it is the first block
	index  uint64
	first  uint32
	count  uint32
	events []byte
}

// eventIterator reads the change log. Its results are copies.
type eventIterator struct{ *pebble.Iterator }

// withEvents calls read with an iterator. The caller keeps Pebble open.
func (s *Store) withEvents(read func(eventIterator) error) error {
	it, err := s.db.NewIter(&pebble.IterOptions{LowerBound: eventKeys.Start, UpperBound: eventKeys.End})
	if err != nil {
		return err
	}
	return errors.Join(read(eventIterator{it}), it.Close())
}

// block reads the block at whose first part the iterator stands, and moves to the next one. It is nil at the end.
func (it eventIterator) block() (*eventBlock, error) {
	if !it.Valid() {
		return nil, it.Error()
	}
	if len(it.Key()) != eventKeySize {
		return nil, fmt.Errorf("%w: key %x", ErrDamaged, it.Key())
	}
	name := [eventKeySize - 4]byte(it.Key())
	var r reader
	for more := true; more; more = it.Next() && bytes.HasPrefix(it.Key(), name[:]) {
		part, err := it.ValueAndErr()
		if err != nil {
			return nil, err
		}
		r.b = append(r.b, part...)
	}
	b := &eventBlock{index: binary.BigEndian.Uint64(name[1:]), first: binary.BigEndian.Uint32(name[9:])}
	b.count = uint32(r.byte())<<8 | uint32(r.byte())
	if b.first == 0 {
		b.commit = &ChangeCommit{
			Index: b.index, Mode: CaptureMode(r.byte()), Time: r.varint(), offset: r.uvarint(), Description: r.bytes(),
		}
		if b.commit.Mode > CaptureFull {
			r.unknown("capture mode", byte(b.commit.Mode))
		}
	}
	if b.events = r.b; r.err != nil || it.Error() != nil {
		return nil, errors.Join(r.err, it.Error())
	}
	return b, nil
}

// commitFrom returns the first commit at or behind an index, or nil.
func (it eventIterator) commitFrom(index uint64) (*ChangeCommit, error) {
	it.SeekGE(eventKey(index, 0))
	b, err := it.block()
	switch {
	case b == nil:
		return nil, err
	case b.commit == nil: // expiry has removed its beginning, or is about to remove the rest
		return it.commitFrom(b.index + 1)
	}
	return b.commit, nil
}

// blockBefore returns the last block that begins before a position, or nil.
func (it eventIterator) blockBefore(index uint64, seq uint32) (*eventBlock, error) {
	if it.SeekLT(eventKey(index, seq)) && len(it.Key()) == eventKeySize {
		it.SeekGE(bytes.Clone(it.Key()[:eventKeySize-4]))
	}
	return it.block()
}

// EarliestChange returns the position behind which this replica holds all changes.
func (tx *Tx) EarliestChange() (ChangePosition, error) {
	capture := tx.base.capture
	if !capture.On() {
		return ChangePosition{}, ErrCaptureOff
	}
	if floor := tx.store.changes.retained.Load().floor; capture.Since.Index < floor.Index {
		floor.Seq = EndOfCommit
		return floor, nil
	}
	return capture.Since, nil
}

// changeReadAhead is how many bytes of events a reader holds at a time, unless one event is larger.
const changeReadAhead = 128 << 10

// ReadChanges calls visit with each change behind a position, up to the transaction's snapshot, and returns an error of
// visit as it is. The position must not lie behind the snapshot. Nothing is locked while visit runs, so a slow reader
// may get ErrChangesExpired between two changes.
func (tx *Tx) ReadChanges(ctx context.Context, after ChangePosition, visit func(*ChangeCommit, uint32, *Change) error) error {
	capture := tx.base.capture
	switch {
	case !capture.On():
		return ErrCaptureOff
	case after == capture.Last:
		return nil
	case after.Index < capture.Since.Index:
		return ErrBeforeCapture
	case after.Index > capture.Last.Index:
		return ErrUnknownCommit
	}
	r := changeReader{store: tx.store, capture: capture, at: after}
	for read := r.begin; ; read = r.advance {
		if err := errors.Join(context.Cause(ctx), r.fetch(read)); err != nil {
			return err
		}
		for _, b := range r.blocks {
			if err := r.visitBlock(tx.base, b, visit); err != nil {
				return err
			}
		}
		if r.done {
			return nil
		}
	}
}

// changeReader reads the change log in pieces.
type changeReader struct {
	store   *Store
	capture Capture
	at      ChangePosition // what was visited last
	commit  *ChangeCommit  // of at
	blocks  []*eventBlock
	done    bool // nothing follows blocks
}

// fetch replaces the blocks by those that read finds.
func (r *changeReader) fetch(read func(eventIterator) error) error {
	s := r.store
	s.changes.use.RLock()
	defer s.changes.use.RUnlock()
	if !s.changes.open {
		return ErrClosed
	}
	if s.changes.saved.Load() < r.capture.Last.Index {
		if err := s.save(); err != nil {
			return err
		}
	}
	r.blocks = r.blocks[:0]
	err := s.withEvents(read)
	if r.at.Before(s.changes.retained.Load().floor) { // afterwards, since the floor rises before events are removed
		return ErrChangesExpired
	}
	if pebble.IsCorruptionError(err) {
		return errors.Join(damagedStatus(), err)
	}
	return err
}

// begin checks the position that the reader has come with, and reads from there.
func (r *changeReader) begin(it eventIterator) (err error) {
	known := r.capture.Since
	if floor := r.store.changes.retained.Load().floor; floor.Index == r.at.Index && known.Index != r.at.Index {
		known = floor
	}
	stored := known.Index != r.at.Index
	if stored {
		if r.commit, err = it.commitFrom(r.at.Index); err != nil {
			return err
		}
		if r.commit == nil || r.commit.Index != r.at.Index {
			return r.unlessJustExpired(it, ErrUnknownCommit)
		}
		known = r.commit.end()
	}
	switch {
	case known.Time != r.at.Time:
		return ErrOtherCommit
	case r.at.Seq == EndOfCommit, !stored && r.at.Seq == known.Seq:
		return r.advance(it)
	case !stored:
		return ErrUnknownSeq
	}
	b, err := it.blockBefore(r.at.Index, r.at.Seq+1)
	if err != nil {
		return err
	}
	if b == nil || r.at.Seq >= b.first+b.count {
		return ErrUnknownSeq
	}
	r.blocks = append(r.blocks, b)
	return r.readAhead(it)
}

// unlessJustExpired begins again if the floor has reached the reader's commit since it was looked at.
func (r *changeReader) unlessJustExpired(it eventIterator, err error) error {
	if r.store.changes.retained.Load().floor.Index == r.at.Index {
		return r.begin(it)
	}
	return err
}

// advance reads the blocks behind the one that was visited last.
func (r *changeReader) advance(it eventIterator) error {
	if r.at.Seq == EndOfCommit {
		it.SeekGE(eventKey(r.at.Index+1, 0))
	} else {
		it.SeekGE(eventKey(r.at.Index, r.at.Seq+1))
	}
	return r.readAhead(it)
}

func (r *changeReader) readAhead(it eventIterator) error {
	for size := 0; size < changeReadAhead; {
		b, err := it.block()
		if r.done = b == nil || b.index > r.capture.Last.Index; r.done {
			return err
		}
		r.blocks, size = append(r.blocks, b), size+len(b.events)+eventKeySize
		if b.commit != nil {
			size += len(b.commit.Description)
		}
	}
	return nil
}

func (r *changeReader) visitBlock(st *state, b *eventBlock, visit func(*ChangeCommit, uint32, *Change) error) error {
	if b.commit != nil {
		r.commit = b.commit
	}
	if r.commit == nil || r.commit.Index != b.index {
		return fmt.Errorf("%w: the changes of commit %d lack their beginning", ErrDamaged, b.index)
	}
	if b.count == 0 { // its writes cancelled each other
		r.at = r.commit.end()
	}
	events := reader{b: b.events}
	for seq := b.first; seq < b.first+b.count; seq++ {
		event, at := events.bytes(), ChangePosition{Index: b.index, Seq: seq, Time: r.commit.Time}
		if !r.at.Before(at) {
			continue
		}
		change, err := st.decodeEvent(event)
		if err != nil {
			return fmt.Errorf("decode change %d of commit %d: %w", seq, b.index, err)
		}
		if err := visit(r.commit, seq, change); err != nil {
			return err
		}
		r.at = at
	}
	return nil
}
