package graphstore

import (
	"encoding/binary"

	"graticule/graphstore/internal/paged"
)

// A bitset is a set of ids: a table whose rows are bitmaps of bitsPerRow ids. A nil *bitset reads as empty.
type bitset struct {
	rows paged.Table
	n    int64
	last *bitmapRow // the row that this version stored last; it changes in place until the table packs it
}

const bitsPerRow = 512

type bitmapRow [bitsPerRow / 8]byte

// fork returns a copy of a set that no longer changes.
func (b *bitset) fork() *bitset { return &bitset{rows: b.rows.Fork(), n: b.n} }

func (b *bitset) has(id uint64) bool {
	if b == nil {
		return false
	}
	bitmap := b.rows.Get(id / bitsPerRow)
	return bitmap != "" && bitmap[id%bitsPerRow/8]&(1<<(id%8)) != 0
}

// put adds or removes an id.
func (b *bitset) put(id uint64, in bool) {
	row := b.rows.Get(id / bitsPerRow)
	at, bit := id%bitsPerRow/8, byte(1)<<(id%8)
	if (row != "" && row[at]&bit != 0) == in {
		return
	}
	inPlace := row != "" && (*bitmapRow)(paged.Bytes(row)) == b.last
	if !inPlace {
		b.last = new(bitmapRow)
		copy(b.last[:], row)
	}
	if b.last[at] ^= bit; in {
		b.n++
	} else {
		b.n--
	}
	if b.last[at] == 0 && *b.last == (bitmapRow{}) {
		b.rows.Set(id/bitsPerRow, "")
	} else if !inPlace {
		b.rows.Set(id/bitsPerRow, paged.String(b.last[:]))
	}
}

// fill writes members from *at on into buf and moves *at past them.
func fill[ID ~uint64](b *bitset, at *uint64, buf []ID) int {
	n := 0
	for n < len(buf) {
		i, ok := b.rows.Next(*at / bitsPerRow)
		if !ok {
			break
		}
		bitmap := paged.Bytes(b.rows.Get(i))
		for *at = max(*at, i*bitsPerRow); *at/bitsPerRow == i && n < len(buf); {
			n += paged.Members(binary.LittleEndian.Uint64(bitmap[*at%bitsPerRow/64*8:]), at, buf[n:])
		}
	}
	return n
}
