package archive

import (
	"context"
	"encoding/json"
	"time"
)

// The listings here end at an index, so that their cost does not depend on how much the archive retains.

// Recent returns the contents without the segments and hashes before the newest base.
func (a *Archive) Recent(ctx context.Context) (*Contents, error) {
	bases, err := a.Bases(ctx)
	if err != nil {
		return nil, err
	}
	var newest uint64
	if len(bases) > 0 {
		newest = bases[len(bases)-1].Index
	}
	c, err := a.List(ctx, newest)
	if err == nil {
		c.Hashes, err = list(ctx, a, hashDir, hashPrefix(newest), "", parseHash)
	}
	return c, err
}

// Expired is Contents.Split for the result of Recent.
func (a *Archive) Expired(ctx context.Context, recent *Contents, since time.Time) (expired Contents, err error) {
	old := Contents{Bases: recent.Bases, Gaps: recent.Gaps}
	if len(old.Bases) == 0 || old.Bases[0].Taken.After(since) {
		return expired, nil
	}
	_, kept := old.Split(since)
	if old.Segments, err = list(ctx, a, logDir, "", segmentPrefix(kept.Bases[0].Index), parseSegment); err != nil {
		return expired, err
	}
	if old.Hashes, err = list(ctx, a, hashDir, "", hashPrefix(kept.Bases[0].Index), parseHash); err != nil {
		return expired, err
	}
	expired, _ = old.Split(since)
	return expired, nil
}

// BreakBetween returns the first break in the log from one base to a later one; false if there is none.
func (a *Archive) BreakBetween(ctx context.Context, from, to Base, gaps []Span) (Break, bool, error) {
	segments, err := list(ctx, a, logDir, segmentPrefix(from.Index+1), segmentPrefix(to.Index), parseSegment)
	c := Contents{Bases: []Base{to}, Segments: segments, Gaps: gaps}
	_, end := c.Chain(from.Index)
	if err != nil || end >= to.Index {
		return Break{}, false, err
	}
	b, broken := c.BreakAfter(end)
	if !b.Gap {
		b.Last = min(b.Last, to.Index)
	}
	return b, broken, nil
}

// Renew writes the owner's file again, so that a bucket's rule which expires old objects does not take it.
func (a *Archive) Renew(ctx context.Context) error {
	text, err := json.Marshal(a.Owner)
	if err == nil {
		err = a.Verify(ctx)
	}
	if err != nil {
		return err
	}
	return a.tree.Write(ctx, ownerFile, text)
}
