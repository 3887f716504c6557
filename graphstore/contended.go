package graphstore

import "slices"

// WholeGraph is the footprint hash that every commit writes. A read set that holds it conflicts with any newer commit.
const WholeGraph = fpGraph

// Footprint returns sorted copies of the hashes the transaction has read and written so far.
func (tx *Tx) Footprint() (reads, writes []uint64) {
	return slices.Clone(tx.fp.reads.sorted()), slices.Clone(tx.fp.writes.sorted())
}
