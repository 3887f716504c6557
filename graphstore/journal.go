package graphstore

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// The journal lists the ids of the records that were saved since the manifest, so that a start after a crash reads
// only those. An entry is written before its Pebble batch and names the metadata record before and after it. Ids too
// many do no harm. Entries are synced only in pauses: a missing one breaks the chain, and a start compares all records.
type journal struct {
	folder
	active  bool   // a manifest exists or is being written
	last    string // metadata of the last saved state
	segment int    // number of the newest file
	out     vfs.File
}

var errJournalGap = errors.New("the journal does not lead from the manifest to the records")

func segmentName(n int) string { return journalPrefix + strconv.Itoa(n) }

// append notes that t is about to be saved with the metadata next.
func (j *journal) append(next string, t *touched) error {
	if !j.active {
		return nil
	}
	if j.out == nil {
		out, err := j.create(segmentName(j.segment + 1))
		if err != nil {
			return err
		}
		j.out, j.segment = out, j.segment+1
	}
	_, err := j.out.Write(journalEntry(j.last, next, t))
	if err != nil { // the chain is broken until the next manifest
		j.close()
	}
	return err
}

func journalEntry(from, to string, t *touched) []byte {
	body := appendIDs(appendIDs(appendBytes(appendBytes(nil, from), to), t.nodes.sorted()), t.rels.sorted())
	return binary.BigEndian.AppendUint32(appendBytes(nil, body), crc32.ChecksumIEEE(body))
}

func appendIDs[T ~uint64](dst []byte, ascending []T) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(ascending)))
	var last T
	for _, id := range ascending {
		dst, last = binary.AppendUvarint(dst, uint64(id-last)), id
	}
	return dst
}

func readIDs[T ~uint64](r *reader, into *idList[T]) {
	var id T
	for range r.count() {
		id += T(r.uvarint())
		into.add(id)
	}
}

func (j *journal) close() {
	if j.out != nil {
		_ = j.out.Close() // lost entries are detected when they are needed
	}
	j.out, j.active = nil, false
}

// rotate begins a new segment for a manifest of the last saved state, and returns the last segment before it.
func (j *journal) rotate() int {
	j.close()
	j.active = true
	return j.segment
}

func (f folder) segments() ([]int, error) {
	names, err := f.fs.List(f.dir)
	var numbers []int
	for _, name := range names {
		suffix, ok := strings.CutPrefix(name, journalPrefix)
		if n, err := strconv.Atoi(suffix); ok && err == nil {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	return numbers, err
}

func (f folder) removeSegments(through int) error {
	numbers, err := f.segments()
	for _, n := range numbers {
		if n <= through {
			err = errors.Join(err, f.fs.Remove(f.path(segmentName(n))))
		}
	}
	return err
}

// resume returns at least the ids saved between two metadata records, and continues the journal in a new segment.
func (j *journal) resume(from, to string) (*touched, error) {
	numbers, err := j.segments()
	if err != nil {
		return nil, err
	}
	t, reached := &touched{}, map[string]bool{from: true}
	for _, n := range numbers {
		b, err := j.read(segmentName(n))
		if err != nil {
			return nil, err
		}
		readSegment(b, reached, t)
		j.segment = n
	}
	if !reached[to] {
		return nil, errJournalGap
	}
	j.active = true
	return t, nil
}

// readSegment follows the entries that start at a reached state, up to the first torn one.
func readSegment(b []byte, reached map[string]bool, t *touched) {
	for segment := (reader{b: b}); len(segment.b) > 0; {
		r := reader{b: segment.bytes()}
		if sum := segment.take(crc32.Size); sum == nil || binary.BigEndian.Uint32(sum) != crc32.ChecksumIEEE(r.b) {
			return
		}
		if from, to := r.string(), r.string(); reached[from] {
			readIDs(&r, &t.nodes)
			readIDs(&r, &t.rels)
			reached[to] = r.err == nil
		}
	}
}

func (j *journal) sync() error {
	if j.out == nil {
		return nil
	}
	return j.out.Sync()
}
