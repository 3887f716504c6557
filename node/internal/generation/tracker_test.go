package generation

import (
	"context"
	"encoding/json"
	"errors"
	"testing"

	"graticule/internal/testing/golden"
)

// fake is a server with one peer.
type fake struct {
	peer     *Tracker
	down     error
	disk     Record
	full     bool
	caughtUp bool
	twice    bool
}

func newFake() *fake { return &fake{peer: New(&fake{}, Record{})} }

func (f *fake) Peers() ([]string, <-chan struct{}) { return []string{"peer"}, nil }
func (f *fake) Groups() []string                   { return []string{"db"} }
func (f *fake) CaughtUp(string) bool               { return f.caughtUp }
func (f *fake) Duplicated() bool                   { return f.twice }
func (f *fake) Restored(string)                    {}

func (f *fake) Exchange(_ context.Context, _ string, generation uint64) (uint64, error) {
	if f.down != nil {
		return 0, f.down
	}
	return f.peer.Remember("self", generation), nil
}

func (f *fake) Save(r Record) error {
	if f.full {
		return errors.New("no space left")
	}
	f.disk = r
	return nil
}

// run starts the server, lets it write for some intervals and kills it.
func (f *fake) run(t *testing.T, intervals int) (abstained bool) {
	tracker := New(f, f.disk)
	abstained = tracker.MustAbstain(t.Context(), "db", "peer")
	for range intervals {
		tracker.Wrote()
		tracker.step(t.Context(), []string{"peer"}, true)
	}
	return abstained
}

func TestADuplicateAbstains(t *testing.T) {
	f := newFake()
	for _, twice := range []bool{false, true, false} {
		if f.twice = twice; f.run(t, 1) != twice {
			t.Errorf("with a second process: %t; abstains: %t", twice, !twice)
		}
	}
}

func TestCrashesAndFullDisksAreNoRestores(t *testing.T) {
	f := newFake()
	for i, full := range []bool{false, false, true, false, false} {
		if f.full = full; f.run(t, 3) {
			t.Errorf("start %d abstains", i)
		}
	}
}

func TestARestoredServerAbstainsUntilItHasCaughtUp(t *testing.T) {
	f := newFake()
	f.run(t, 1)
	backup := f.disk
	f.run(t, 1)
	f.disk = backup

	f.down = errors.New("no answer")
	if !f.run(t, 10) {
		t.Error("it votes with a peer that it has not asked")
	}
	f.down = nil
	for i := range 2 {
		if !f.run(t, 3) {
			t.Errorf("start %d after the restore votes", i)
		}
	}
	f.caughtUp = true
	if f.run(t, 1) {
		t.Error("it abstains although it has caught up")
	}
	if f.caughtUp = false; f.run(t, 1) {
		t.Error("it abstains again after a restart")
	}
}

func TestAPeerThatRefusesDoesNotBlockElections(t *testing.T) {
	f := newFake()
	if f.down = ErrRefused; f.run(t, 1) {
		t.Error("it abstains")
	}
}

func TestGoldenRecord(t *testing.T) {
	b, err := json.Marshal(Record{Own: 7, Peers: map[string]uint64{"s2": 9}, Abstaining: []string{"system"}})
	if err != nil {
		t.Fatal(err)
	}
	golden.Check(t, "record.golden", golden.Bytes{Name: "generation", Data: b})
}
