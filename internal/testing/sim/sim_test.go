package sim

import (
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
	if *runs == 0 && *scheduleFile == "" {
		t.Skip("`make sim` plays random schedules")
	}
	queue := make(chan schedule)
	var playing sync.WaitGroup
	var cpu, failed, unfinished atomic.Int64
	var shrunk sync.Map // by kind
	for range *workers {
		playing.Go(func() {
			for s := range queue {
				v := playInChild(s)
				if cpu.Add(int64(v.cpu)); *printLog {
					fmt.Print(v.log)
				}
				if v.kind == inconclusive {
					unfinished.Add(1)
					fmt.Printf("seed %s is inconclusive: %.900s\n", s.world["seed"], v.message)
				} else if v.kind != "" {
					failed.Add(1)
					_, known := shrunk.LoadOrStore(v.kind, true)
					report(t, s, v, *shrinking && !known)
				}
			}
		})
	}
	total := max(*runs, 1)
	for seed, n := *firstSeed, 0; n < total; seed++ {
		s := draw(seed)
		if *scheduleFile != "" {
			s = read(t, *scheduleFile)
		}
		if strings.Contains(s.String(), *with) || seed > *firstSeed+1e6 {
			queue <- s
			n++
		}
	}
	close(queue)
	playing.Wait()
	each := time.Duration(cpu.Load() / int64(total))
	fmt.Printf("%d of %d schedules passed and %d were inconclusive, at %v of CPU each: %d an hour per core\n",
		int64(total)-failed.Load()-unfinished.Load(), total, unfinished.Load(), each.Round(time.Millisecond), time.Hour/max(each, 1))
}

// repetitions is how often a shrunk schedule is played to tell how well it reproduces.
const repetitions = 5

func report(t *testing.T, s schedule, v verdict, shrinkIt bool) {
	t.Fail()
	name := filepath.Join(*failureDir, fmt.Sprintf("sim-%s-%s", s.world["seed"], v.kind))
	text := s.String()
	if shrinkIt {
		fmt.Printf("seed %s failed (%s); shrinking\n", s.world["seed"], v.kind)
		fails := func(s schedule) bool {
			again := playInChild(s)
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
	}
	for file, content := range map[string]string{name + ".schedule": text, name + ".log": v.log + v.message} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Error(err)
		}
	}
	fmt.Printf("seed %s: %s: %.600s\n%s(kept in %s.schedule and .log)\n\n",
		s.world["seed"], v.kind, strings.TrimSpace(v.message), text, name)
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
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".schedule"), func(t *testing.T) {
			t.Parallel()
			s := read(t, file)
			if v := playInChild(s); v.kind != "" {
				report(t, s, v, false)
			}
		})
	}
}
