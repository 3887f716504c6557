package room

import (
	"errors"
	"os"
	"testing"
)

func TestWhatIsAllowedBelowTheMinimum(t *testing.T) {
	const m = 1 << 20
	for _, c := range []struct {
		free     uint64
		reserved bool
		want     string // of Err, Margin, Small and Spare
	}{
		{200 * m, true, "yyyy"}, {100 * m, true, "-yyy"}, {40 * m, false, "---y"}, {0, true, "---y"}, {10 * m, false, "----"},
	} {
		w, err := Open(Config{Dir: t.TempDir(), Free: func(string) (uint64, error) { return c.free, nil }})
		if err != nil {
			t.Fatal(err)
		}
		w.reserved.Store(c.reserved)
		got := ""
		for _, err := range []error{w.Err(), w.Margin(), w.Small(), w.Spare(m)} {
			got += map[bool]string{false: "y", true: "-"}[errors.Is(err, ErrFull)]
		}
		if got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

// Another program may take what is given back while the server runs.
func TestHalfOfTheReserveIsKeptForTheStart(t *testing.T) {
	free := uint64(1 << 30)
	cfg := Config{Dir: t.TempDir(), Reserve: 4096, Restart: true, Free: func(string) (uint64, error) { return free, nil }}
	w, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	w.replenish()
	free = 0
	w.Release()
	w.Release()
	if info, err := os.Stat(w.file()); err != nil || info.Size() != cfg.Reserve {
		t.Fatalf("after the release: %v, %v", info, err)
	}
	if _, err := Open(cfg); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(w.file()); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("after the start: %v", err)
	}
}
