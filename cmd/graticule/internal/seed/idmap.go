package seed

import (
	"encoding/binary"
	"errors"
	"hash/maphash"
	"os"

	"graticule/graph"
)

const (
	residentIDs = 1_500_000 // are kept in memory, in about 50 MB
	slotSize    = 24        // a fingerprint, then the node's id plus one; zeros mark a free slot
	bucketSize  = 64 * slotSize
)

// A fingerprint stands for a key. Among a billion keys, two share one with a probability below 1e-20.
type fingerprint [2]uint64

// IDMap finds nodes by the ids that they have in the source. Those beyond residentIDs go into a hash table in a file,
// so that its memory does not grow with the graph.
type IDMap struct {
	seeds    [2]maphash.Seed
	resident map[fingerprint]graph.NodeID
	limit    int

	name    string
	file    *os.File
	buckets uint64 // a power of two
	bucket  [bucketSize]byte
	recent  [4096]idSlot // found in the file: the relationships of a node mostly come together
}

type idSlot struct {
	key   fingerprint
	value uint64
}

func newIDMap(file string, limit int) *IDMap {
	return &IDMap{
		seeds:    [2]maphash.Seed{maphash.MakeSeed(), maphash.MakeSeed()},
		resident: map[fingerprint]graph.NodeID{}, limit: limit, name: file, buckets: 1,
	}
}

func (m *IDMap) fingerprint(key string) fingerprint {
	return fingerprint{maphash.String(m.seeds[0], key), maphash.String(m.seeds[1], key)}
}

// Get finds a key.
func (m *IDMap) Get(key string) (id graph.NodeID, ok bool, err error) {
	f := m.fingerprint(key)
	if id, ok = m.resident[f]; ok || m.file == nil {
		return id, ok, nil
	}
	r := &m.recent[f[1]%uint64(len(m.recent))]
	if r.key != f || r.value == 0 {
		r.key = f
		_, r.value, err = m.find(f)
	}
	return graph.NodeID(r.value - 1), r.value != 0, err
}

// Add adds a key that is not there yet.
func (m *IDMap) Add(key string, id graph.NodeID) (err error) {
	f := m.fingerprint(key)
	if len(m.resident) < m.limit {
		m.resident[f] = id
		return nil
	}
	if m.file == nil {
		if m.file, err = os.Create(m.name); err != nil {
			return err
		}
		err = m.file.Truncate(bucketSize)
	}
	for ; err == nil; err = m.double() {
		at, _, err := m.find(f)
		if err != nil {
			return err
		}
		if at >= 0 {
			for i, word := range []uint64{f[0], f[1], uint64(id) + 1} {
				binary.LittleEndian.PutUint64(m.bucket[8*i:], word)
			}
			_, err = m.file.WriteAt(m.bucket[:slotSize], at)
			return err
		}
	}
	return err
}

// find gives the offset and value of f's slot, or of the free slot for it; -1 if its bucket is full.
func (m *IDMap) find(f fingerprint) (at int64, value uint64, err error) {
	start := int64(f[0]%m.buckets) * bucketSize
	if _, err := m.file.ReadAt(m.bucket[:], start); err != nil {
		return 0, 0, err
	}
	for i := 0; i < bucketSize; i += slotSize {
		if other, value := m.slot(i); value == 0 || other == f {
			return start + int64(i), value, nil
		}
	}
	return -1, 0, nil
}

func (m *IDMap) slot(at int) (f fingerprint, value uint64) {
	b, order := m.bucket[at:], binary.LittleEndian
	return fingerprint{order.Uint64(b), order.Uint64(b[8:])}, order.Uint64(b[16:])
}

// double splits each bucket by the next bit of its fingerprints.
func (m *IDMap) double() error {
	for b := range m.buckets {
		if _, err := m.file.ReadAt(m.bucket[:], int64(b)*bucketSize); err != nil {
			return err
		}
		for _, bit := range []uint64{0, m.buckets} {
			half := make([]byte, 0, bucketSize)
			for i := 0; i < bucketSize; i += slotSize {
				if f, value := m.slot(i); value != 0 && f[0]&m.buckets == bit {
					half = append(half, m.bucket[i:i+slotSize]...)
				}
			}
			if _, err := m.file.WriteAt(half[:bucketSize], int64(b+bit)*bucketSize); err != nil {
				return err
			}
		}
	}
	m.buckets *= 2
	return nil
}

func (m *IDMap) close() error {
	if m.resident = nil; m.file == nil {
		return nil
	}
	return errors.Join(m.file.Close(), os.Remove(m.name))
}
