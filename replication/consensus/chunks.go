package consensus

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"maps"
	"sync"
	"unsafe"
	"weak"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"

	"graticule/internal/headroom"
	"graticule/replication"
)

// Pebble holds several copies of a value whenever it writes, compacts or reads it. So the payload of a large command is
// stored in chunks, followed by a descriptor in the entry's place (docs/format/raftlog.md). Syncing the descriptor makes
// the chunks durable; without it they are no entry.
const (
	chunkedMin = 1 << 20
	chunkSize  = 256 << 10

	// logChunked is the type of a descriptor, whose data is the payload's length and checksum.
	logChunked     = raft.LogType(0x80)
	descriptorSize = 8
)

// chunkPrefix sorts between an entry and the next, so that chunks are deleted with it. The term keeps them apart from
// those of an interrupted write at the same index.
func (g *groupLog) chunkPrefix(index, term uint64) []byte {
	return binary.BigEndian.AppendUint64(g.key(index), term)
}

func (g *groupLog) isChunk(key []byte) bool { return len(key) > len(g.prefix)+1+8 }

// records returns what is stored in the place of each entry: itself or a descriptor.
func (g *groupLog) records(es []*raft.Log) []*raft.Log {
	records := es
	for i, e := range es {
		if e.Type != raft.LogCommand || len(e.Data) < chunkedMin || g.level == nil || g.level() < replication.Level2 {
			continue
		}
		if &records[0] == &es[0] {
			records = append([]*raft.Log(nil), es...)
		}
		d := *e
		d.Type, d.Data = logChunked, binary.BigEndian.AppendUint32(nil, uint32(len(e.Data)))
		d.Data = binary.BigEndian.AppendUint32(d.Data, crc32.ChecksumIEEE(e.Data))
		records[i] = &d
		g.payloads.put(&d, e.Data)
	}
	return records
}

// writeChunks writes the payloads of the entries whose records are descriptors. It fails as write does.
func (g *groupLog) writeChunks(es, records []*raft.Log) error {
	set := func(key, value []byte) error {
		defer g.watch()()
		return g.l.db.Set(key, value, pebble.NoSync)
	}
	for i, e := range es {
		if records[i].Type != logChunked {
			continue
		}
		var err error
		if !g.l.chunked.Load() { // in every flush, this key would overlap the whole log and have it rewritten
			err = set(append(groupPrefix(""), "sformat"...), binary.BigEndian.AppendUint64(nil, logVersion))
			g.l.chunked.Store(err == nil)
		}
		for at := 0; at < len(e.Data) && err == nil; at += chunkSize {
			key := binary.BigEndian.AppendUint32(g.chunkPrefix(e.Index, e.Term), uint32(at))
			err = set(key, e.Data[at:min(at+chunkSize, len(e.Data))])
		}
		if err != nil {
			g.l.cfg.OnFatal(fmt.Errorf("write log: %w", err))
			return err
		}
	}
	return nil
}

// readChunks returns the payload of a descriptor.
func (g *groupLog) readChunks(d *raft.Log) (_ []byte, err error) {
	if len(d.Data) != descriptorSize || binary.BigEndian.Uint32(d.Data) > frameMax {
		return nil, errDamagedLog
	}
	if payload := g.payloads.get(d); payload != nil {
		return payload, nil
	}
	g.awaitDisk(d.Index)
	size := int(binary.BigEndian.Uint32(d.Data))
	payload := headroom.Allocate(size)[:0]
	it, err := g.l.db.NewIter(&pebble.IterOptions{LowerBound: g.key(d.Index), UpperBound: g.key(d.Index + 1)})
	if err != nil {
		return nil, fmt.Errorf("read log entry: %w", err)
	}
	defer func() { err = cmp.Or(it.Close(), err) }()
	if !it.First() || !bytes.Equal(it.Value(), encodeLog(d)) { // removed since the descriptor was read
		return nil, raft.ErrLogNotFound
	}
	prefix := g.chunkPrefix(d.Index, d.Term)
	for ok := it.SeekGE(prefix); ok && len(payload) < size && bytes.HasPrefix(it.Key(), prefix); ok = it.Next() {
		payload = append(payload, it.Value()...)
	}
	if len(payload) != size || crc32.ChecksumIEEE(payload) != binary.BigEndian.Uint32(d.Data[4:]) {
		return nil, errDamagedLog
	}
	g.payloads.put(d, payload)
	return payload, nil
}

// sharedPayloads lets senders and the state machine use one copy of a large payload, without keeping it in memory.
type sharedPayloads struct {
	mu   sync.Mutex
	live map[payloadKey]weak.Pointer[byte]
}

type payloadKey struct {
	index, term uint64
	descriptor  [descriptorSize]byte
}

func keyOfPayload(d *raft.Log) payloadKey {
	return payloadKey{d.Index, d.Term, [descriptorSize]byte(d.Data)}
}

func (s *sharedPayloads) put(d *raft.Log, payload []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.live == nil {
		s.live = map[payloadKey]weak.Pointer[byte]{}
	}
	maps.DeleteFunc(s.live, func(_ payloadKey, p weak.Pointer[byte]) bool { return p.Value() == nil })
	s.live[keyOfPayload(d)] = weak.Make(unsafe.SliceData(payload))
}

func (s *sharedPayloads) get(d *raft.Log) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if first := s.live[keyOfPayload(d)].Value(); first != nil {
		return unsafe.Slice(first, binary.BigEndian.Uint32(d.Data))
	}
	return nil
}
