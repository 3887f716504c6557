package consensus

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// Pebble takes a damaged record in the last 32 KiB of its write-ahead log for the
// end of what was written before a crash, and forgets those after it, which were
// synced. Each record tells how far the log was synced before it: one that was synced
// past the damage gives it away (pebble's record package has the format).
const (
	walBlock  = 32 << 10
	walHeader = 19 // sum, length, kind, number of the log, offset that was synced
	walKind   = 9  // the first of four kinds with such a header
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// walRecord reads the piece of a record at the beginning of b, which ends with its
// block. It gives 0 where there is none.
func walRecord(b []byte, log uint32) (size int, synced uint64) {
	if len(b) < walHeader || b[6] < walKind || b[6] >= walKind+4 || binary.LittleEndian.Uint32(b[7:]) != log {
		return 0, 0
	}
	size = walHeader + int(binary.LittleEndian.Uint16(b[4:]))
	if size > len(b) {
		return 0, 0
	}
	sum := crc32.Checksum(b[6:size], castagnoli)
	if (sum>>15|sum<<17)+0xa282ead8 != binary.LittleEndian.Uint32(b) {
		return 0, 0
	}
	return size, binary.LittleEndian.Uint64(b[11:])
}

// check gives an error when synced records of the newest write-ahead log would be forgotten.
func (w *walFiles) check() error {
	if w.marked > w.newest {
		return fmt.Errorf("%w: %s is missing", ErrLogLost, w.path(walName, w.marked))
	}
	if w.newest == 0 {
		return nil
	}
	_, zeroed := w.FS.(zeroedLogs)
	name, number := w.path(walName, w.newest), w.newest
	f, err := w.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	b := make([]byte, walBlock)
	for at := uint64(0); ; at += walBlock {
		n, err := io.ReadFull(f, b)
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return err
		}
		good := 0
		for good+walHeader <= n {
			size, _ := walRecord(b[good:n], number)
			if size == 0 {
				break
			}
			good += size
		}
		if good+walHeader > n && n == walBlock {
			continue // the record goes on in the next block
		}
		for i := good + 1; i+walHeader <= n; i++ {
			if size, synced := walRecord(b[i:n], number); size > 0 && synced > at+uint64(good) {
				return fmt.Errorf("%w: %s is damaged at %d", ErrLogLost, name, at+uint64(good))
			}
		}
		// An empty file was never written, unless the marker says so.
		if zeroed && endsInRecords(b[good:n], walBlock-good, number) && (at > 0 || n > 0 || w.marked == number) {
			return fmt.Errorf("%w: %s was cut off after %d bytes", ErrLogLost, name, at+uint64(n))
		}
		return nil // pebble looks at the blocks after this one
	}
}

// endsInRecords tells whether a file ends where a record does or would begin, or inside one. rest is what it has after
// its last whole record, of the space that the block has left. A zeroedFile always goes on beyond its records.
func endsInRecords(rest []byte, space int, log uint32) bool {
	const numbered = 11 // bytes of a header up to the number of the log
	if len(rest) >= numbered && binary.LittleEndian.Uint32(rest[7:]) == log+1 {
		return false // the mark of a log that was closed
	}
	if len(rest) < walHeader {
		return true
	}
	size := walHeader + int(binary.LittleEndian.Uint16(rest[4:]))
	return binary.LittleEndian.Uint32(rest[7:]) == log && size > len(rest) && size <= space
}
