package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"
)

type options struct {
	duration                          time.Duration
	binary, dir, backup, then         string
	port, voters, clients, megabytes  int
	steps                             int
	only                              string
	seed                              uint64
	faults, transactions, leaderReads int64
	wan, consume                      bool
	weed                              string
	restores                          int

	settings     []string // override those of every server
	clockOffsets []string // by server
	spares       int      // servers without a replica
	unstarted    int      // the last servers, which the scenario starts
}

func main() {
	var o options
	flag.StringVar(&o.binary, "binary", "bin/graticule", "the server program")
	flag.IntVar(&o.port, "port", 21000, "the first of 100 loopback ports")
	flag.IntVar(&o.voters, "voters", 3, "primaries of the database; two more servers hold secondaries")
	flag.IntVar(&o.clients, "clients", 8, "concurrent clients")
	flag.Uint64Var(&o.seed, "seed", 1, "decides the faults and the transactions")
	flag.BoolVar(&o.wan, "wan", false, "three regions with round trips of 20, 40 and 60 ms, which enables early commits")
	flag.Int64Var(&o.faults, "faults", 10, "history: faults to inject at least; each ten hold every kind")
	flag.Int64Var(&o.transactions, "transactions", 500, "history: transactions to commit at least")
	flag.Int64Var(&o.leaderReads, "reads", 2000, "reads: leader reads to check")
	flag.IntVar(&o.megabytes, "megabytes", 1100, "catch-up, archive-large: size of the database")
	flag.StringVar(&o.backup, "backup", "", "catch-up: absolute path of the database's backup, generated if missing")
	flag.StringVar(&o.then, "then", "", "catch-up: a shell command to run against the demo afterwards")
	flag.DurationVar(&o.duration, "duration", 0, "history: go on with faults for this long at least")
	flag.IntVar(&o.steps, "steps", 4, "operator: actions in the sequence; 0 means each kind once")
	flag.StringVar(&o.only, "only", "", "operator: comma-separated kinds of action to choose from")
	flag.BoolVar(&o.consume, "consumer", true, "operator: keep a second store in step by change data capture")
	flag.StringVar(&o.weed, "weed", "", "archive, standby: the program of SeaweedFS")
	flag.IntVar(&o.restores, "restores", 50, "archive: restores to random transactions")
	timeout := flag.Duration("timeout", time.Hour, "for all scenarios together")
	flag.Parse()
	log.SetFlags(log.Ltime)
	if err := run(o, flag.Args(), *timeout); err != nil {
		log.Fatalf("FAILED (seed %d): %v", o.seed, err)
	}
}

func run(o options, names []string, timeout time.Duration) (err error) {
	scenarios := map[string]func(context.Context, options) error{
		"history": checkHistory, "reads": checkReads, "slow-copy": checkSlowCopy, "catch-up": checkCatchUp,
		"region-loss": checkRegionLoss, "churn": checkChurn,
		"relay": checkRelay, "local-load": checkLocalLoad,
		"archive": checkArchive, "standby": checkStandby, "archive-large": checkLargeArchive, "archive-figures": measureArchive,
		"operator": checkOperator, "disk-trouble": checkDiskTrouble,
	}
	if len(names) == 0 {
		return errors.New("name a scenario; see docs/fault-testing.md")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for _, name := range names {
		if scenarios[name] == nil {
			return fmt.Errorf("no scenario %q; see docs/fault-testing.md", name)
		}
		if o.dir, err = os.MkdirTemp("", "graticule-faults-"); err != nil {
			return err
		}
		if err := scenarios[name](ctx, o); err != nil {
			return fmt.Errorf("%s: %w\nlogs and data are in %s", name, err, o.dir)
		}
		log.Printf("%s passed", name)
		if err := os.RemoveAll(o.dir); err != nil {
			return err
		}
	}
	return nil
}

// sleep reports whether d passed before ctx ended.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// retry calls try until it succeeds, and returns its last error after timeout.
func retry(ctx context.Context, timeout time.Duration, what string, try func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var last error
	for {
		err := try(ctx)
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if !sleep(ctx, 200*time.Millisecond) {
			return fmt.Errorf("%s: %w", what, last)
		}
	}
}
