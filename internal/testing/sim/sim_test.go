package sim

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

var (
	firstSeed    = flag.Uint64("seed", 1, "the seed of the first schedule")
	runs         = flag.Int("runs", 0, "how many random schedules to play")
	workers      = flag.Int("workers", runtime.NumCPU(), "how many at a time")
	shrinking    = flag.Bool("shrink", true, "shrink the first schedule of each kind of failure")
	with         = flag.String("with", "", "play only schedules whose text has this")
	scheduleFile = flag.String("schedule", "", "play this file, as often as -runs says")
	printLog     = flag.Bool("log", false, "print the servers' logs")
	failureDir   = flag.String("failures", os.TempDir(), "where the schedules and logs of failures go")
	childProfile = flag.String("profile", "", "write a CPU profile of the last run to this file")
)

// TestSimulation is `make sim`.
func TestSimulation(t *testing.T) {
	total, next := schedules(t)
	if err := prepareFolder(*failureDir); err != nil {
		t.Fatalf("failures cannot be kept: %v", err)
	}
	ctx := interruptible(t)
	queue := make(chan schedule)
	var playing sync.WaitGroup
	var cpu, passed, failed, unfinished atomic.Int64
	var seen sync.Map // by kind
	for range *workers {
		playing.Go(func() {
			for s := range queue {
				v, from := playInChild(ctx, s), originOf(s, *scheduleFile)
				if *printLog {
					fmt.Print(v.log)
				}
				if v.kind == inconclusive && ctx.Err() != nil {
					continue
				}
				switch cpu.Add(int64(v.cpu)); v.kind {
				case "":
					passed.Add(1)
				case inconclusive:
					unfinished.Add(1)
					fmt.Printf("%s is inconclusive: %.900s\n", from.label, v.message)
				default:
					failed.Add(1)
					if _, known := seen.LoadOrStore(v.kind, true); known && *scheduleFile != "" {
						fmt.Printf("%s failed again (%s)\n", from.label, v.kind)
					} else {
						report(ctx, t, from, s, v, *shrinking && !known)
					}
				}
			}
		})
	}
	for n := 0; n < total && ctx.Err() == nil; n++ {
		s, err := next()
		if err != nil {
			t.Error(err)
			break
		}
		queue <- s
	}
	close(queue)
	playing.Wait()
	if played := passed.Load() + failed.Load() + unfinished.Load(); played > 0 {
		each := time.Duration(cpu.Load() / played)
		fmt.Printf("%d of %d schedules passed and %d were inconclusive, at %v of CPU each: %d an hour per core\n",
			passed.Load(), played, unfinished.Load(), each.Round(time.Millisecond), time.Hour/max(each, 1))
	}
	if ctx.Err() != nil {
		t.Error("interrupted")
	} else if passed.Load() == 0 && !t.Failed() {
		t.Error("no run was conclusive")
	}
}

// schedules returns how many schedules the flags ask for, and their source.
func schedules(t *testing.T) (total int, next func() (schedule, error)) {
	counted := false
	flag.Visit(func(f *flag.Flag) { counted = counted || f.Name == "runs" })
	switch {
	case !counted && *scheduleFile == "":
		t.Skip("`make sim` plays random schedules")
	case counted && *runs < 1 || *workers < 1:
		t.Fatalf("-runs is %d and -workers %d; each must be at least 1", *runs, *workers)
	case *scheduleFile == "":
		return *runs, drawWith(*firstSeed, *with, 20_000) // a rare step is in one schedule of some hundreds
	case *with != "":
		t.Fatal("-with chooses among random schedules, and cannot go with -schedule")
	}
	s := read(t, *scheduleFile)
	return max(*runs, 1), func() (schedule, error) { return s, nil }
}

// drawWith returns a source of the schedules that have a text, from a seed on. It fails after so many attempts.
func drawWith(seed uint64, text string, attempts uint64) func() (schedule, error) {
	return func() (schedule, error) {
		for range attempts {
			s := draw(seed)
			if seed++; strings.Contains(s.String(), text) {
				return s, nil
			}
		}
		return schedule{}, fmt.Errorf("no schedule of the seeds %d to %d has the text %q", seed-attempts, seed-1, text)
	}
}

// prepareFolder finds out before the first run whether failures can be written.
func prepareFolder(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	probe, err := os.CreateTemp(dir, "probe-")
	if err != nil {
		return err
	}
	return errors.Join(probe.Close(), os.Remove(probe.Name()))
}

// origin names a schedule in messages, and begins the names of its files, which differ from a file that was played.
type origin struct{ label, prefix string }

func originOf(s schedule, file string) origin {
	if file == "" {
		return origin{"seed " + s.world["seed"], "sim-" + s.world["seed"]}
	}
	name := filepath.Base(file)
	return origin{name, "replay-" + strings.TrimSuffix(name, ".schedule")}
}

// repetitions is how often a shrunk schedule is played to tell how well it reproduces.
const repetitions = 5

func report(ctx context.Context, t *testing.T, from origin, s schedule, v verdict, shrinkIt bool) {
	t.Fail()
	text := s.String()
	if shrinkIt {
		fmt.Printf("%s failed (%s); shrinking\n", from.label, v.kind)
		fails := func(s schedule) bool {
			again := playInChild(ctx, s)
			if again.kind == v.kind {
				v = again
			}
			return again.kind == v.kind
		}
		s = shrink(s, fails)
		failures := 0
		for range repetitions {
			if fails(s) {
				failures++
			}
		}
		text = fmt.Sprintf("# Shrunk; it failed in %d of %d more runs.\n%s", failures, repetitions, s)
		if ctx.Err() != nil {
			text = fmt.Sprintf("# Shrinking was interrupted.\n%s", s)
		}
	}
	name := filepath.Join(*failureDir, from.prefix+"-"+v.kind)
	kept := "kept in " + name + ".schedule and .log"
	if err := errors.Join(
		os.WriteFile(name+".schedule", []byte(text), 0o600), os.WriteFile(name+".log", []byte(v.log+v.message), 0o600),
	); err != nil {
		kept = "not kept: " + err.Error()
	}
	fmt.Printf("%s: %s: %.600s\n%s(%s)\n\n", from.label, v.kind, strings.TrimSpace(v.message), text, kept)
}

func read(t *testing.T, file string) schedule {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	s, err := parse(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	return s
}

// Each of these schedules has shown a fault.
func TestKeptSchedules(t *testing.T) {
	files, _ := filepath.Glob("testdata/*.schedule") // the pattern is valid
	if len(files) == 0 {
		t.Fatal("no schedules")
	}
	ctx := interruptible(t)
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".schedule"), func(t *testing.T) {
			t.Parallel()
			s := read(t, file)
			if v := playInChild(ctx, s); ctx.Err() != nil {
				t.Error("interrupted")
			} else if v.kind != "" {
				report(ctx, t, originOf(s, file), s, v, false)
			}
		})
	}
}

func TestOnlySchedulesWithTheTextAreDrawn(t *testing.T) {
	next, last := drawWith(1, "blackout", 500), ""
	for range 3 {
		s, err := next()
		if err != nil || !strings.Contains(s.String(), "blackout") || s.String() == last {
			t.Fatalf("%v\n%s", err, s)
		}
		last = s.String()
	}
	if s, err := drawWith(1, "no such step", 500)(); err == nil {
		t.Errorf("drew\n%s", s)
	}
}
