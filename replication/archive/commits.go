package archive

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"graticule/graphstore"
	"graticule/replication"
	"graticule/replication/backup"
)

// Commit describes one transaction in the log.
type Commit struct {
	Txn  uint64    `json:"txn"`
	Time time.Time `json:"time"`
	graphstore.ChangeCounts
}

// TimeAt returns a time that no commit of a window is later than: that of its last one.
func (a *Archive) TimeAt(ctx context.Context, c *Contents, w Window) (time.Time, error) {
	chain, _ := c.Chain(w.Base.Index)
	if len(chain) == 0 {
		return w.Base.Time, nil
	}
	h, err := a.Header(ctx, chain[len(chain)-1])
	return time.Unix(0, max(h.Time, w.Base.Time.UnixNano())).UTC(), err
}

// Around returns up to n commits before a point and up to n from it on, of those that keep accepts. Breaks in the log
// are passed over.
func (a *Archive) Around(
	ctx context.Context, c *Contents, point Until, n int, keep func(Commit) bool, keys backup.Identities,
) (before, after []Commit, err error) {
	middle := sort.Search(len(c.Segments), func(i int) bool {
		if point.Time.IsZero() || err != nil {
			return point.Txn != 0 && c.Segments[i].Last >= point.Txn
		}
		var h Header
		h, err = a.Header(ctx, c.Segments[i])
		return !time.Unix(0, h.Time).Before(point.Time)
	})
	if err != nil {
		return nil, nil, err
	}
	later := func(c Commit) bool {
		return point.Txn != 0 && c.Txn >= point.Txn || !point.Time.IsZero() && !c.Time.Before(point.Time)
	}
	seen := map[uint64]bool{} // segments may overlap
	collect := func(segments []Segment, enough func() bool) error {
		i := 0
		for file, err := range a.downloads(ctx, segments) {
			var commits []Commit
			if err == nil {
				commits, err = a.commits(segments[i], file, keys)
			}
			if i++; err != nil {
				return err
			}
			for _, c := range commits {
				switch {
				case seen[c.Txn] || !keep(c):
					continue
				case later(c):
					after = append(after, c)
				default:
					before = append(before, c)
				}
				seen[c.Txn] = true
			}
			if enough() {
				break
			}
		}
		return nil
	}
	earlier := slices.Clone(c.Segments[:middle])
	slices.Reverse(earlier)
	if err = collect(c.Segments[middle:], func() bool { return len(after) >= n }); err == nil && len(before) < n {
		err = collect(earlier, func() bool { return len(before) >= n })
	}
	for _, commits := range [][]Commit{before, after} {
		sort.Slice(commits, func(i, j int) bool { return commits[i].Txn < commits[j].Txn })
	}
	return before[max(0, len(before)-n):], after[:min(n, len(after))], err
}

func (a *Archive) commits(s Segment, file []byte, keys backup.Identities) (commits []Commit, _ error) {
	_, entries, err := decodeSegment(file, keys)
	for _, e := range entries {
		nanos, ok := commitTime(e)
		if !ok || err != nil {
			continue
		}
		env, _ := replication.DecodeEnvelope(e.Data) // commitTime has decoded it
		c := Commit{Txn: e.Index, Time: time.Unix(0, nanos).UTC()}
		c.ChangeCounts, err = graphstore.CountChanges(env.Payload)
		commits = append(commits, c)
	}
	if err != nil {
		return nil, fmt.Errorf("segment %s: %w", a.locate(s.segmentName()), err)
	}
	return commits, nil
}
