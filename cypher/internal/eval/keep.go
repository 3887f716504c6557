package eval

import (
	"errors"
	"fmt"

	"graticule/graph"
	"graticule/status"
)

// A run counts what it keeps as it grows: grow for rows and values that an
// operator holds until it gives them back (shrink), keep for what the
// transaction has written, room for large values that are made and dropped.

// Grow counts n more bytes, and fails when the transaction, or all of them
// together, may not keep so many. It also ends a run that was cancelled.
func (r *Run) Grow(n int64) error {
	if err := r.Memory.Take(n); err != nil {
		return err
	}
	r.Kept += n
	return r.Alive()
}

// GiveBack gives back all that the run holds.
func (r *Run) GiveBack() {
	r.Shrink(r.Kept)
	r.CloseFiles()
}

// Shrink gives n bytes back.
func (r *Run) Shrink(n int64) {
	r.Kept -= n
	r.Memory.Give(n)
}

// Keep counts n bytes that stay until the transaction ends.
func (r *Run) Keep(n int64) error { return r.Memory.Take(n) }

// roomAsked is the size from which on a value that is made and dropped must find room.
const roomAsked = 64 << 10

// Room tells whether a value of n bytes can be made that no operator keeps, and
// whether the run goes on.
func (r *Run) Room(n int64) error {
	if n < roomAsked {
		return nil
	}
	if err := r.Check(); err != nil {
		return err
	}
	return r.Memory.Room(n)
}

// What things take where they are kept, in bytes.
const (
	ValueBytes = 24
	frameBytes = 24   // of a slice that holds a frame
	GrownBytes = 36   // of a value in a list that grows, beside itself: what the list takes while it moves
	EntryBytes = 48   // of an entry of a map by a text, which comes on top
	NodeBytes  = 480  // of a created node: record, changeset, footprint and sets
	RelBytes   = 900  // of a created relationship
	PropBytes  = 240  // of a property that is set, beside its value
	LevelBytes = 1200 // of one step of a walk, its stack included
)

// FrameSize gives about how many bytes a copy of f takes. Values that before, the
// row kept last, shares with it are counted but once.
func FrameSize(f, before Frame) int64 {
	n := int64(ValueBytes*len(f) + frameBytes)
	for i, v := range f {
		if v.Kind() >= graph.KindString && (before == nil || before[i] != v) {
			n += Payload(v)
		}
	}
	return n
}

// ValueSize gives about how many bytes a value takes where it is kept.
func ValueSize(v graph.Value) int64 { return ValueBytes + Payload(v) }

// Payload gives about how many bytes v takes beside the Value itself.
func Payload(v graph.Value) int64 {
	left := payloadMax
	return payloadOf(v, &left)
}

// payloadMax bounds the values that payload looks at; of longer lists it takes
// the first for the others.
const payloadMax = 512

func payloadOf(v graph.Value, left *int) int64 {
	switch v.Kind() {
	case graph.KindString:
		return int64(len(v.AsString()))
	case graph.KindBytes:
		return int64(len(v.AsBytes()))
	case graph.KindList:
		return payloadOfList(v.AsList(), left)
	case graph.KindMap:
		m := v.AsMap()
		n := int64(64)
		for i := range m.Len() {
			k, e := m.At(i)
			n += 2*ValueBytes + int64(len(k)) + payloadOf(e, left)
			if *left--; *left <= 0 && i > 0 {
				return n * int64(m.Len()) / int64(i+1)
			}
		}
		return n
	case graph.KindPath:
		return int64(2*frameBytes + ValueBytes*(len(v.AsPath().Nodes)+len(v.AsPath().Rels)))
	case graph.KindNode:
		if n := v.AsNode(); n != nil {
			return 96 + int64(16*len(n.Labels)) + payloadOf(graph.MapOf(n.Properties), left)
		}
	case graph.KindRel:
		if x := v.AsRel(); x != nil {
			return 96 + payloadOf(graph.MapOf(x.Properties), left)
		}
	case graph.KindVector:
		return int64(8 * len(v.Coordinates()))
	case graph.KindTime, graph.KindDateTime, graph.KindDuration, graph.KindPoint, graph.KindUUID:
		return 48
	}
	return 0
}

func payloadOfList(l []graph.Value, left *int) int64 {
	n := int64(ValueBytes * len(l))
	more := int64(0)
	for i, e := range l {
		if e.Kind() >= graph.KindString {
			more += payloadOf(e, left)
		}
		if *left--; *left <= 0 {
			return n + more*int64(len(l))/int64(i+1)
		}
	}
	return n + more
}

// Building is a list that an expression makes. What it takes counts until it is
// done; then it is the business of who keeps it.
type Building struct {
	R       *Run
	items   []graph.Value
	pending int64 // not yet counted
	counted int64
}

// buildingStep is how much a list grows before it is counted.
const buildingStep = 16 << 10

func (b *Building) Add(v graph.Value) error {
	b.items = append(b.items, v)
	if b.pending += ValueSize(v) + GrownBytes; b.pending < buildingStep {
		return nil
	}
	n := b.pending
	b.pending = 0
	b.counted += n
	return b.R.Grow(n)
}

// List gives the list.
func (b *Building) List() graph.Value {
	b.R.Shrink(b.counted)
	if b.items == nil {
		b.items = []graph.Value{}
	}
	return graph.List(b.items)
}

// errMemory is what errors.Is finds in an error of no room.
var errMemory = errors.New("no memory is left for this")

type MemoryError struct {
	Told   *status.Error
	Shared bool // other transactions count against the limit too
}

// Error gives what the client is told.
func (e MemoryError) Error() string { return e.Told.Error() }

// Is tells that the error is one of no room.
func (MemoryError) Is(target error) bool { return target == errMemory }

// Unwrap gives what the client is told.
func (e MemoryError) Unwrap() error { return e.Told }

func OutOfMemory(more, limit, used int64, setting string) error {
	return MemoryError{Told: status.New(status.MemoryPoolOutOfMemory, "50N42", "The allocation of an extra %s would use more than the limit %s. Currently using %s. %s threshold reached", mebibytes(more), mebibytes(limit), mebibytes(used), setting)}
}

func mebibytes(n int64) string { return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20)) }

// Account counts the bytes that a transaction keeps.
type Account interface {
	Take(n int64) error
	Give(n int64)
	Room(n int64) error
	Used() int64
}
