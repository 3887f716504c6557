package archive

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"

	"graticule/internal/history"
	"graticule/internal/objectstore"
	"graticule/internal/testing/golden"
	"graticule/replication/backup"
)

func (f *fixture) putStatus(s Status) {
	if err := f.PutStatus(f.t.Context(), s); err != nil {
		f.t.Fatal(err)
	}
}

func TestTimesOfAClockThatWasAheadAreRefused(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	between := func(index uint64) Until { return Until{Time: timeOf(index).Add(-time.Second / 2)} }
	early := f.options(between(35))
	early.Now = timeOf(20)
	if _, err := f.Restore(t.Context(), early); !errors.Is(err, ErrWrongClock) {
		t.Errorf("while the stamp is in the future: %v", err)
	}
	// The stamps have come to lie in the past, and only the uploader's note tells.
	status := Status{}.NoteClock(Header{Last: Mark{Index: 36}, Time: timeOf(36).UnixNano()}, timeOf(25))
	if again := status.NoteClock(Header{Last: Mark{Index: 37}, Time: timeOf(37).UnixNano()}, timeOf(26)); len(again.Ahead) != 1 {
		t.Errorf("one episode has the notes %+v", again.Ahead)
	}
	f.putStatus(status)
	f.restores(between(30), 29)
	f.refuses(between(31), "a clock of the source was ahead")
	f.refuses(between(36), "transaction 36")
	f.restores(Until{Time: timeOf(35)}, 34) // a time that inspect lists
	f.restores(Until{Txn: 35}, 34)
	f.restores(between(37), 36)
}

func TestRestoreSaysThatTheStorageDisputesItsTime(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	if err := os.Chtimes(f.locate(Span{31, 40}.segmentName()), timeOf(27), timeOf(27)); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		until    Until
		txn      uint64
		doubtful bool
	}{
		{Until{Time: timeOf(32).Add(-1)}, 31, false}, // within the tolerance
		{Until{Time: timeOf(33).Add(-1)}, 32, true},
		{Until{Time: timeOf(35)}, 34, false}, // a time that inspect lists
		{Until{Txn: 35}, 34, false},
	} {
		if r := f.restores(c.until, c.txn); strings.Contains(r.Doubt, "was stored at") != c.doubtful {
			t.Errorf("until %s: %s", c.until, r)
		}
	}
}

func TestRestoreSaysThatItsSourceWasQuiet(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	f.putStatus(Status{Time: timeOf(100), Interval: 10 * time.Second, Head: Span{31, 40}})
	for until, doubtful := range map[Until]bool{{Time: timeOf(120)}: false, {Time: timeOf(130)}: true, {}: true, {Txn: 41}: false} {
		if r := f.restores(until, 40); strings.Contains(r.String(), "last heard of") != doubtful {
			t.Errorf("until %s: %s", until, r)
		}
	}
	if err := errors.Join(os.Remove(f.locate(headFile)), os.Remove(f.locate(Span{31, 40}.segmentName()))); err != nil {
		t.Fatal(err)
	}
	f.refuses(Until{}, "31 to 40 are missing")
}

func TestAClockThatWasAheadDoesNotHideAQuietSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	future := time.Now().AddDate(1, 0, 0)
	f.putStatus(Status{Time: future, Interval: 10 * time.Second, Head: Span{31, 40}})
	for _, c := range []struct {
		stored time.Time
		until  Until
		doubt  string
	}{
		{timeOf(100), Until{Time: timeOf(120)}, ""},
		{timeOf(100), Until{Time: timeOf(130)}, "last heard of at 2020-01-01T00:01:40Z"},
		{timeOf(100), Until{}, "last heard of at 2020-01-01T00:01:40Z"},
		{future, Until{}, "in the future"}, // the storage shared that clock
	} {
		if err := os.Chtimes(f.locate(statusFile), c.stored, c.stored); err != nil {
			t.Fatal(err)
		}
		if r := f.restores(c.until, 40); !strings.Contains(r.Doubt, c.doubt) || c.doubt == "" && r.Doubt != "" {
			t.Errorf("until %s: %s", c.until, r)
		}
	}
}

// countingTree counts the names that listings return.
type countingTree struct {
	objectstore.Tree
	listed int
}

func (c *countingTree) WalkTo(ctx context.Context, dir, after, last string) ([]objectstore.File, error) {
	files, err := c.Tree.WalkTo(ctx, dir, after, last)
	c.listed += len(files)
	return files, err
}

func TestRetentionListsOnlyBothEnds(t *testing.T) {
	t.Parallel()
	f := newFixture(t, backup.Recipients{})
	all, tree := must(f.List(t.Context(), 0)), &countingTree{Tree: f.tree}
	f.tree = tree
	recent := must(f.Recent(t.Context()))
	if expired := must(f.Expired(t.Context(), recent, timeOf(2))); len(expired.Segments) > 0 || tree.listed != 2+2+3+1 {
		t.Errorf("%d names were listed, and %+v expire", tree.listed, expired)
	}
	want, _ := all.Split(timeOf(30))
	if got := must(f.Expired(t.Context(), recent, timeOf(30))); !reflect.DeepEqual(got.Segments, want.Segments) || len(got.Bases) != 1 {
		t.Errorf("%+v expire, want %+v", got, want)
	}
	if b, broken, err := f.BreakBetween(t.Context(), all.Bases[0], all.Bases[1], nil); broken || err != nil {
		t.Errorf("a whole log has the break %+v, %v", b, err)
	}
	if err := os.Remove(f.locate(Span{4, 10}.segmentName())); err != nil {
		t.Fatal(err)
	}
	if b, _, err := f.BreakBetween(t.Context(), all.Bases[0], all.Bases[1], nil); b.Span != (Span{4, 10}) {
		t.Errorf("without a segment: %+v, %v", b, err)
	}
}

func TestStatusIsPinned(t *testing.T) {
	s := Status{
		Time: epoch, History: history.At(9, 2, 0), Interval: 10 * time.Second, Head: Span{8, 9},
		Ahead: []Ahead{{7, epoch, timeOf(60)}},
		Settings: Settings{
			Recipients: []string{"age1"}, Retention: time.Hour, AllowedRegions: []string{"eu"},
			Capture: "DIFF", CaptureTime: time.Minute, CaptureBytes: 1024, Triggers: 1,
		},
	}
	var read Status
	pinned := golden.Check(t, "status.golden", golden.Bytes{Name: "status", Data: must(json.Marshal(s))})
	if err := json.Unmarshal(pinned[0].Data, &read); err != nil || !reflect.DeepEqual(read, s) {
		t.Errorf("read as %+v, %v", read, err)
	}
}
