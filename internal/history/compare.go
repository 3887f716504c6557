package history

import "fmt"

// Relation says how one history stands to another.
type Relation string

// The relations.
const (
	Same       Relation = "same"
	Ancestor   Relation = "ancestor"   // the other continues it
	Descendant Relation = "descendant" // it continues the other
	Diverged   Relation = "diverged"
	// Unknown means that they end at different indexes and share no epoch, but that nothing contradicts.
	Unknown Relation = "unknown"
)

// Comparison is the result of Compare.
type Comparison struct {
	Relation Relation
	// At is the first index that the two do not share. Unless Exact is set they may have parted earlier.
	At    uint64
	Exact bool
	// Own and Other count the transactions that each side has from there on, if Exact is set.
	Own, Other uint64

	ownEnd, otherEnd uint64
}

// Compare tells how own stands to other.
func Compare(own, other History) Comparison {
	c := Comparison{Relation: Unknown, At: min(own.Index, other.Index) + 1, ownEnd: own.Index, otherEnd: other.Index}
	i, j, related := newestShared(own, other)
	if related {
		a, b := own.endOf(i), other.endOf(j)
		// A history that was joined midway counts from there, and may lack the start of its first epoch.
		if x, y := own.epoch(i), other.epoch(j); x.index == y.index {
			shared := min(a.commits-x.commits, b.commits-y.commits)
			c.Exact, c.Own, c.Other = true, own.commits-x.commits-shared, other.commits-y.commits-shared
		}
		if a.contradicts(b) || b.contradicts(a) {
			c.Relation, c.At = Diverged, min(a.written, b.written)+1
			return c
		}
	} else if at := minSet(own.firstLackedBy(other), other.firstLackedBy(own)); at > 0 {
		c.Relation, c.At = Diverged, at
		return c
	}
	switch {
	case own.endContradicts(other) || other.endContradicts(own):
		c.Relation, c.At = Diverged, c.At-1
	case own.Index == other.Index:
		c.Relation = Same
	case own.Index == 0, related && own.Index < other.Index:
		c.Relation = Ancestor
	case other.Index == 0, related:
		c.Relation = Descendant
	}
	return c
}

func newestShared(a, b History) (i, j int, ok bool) {
	for i, j = a.count()-1, b.count()-1; i >= 0 && j >= 0; {
		switch x, y := a.epoch(i), b.epoch(j); {
		case x.id == y.id && x.term == y.term:
			return i, j, true
		case x.term > y.term:
			i--
		default:
			j--
		}
	}
	return 0, 0, false
}

// epochEnd is how far a history has an epoch.
type epochEnd struct {
	written, commits uint64
	closed           bool   // a later term has begun
	next             uint64 // where the next epoch begins; 0 without one
	index            uint64 // of the whole history
}

func (h History) endOf(i int) epochEnd {
	if i+1 < h.count() {
		next := h.epoch(i + 1)
		return epochEnd{next.after, next.commits, true, next.index, h.Index}
	}
	return epochEnd{h.written, h.commits, h.Term > h.epoch(i).term, 0, h.Index}
}

// contradicts reports whether the other has more of an epoch than there can be, or has passed the start of the next.
func (e epochEnd) contradicts(other epochEnd) bool {
	return other.written > e.written && (e.closed || e.index >= other.written) || e.next > 0 && other.index >= e.next
}

// firstLackedBy returns the start of the first epoch that another history, which shares none, ought to have; or 0.
func (h History) firstLackedBy(other History) uint64 {
	for i := range h.count() {
		at := h.epoch(i).index
		if at <= other.Index && (!other.partial || other.Tracked() && at >= other.epoch(0).index) {
			return at
		}
	}
	return 0
}

// endContradicts reports whether the last entry of h cannot be in another history that reaches as far.
func (h History) endContradicts(other History) bool {
	if h.Index == 0 || h.Index > other.Index {
		return false
	}
	differ := func(a, b uint64) bool { return a != 0 && b != 0 && a != b }
	return other.Term != 0 && h.Term > other.Term ||
		h.Index == other.Index && (differ(h.Term, other.Term) || differ(h.Digest, other.Digest))
}

// minSet returns the smaller of two numbers, of which 0 stands for none.
func minSet(a, b uint64) uint64 {
	if a == 0 || b == 0 {
		return a + b
	}
	return min(a, b)
}

// Describe tells an operator where two sides with these names have parted, and what each has since.
func (c Comparison) Describe(own, other string) string {
	if c.Exact {
		return fmt.Sprintf("from transaction %d on, %s has %d commits that %s lacks, and lacks %d of its commits",
			c.At, own, c.Own, other, c.Other)
	}
	return fmt.Sprintf("they differ at transaction %d or earlier; %s ends with transaction %d, and %s with %d",
		c.At, own, c.ownEnd, other, c.otherEnd)
}
