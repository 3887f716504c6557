package graphstore

import (
	"encoding/binary"
	"math"

	"graticule/graph"
	"graticule/graphstore/internal/paged"
)

// A gramSet is what a TEXT index keeps: the strings of one property in order,
// and each trigram of bytes of them with the ids of the strings it stands in.
// A search for a part of a string reads the ids of the rarest trigram of that
// part; a shorter part reads all strings. Whoever asks checks the answers.
type gramSet struct {
	strings *rangeSet
	grams   paged.Tree // trigram, then id in eight bytes
}

const gram = 3 // bytes

func newGramSet() *gramSet {
	return &gramSet{strings: newRangeSet()}
}

func (g *gramSet) fork() structure {
	return &gramSet{g.strings.fork().(*rangeSet), g.grams.Fork()}
}

func (g *gramSet) place(f *paged.File) {
	g.strings.tree = paged.NewTree(f)
	g.grams = paged.NewTree(f)
}

func (g *gramSet) unread() []*paged.Tree { return []*paged.Tree{&g.strings.tree, &g.grams} }

func (g *gramSet) encode(e *paged.Encoder) {
	e.Tree(&g.strings.tree)
	e.Tree(&g.grams)
}

func (g *gramSet) decode(d *paged.Decoder) {
	g.strings.tree = d.Tree()
	g.grams = d.Tree()
}

func (g *gramSet) len() int { return g.strings.len() }

func (g *gramSet) holds(values []graph.Value) bool {
	return len(values) == 1 && values[0].Kind() == graph.KindString
}

func (g *gramSet) change(id uint64, before, after []graph.Value) {
	had, has := g.holds(before), g.holds(after)
	if !had {
		before = nil
	}
	if !has {
		after = nil
	}
	g.strings.change(id, before, after)
	if had {
		eachGram(before[0].AsString(), id, func(entry string) { g.grams.Delete(entry) })
	}
	if has {
		eachGram(after[0].AsString(), id, func(entry string) { g.grams.Set(entry, "") })
	}
}

// gramsMax bounds the part of a long string that has trigrams; a longer string
// is found by every search.
const gramsMax = 1 << 10

// anyGram stands for all trigrams of a long string. No UTF-8 text holds these bytes.
const anyGram = "\xff\xff\xff"

func eachGram(text string, id uint64, visit func(entry string)) {
	var entry [gram + 8]byte
	binary.BigEndian.PutUint64(entry[gram:], id)
	if len(text) > gramsMax {
		copy(entry[:], anyGram)
		visit(string(entry[:]))
		return
	}
	for i := 0; i+gram <= len(text); i++ {
		copy(entry[:], text[i:i+gram])
		visit(string(entry[:]))
	}
}

// seek gives candidates for q: all strings that match are among them.
func (g *gramSet) seek(q graph.RangeQuery) idCursor {
	if !q.HasInfix || len(q.Infix) < gram {
		if q.HasInfix || q.Low.IsNull() && q.High.IsNull() && !q.HasPrefix && len(q.Equal) == 0 {
			q = graph.RangeQuery{HasPrefix: true}
		}
		return g.strings.seek(q)
	}
	rarest, least := "", 0
	for i := 0; i+gram <= len(q.Infix); i++ {
		prefix := q.Infix[i : i+gram]
		n := g.grams.Rank(prefix+paged.IDKey(math.MaxUint64)) - g.grams.Rank(prefix)
		if rarest == "" || n < least {
			rarest, least = prefix, n
		}
	}
	return &listCursor{ids: append(g.with(rarest), g.with(anyGram)...)}
}

func (g *gramSet) with(prefix string) []uint64 {
	var ids []uint64
	c := g.grams.Seek(prefix)
	for c.Next() && c.HasPrefix(prefix) {
		ids = append(ids, c.Uint64(0))
	}
	return ids
}

// listCursor gives ids that are at hand.
type listCursor struct{ ids []uint64 }

func (c *listCursor) next(buf []uint64) int {
	n := copy(buf, c.ids)
	c.ids = c.ids[n:]
	return n
}
