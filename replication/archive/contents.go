package archive

import (
	"fmt"
	"slices"
	"sort"
	"time"
)

// Contents is what a listing shows of an archive. Each list is sorted by index, segments by their last.
type Contents struct {
	Bases    []Base
	Segments []Segment
	Hashes   []Hash
	Gaps     []Span // that the source could not archive
	Head     Span   // the newest segment that the source is known to have written; zero without one
	Ending   Ending
	Status   Status

	statusStored time.Time // by the clock of the storage; zero if that does not tell
}

// End returns the last index that the archive has or should have.
func (c *Contents) End() uint64 {
	end := c.Head.Last
	if n := len(c.Segments); n > 0 {
		end = max(end, c.Segments[n-1].Last)
	}
	if n := len(c.Bases); n > 0 {
		end = max(end, c.Bases[n-1].Index)
	}
	if n := len(c.Gaps); n > 0 {
		end = max(end, c.Gaps[n-1].Last)
	}
	return end
}

// Chain returns segments that continue the log after an index without a break, as far as there are any, and the index
// that they reach.
func (c *Contents) Chain(after uint64) (chain []Segment, end uint64) {
	from := sort.Search(len(c.Segments), func(i int) bool { return c.Segments[i].Last > after })
	for _, s := range c.Segments[from:] {
		if s.First <= after+1 && s.Last > after {
			chain, after = append(chain, s), s.Last
		}
	}
	return chain, after
}

// Break is a range of entries that an archive lacks.
type Break struct {
	Span
	Gap bool // the source never archived it
}

// BreakAfter returns the break at which a chain has ended; false if it has reached the archive's end.
func (c *Contents) BreakAfter(end uint64) (Break, bool) {
	if end >= c.End() {
		return Break{}, false
	}
	b := Break{Span: Span{end + 1, c.End()}}
	for _, s := range c.Segments {
		if s.First > b.First {
			b.Last = min(b.Last, s.First-1)
		}
	}
	for _, gap := range c.Gaps {
		if gap.First <= b.First && b.First <= gap.Last {
			return Break{Span{b.First, gap.Last}, true}, true
		}
	}
	return b, true
}

// Window is a range of states that can all be restored: that of a base, and those after it up to Last.
type Window struct {
	Base Base
	Last uint64
}

// Windows returns the windows, oldest first. There is more than one only if the log has breaks.
func (c *Contents) Windows() (windows []Window) {
	for _, b := range c.Bases {
		if n := len(windows); n == 0 || b.Index > windows[n-1].Last {
			_, end := c.Chain(b.Index)
			windows = append(windows, Window{b, end})
		}
	}
	return windows
}

// Until is where a restore stops: before a transaction, or before the first commit at or after a time. The zero value
// means the end of the archive.
type Until struct {
	Txn  uint64    `json:"txn,omitzero"`
	Time time.Time `json:"time,omitzero"`
}

func (u Until) String() string {
	switch {
	case u.Txn != 0:
		return fmt.Sprintf("transaction %d", u.Txn)
	case !u.Time.IsZero():
		return FormatTime(u.Time)
	}
	return "the end"
}

// FormatTime spells a time exactly, so that it can be given back as Until.
func FormatTime(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

// Allows reports whether a base holds nothing that a restore must leave out.
func (u Until) Allows(b Base) bool {
	return (u.Txn == 0 || b.Index < u.Txn) && (u.Time.IsZero() || b.Time.Before(u.Time))
}

// BasesFor returns the bases from which a restore may begin, the newest first.
func (c *Contents) BasesFor(until Until) ([]Base, error) {
	if len(c.Bases) == 0 {
		return nil, ErrNoBase
	}
	if until.Txn > c.End()+1 {
		return nil, fmt.Errorf("it ends with transaction %d, so it cannot be restored until %s", c.End(), until)
	}
	bases := slices.DeleteFunc(slices.Clone(c.Bases), func(b Base) bool { return !until.Allows(b) })
	if oldest := c.Bases[0]; len(bases) == 0 || until.Txn == 1 { // the first entry founds the group
		return nil, fmt.Errorf("it does not reach back to %s: its oldest state is that after transaction %d, of %s",
			until, oldest.Index, FormatTime(oldest.Time))
	}
	slices.Reverse(bases)
	return bases, nil
}

// Split divides the contents into what retention deletes and what it keeps. It keeps the newest base that was taken
// before a time, with everything after it, so every state since that time stays restorable. The last segment always
// stays: an uploader goes on from it.
func (c *Contents) Split(since time.Time) (expired, kept Contents) {
	oldest := 0
	for i, b := range c.Bases {
		if b.Taken.After(since) {
			break
		}
		oldest = i
	}
	if len(c.Bases) == 0 || c.Bases[oldest].Taken.After(since) {
		return Contents{}, *c
	}
	index := c.Bases[oldest].Index
	segments := sort.Search(max(len(c.Segments)-1, 0), func(i int) bool { return c.Segments[i].Last > index })
	hashes := sort.Search(len(c.Hashes), func(i int) bool { return c.Hashes[i].Index >= index })
	gaps := sort.Search(len(c.Gaps), func(i int) bool { return c.Gaps[i].Last >= index })
	return Contents{Bases: c.Bases[:oldest], Segments: c.Segments[:segments], Hashes: c.Hashes[:hashes], Gaps: c.Gaps[:gaps]},
		Contents{Bases: c.Bases[oldest:], Segments: c.Segments[segments:], Hashes: c.Hashes[hashes:], Gaps: c.Gaps[gaps:], Head: c.Head}
}
