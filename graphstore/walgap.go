package graphstore

import (
	"errors"
	"fmt"
	"io"

	"github.com/cockroachdb/pebble/v2/batchrepr"
	"github.com/cockroachdb/pebble/v2/wal"

	"graticule/internal/durable"
)

// firstSequence is the number that Pebble gives the first write of a new store.
const firstSequence = 10

var errLogGap = errors.New("an earlier write-ahead log is missing or cut short")

// replayBounds is what Pebble's manifest says about the write-ahead logs.
type replayBounds struct {
	log      uint64 // the number of the first one to replay
	sequence uint64 // sequence numbers up to this one may have gone to ingested tables, which no log mentions
}

// logSpan is the sequence numbers in one write-ahead log, from first up to but without next. Both are 0 without a batch.
type logSpan struct{ number, first, next uint64 }

// gapBefore returns the first log whose batches do not follow those before, or 0. Pebble would replay it all the same,
// and the store would claim a position whose earlier records it lacks. Losing the end is harmless: the position goes too.
func gapBefore(b replayBounds, logs []logSpan) uint64 {
	next := max(firstSequence, b.sequence+1) // the highest number with which a log may begin
	for _, l := range logs {
		// The log that the manifest names has no predecessor to lose. It may be absent, if it was empty at a start.
		if l.first > next && l.number != b.log {
			return l.number
		}
		next = max(next, l.next)
	}
	return 0
}

// checkLogs returns a damage error if the write-ahead logs that Pebble is about to replay have a gap.
func checkLogs(dir folder, b replayBounds) error {
	all, err := wal.Scan(wal.Dir{FS: dir.fs, Dirname: dir.dir})
	if err != nil {
		return err
	}
	var spans []logSpan
	for _, l := range all {
		if uint64(l.Num) >= b.log {
			spans = append(spans, readSpan(l))
		}
	}
	if number := gapBefore(b, spans); number != 0 {
		return &durable.FileError{Path: dir.path(fmt.Sprintf("%06d.log", number)), Err: errLogGap}
	}
	return nil
}

// readSpan reads as far as it can. Pebble judges a record that cannot be read.
func readSpan(l wal.LogicalLog) logSpan {
	span, records := logSpan{number: uint64(l.Num)}, l.OpenForRead()
	defer func() { _ = records.Close() }()
	for head := make([]byte, batchrepr.HeaderLen); ; {
		r, _, err := records.NextRecord()
		if err == nil {
			_, err = io.ReadFull(r, head)
		}
		if err != nil {
			return span
		}
		if h, ok := batchrepr.ReadHeader(head); ok && h.Count > 0 {
			if span.first == 0 {
				span.first = uint64(h.SeqNum)
			}
			span.next = uint64(h.SeqNum) + uint64(h.Count)
		}
	}
}
