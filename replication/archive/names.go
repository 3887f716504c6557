package archive

import (
	"encoding/hex"
	"fmt"
	"time"

	"graticule/internal/objectstore"
)

// The files and folders of a history.
const (
	baseDir    = "base"
	logDir     = "log"
	hashDir    = "hash"
	gapDir     = "gap"
	headFile   = "head"
	fenceFile  = "fence"
	statusFile = "status"
	endFile    = "end"
)

// Base is a full backup.
type Base struct {
	Index uint64
	Time  time.Time // no commit in it is later
	Taken time.Time
	Keys  uint32 // tells sets of recipients apart; zero when it is not encrypted
	Size  int64
}

const baseName = baseDir + "/%020d-%020d-%012d-%08x.backup"

func (b Base) name() string {
	return fmt.Sprintf(baseName, b.Index, b.Time.UnixNano(), b.Taken.Unix(), b.Keys)
}

func parseBase(f objectstore.File) (b Base, ok bool) {
	var nanos, taken int64
	_, err := fmt.Sscanf(f.Name, baseName, &b.Index, &nanos, &taken, &b.Keys)
	b.Time, b.Taken, b.Size = time.Unix(0, nanos).UTC(), time.Unix(taken, 0).UTC(), f.Size
	return b, err == nil && b.name() == f.Name
}

// Span is a range of log indexes, which users know as transaction ids. Both ends belong to it.
type Span struct {
	First uint64 `json:"first"`
	Last  uint64 `json:"last"`
}

const gapName = gapDir + "/%020d-%020d"

func parseGap(f objectstore.File) (s Span, ok bool) {
	_, err := fmt.Sscanf(f.Name, gapName, &s.First, &s.Last)
	return s, err == nil && fmt.Sprintf(gapName, s.First, s.Last) == f.Name
}

// Segment is a file of consecutive log entries.
type Segment struct {
	Span
	Size int64

	stored time.Time // by the clock of the storage; zero unless a listing has told it
}

// Names of segments sort by their last index, so one listing gives all that reach past an index. The folders bound what
// a file system has to read for that.
func segmentPrefix(last uint64) string {
	return fmt.Sprintf(logDir+"/%013d/%03d/%020d", last/10_000_000, last/10_000%1000, last)
}

func (s Span) segmentName() string {
	return fmt.Sprintf("%s-from-%020d.log", segmentPrefix(s.Last), s.First)
}

func parseSegment(f objectstore.File) (s Segment, ok bool) {
	var folder uint64
	_, err := fmt.Sscanf(f.Name, logDir+"/%d/%d/%d-from-%d.log", &folder, &folder, &s.Last, &s.First)
	s.Size, s.stored = f.Size, f.Modified
	return s, err == nil && 0 < s.First && s.First <= s.Last && s.segmentName() == f.Name
}

// Hash is the content hash that the source had at an index.
type Hash struct {
	Index uint64
	Sum   [32]byte
}

func hashPrefix(index uint64) string { return fmt.Sprintf(hashDir+"/%020d", index) }

func (h Hash) name() string { return hashPrefix(h.Index) + "-" + hex.EncodeToString(h.Sum[:]) }

func parseHash(f objectstore.File) (h Hash, ok bool) {
	var sum []byte
	_, err := fmt.Sscanf(f.Name, hashDir+"/%d-%x", &h.Index, &sum)
	copy(h.Sum[:], sum)
	return h, err == nil && h.name() == f.Name
}
