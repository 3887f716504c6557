package durable

import "github.com/cockroachdb/pebble/v2"

// TableBytes estimates the bytes of db's tables that hold the keys from start to end. It replaces Pebble's
// EstimateDiskUsage, which in v2.1.7 races with the compaction picker over cached sums.
func TableBytes(db *pebble.DB, start, end []byte) (size uint64, _ error) {
	within := pebble.WithKeyRangeFilter(start, end)
	levels, err := db.SSTables(within, pebble.WithApproximateSpanBytes())
	whole := err != nil // a table that reaches beyond the range cannot be read
	if whole {
		levels, err = db.SSTables(within)
	}
	for _, level := range levels {
		for _, t := range level {
			if whole {
				size += t.Size
			} else {
				size += t.ApproximateSpanBytes
			}
		}
	}
	return size, err
}
