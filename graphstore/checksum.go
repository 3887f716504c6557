package graphstore

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"graticule/replication"
)

// ChecksumMark is the payload of a replication.KindMark entry at which every replica pins its state for ChecksumAt.
const ChecksumMark = "checksum"

// pinTimeout is how long a pinned state waits to be asked for. Marks that are replayed from an old log never are, so
// hashing starts only on request.
const pinTimeout = time.Minute

// ErrNoChecksum means that the replica does not hold the state at an index: it passed the index with a snapshot, was
// restarted, or was asked too late.
var ErrNoChecksum = errors.New("the replica no longer holds its state at that log index")

// pin is the state at one checksum mark.
type pin struct {
	request func()
	done    chan struct{} // closed when sum and err are set
	sum     [32]byte
	err     error
}

func isChecksumMark(e replication.Entry) bool {
	env, err := replication.DecodeEnvelope(e.Data)
	return err == nil && env.Kind == replication.KindMark && string(env.Payload) == ChecksumMark
}

// pinState keeps a snapshot of the records at the applied index. The caller holds applyMu.
func (s *Store) pinState() {
	if s.working.Err() != nil {
		return
	}
	if err := s.save(); err != nil {
		s.cfg.Logger.Warn("pin the state for a checksum", "error", err)
		return
	}
	index, snapshot, open := s.Applied().Index, s.db.NewSnapshot(), s.working
	repairs := s.damage.repairs.Load()
	requested := make(chan struct{})
	p := &pin{request: sync.OnceFunc(func() { close(requested) }), done: make(chan struct{}), err: ErrNoChecksum}
	s.pins.Store(index, p)
	s.workers.Go(func() {
		select {
		case <-requested:
			p.sum, p.err = checksum(open, snapshot)
			if s.damage.repairs.Load() != repairs { // a repair removes keys from snapshots too
				p.err = errors.Join(p.err, ErrNoChecksum)
			}
			s.suspectAfter(p.err)
		case <-time.After(pinTimeout):
		case <-open.Done():
		}
		p.err = errors.Join(p.err, snapshot.Close())
		s.pins.CompareAndDelete(index, p)
		close(p.done)
	})
}

// ChecksumAt waits until the checksum mark at index is applied and returns the SHA-256 of the records as they were
// then. It does not block Apply. Each mark answers once.
func (s *Store) ChecksumAt(ctx context.Context, index uint64) ([32]byte, error) {
	if err := s.WaitApplied(ctx, index); err != nil {
		return [32]byte{}, err
	}
	s.applyMu.Lock() // the index is published just before the state is pinned
	found, ok := s.pins.Load(index)
	s.applyMu.Unlock()
	if !ok {
		return [32]byte{}, ErrNoChecksum
	}
	p := found.(*pin)
	p.request()
	select {
	case <-p.done:
		return p.sum, p.err
	case <-ctx.Done():
		return [32]byte{}, context.Cause(ctx)
	}
}

func checksum(ctx context.Context, records pebble.Reader) ([32]byte, error) {
	// The format depends on when a replica saved, not only on the log.
	return hashRecords(ctx, records, func(prefix byte) bool { return prefix != prefixFormat })
}

func hashRecords(ctx context.Context, records pebble.Reader, counts func(prefix byte) bool) ([32]byte, error) {
	it, err := records.NewIter(&pebble.IterOptions{LowerBound: replicatedStart})
	if err != nil {
		return [32]byte{}, err
	}
	h := sha256.New()
	var head []byte
	begin := func(size int) {
		head = binary.AppendUvarint(appendBytes(head[:0], it.Key()), uint64(size))
		h.Write(head)
	}
	piece := func(b []byte) { h.Write(b) }
	for it.First(); it.Valid() && ctx.Err() == nil; it.Next() {
		if !counts(it.Key()[0]) {
			continue
		}
		if err := streamValue(it, begin, piece); err != nil {
			return [32]byte{}, errors.Join(err, it.Close())
		}
	}
	return [32]byte(h.Sum(nil)), errors.Join(it.Close(), ctx.Err())
}
