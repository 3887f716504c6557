package fulltext

import (
	"math"
	"slices"
)

// phraseFrequency counts how often the words meet within slop, a wide meeting less than an exact one. Each list holds
// where its word would have the phrase begin. The lists are consumed.
func phraseFrequency(words []Term, lists [][]int64, slop int64) (freq float32) {
	if slop == 0 {
		for _, start := range lists[0] {
			lacks := func(l []int64) bool { _, found := slices.BinarySearch(l, start); return !found }
			if !slices.ContainsFunc(lists[1:], lacks) {
				freq++
			}
		}
		return freq
	}
	m := meeting{words: words, lists: lists, end: math.MinInt64}
	for i, l := range lists {
		m.end = max(m.end, l[0])
		if !m.separate(i, i) {
			return 0
		}
	}
	for more := true; more; {
		i, next := m.first()
		width := m.end - lists[i][0]
		for {
			if more = m.advance(i) && m.separate(i, len(lists)); !more {
				break
			}
			if lists[i][0] > next {
				break
			}
			width = min(width, m.end-lists[i][0])
		}
		if width <= slop {
			freq += 1 / (1 + float32(width))
		}
	}
	return freq
}

// A meeting is one occurrence of each word of a phrase: the heads of the lists.
type meeting struct {
	words []Term
	lists [][]int64
	end   int64 // the largest head
}

// first returns the list with the smallest head, and the smallest head of the others.
func (m *meeting) first() (i int, next int64) {
	next = math.MaxInt64
	for j, l := range m.lists {
		if l[0] < m.lists[i][0] {
			i, next = j, m.lists[i][0]
		} else if j != i {
			next = min(next, l[0])
		}
	}
	return i, next
}

func (m *meeting) advance(i int) bool {
	if len(m.lists[i]) == 1 {
		return false
	}
	m.lists[i] = m.lists[i][1:]
	m.end = max(m.end, m.lists[i][0])
	return true
}

// separate moves on until word i does not share its occurrence with a repetition of it among the first n words. It
// reports whether that is possible.
func (m *meeting) separate(i, n int) bool {
	place := func(i int) int64 { return m.lists[i][0] + int64(m.words[i].Position) }
	for j := 0; j < n; j++ {
		if j != i && place(j) == place(i) && m.words[j].Text == m.words[i].Text {
			if i, j = max(i, j), -1; !m.advance(i) {
				return false
			}
		}
	}
	return true
}
