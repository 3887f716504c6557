package cost

import (
	"context"
	"fmt"
	"io"
	"time"

	"graticule/internal/testing/cases"
	"graticule/internal/testing/difftest"
)

const (
	slow     = 50 * time.Millisecond // statements up to this are not timed at Neo4j
	ratioMax = 2                     // of the engine's CPU time to Neo4j's
	cpuMax   = time.Second           // after which the engine is stopped
	neoRuns  = 3                     // of which the quickest counts
	poll     = 25 * time.Millisecond
)

// Config says what is compared.
type Config struct {
	Engine, Neo cases.Database // the engine runs in this process
	NeoPID      int
	Seed        uint64
	Statements  int
	Sample      int // the answer of every so many quick statements is compared too; 0: of none
	Log         io.Writer
}

// Totals count statements.
type Totals struct {
	Statements int
	Slow       int // over 50 ms on the engine
	Slower     int // of those, over Neo4j's CPU time
	Costly     int // of those, over twice Neo4j's CPU time
	Undecided  int // of those, stopped on both sides
	Compared   int // answers
	Differ     int
}

// clock gives the CPU time that one side has used.
type clock func() (time.Duration, error)

type side struct {
	db    cases.Database
	clock clock
}

// measure runs a statement. The answer is nil if it was stopped for using more than limit.
func (s side) measure(ctx context.Context, text string, limit time.Duration) (*cases.Answer, time.Duration, error) {
	start, err := s.clock()
	if err != nil {
		return nil, 0, err
	}
	limited, cancel := context.WithCancel(ctx)
	defer cancel()
	watched := make(chan bool)
	go func() {
		ticker := time.NewTicker(poll)
		defer ticker.Stop()
		for {
			select {
			case <-limited.Done():
				watched <- false
				return
			case <-ticker.C:
			}
			if now, err := s.clock(); err != nil || now-start > limit {
				cancel()
				watched <- true
				return
			}
		}
	}()
	answer, err := s.db.Run(limited, text, nil, false)
	cancel()
	if stopped := <-watched; stopped {
		answer, err = nil, nil
	}
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", text, err)
	}
	end, err := s.clock()
	return answer, end - start, err
}

// endOthers ends what still runs at Neo4j, and counts it.
const endOthers = "SHOW TRANSACTIONS YIELD transactionId AS id, currentQuery AS q WHERE NOT q STARTS WITH 'SHOW' " +
	"TERMINATE TRANSACTIONS id YIELD message RETURN message"

type comparison struct {
	Config
	totals      Totals
	engine, neo side
}

// Compare empties both databases, loads the graph and plays the statements.
func Compare(ctx context.Context, config Config) (Totals, error) {
	c := &comparison{Config: config, engine: side{config.Engine, ownCPU}, neo: side{config.Neo, jvmClock(config.NeoPID)}}
	for _, db := range []cases.Database{c.Engine, c.Neo} {
		if err := Load(ctx, db, c.Seed); err != nil {
			return c.totals, err
		}
	}
	for i := range config.Statements {
		if err := c.play(ctx, i); err != nil {
			return c.totals, err
		}
		c.totals.Statements++
	}
	return c.totals, nil
}

// Load replaces the content of a database by the graph of a seed.
func Load(ctx context.Context, db cases.Database, seed uint64) error {
	if err := db.Reset(ctx, nil); err != nil {
		return err
	}
	for _, text := range load(seed) {
		a, err := db.Run(ctx, text, nil, false)
		if err != nil {
			return fmt.Errorf("load the graph: %w", err)
		}
		if a.Failure != nil {
			return fmt.Errorf("load the graph: %s: %s", text, a.Failure.Message)
		}
	}
	return nil
}

func (c *comparison) play(ctx context.Context, number int) error {
	text := Statement(c.Seed, uint64(number))
	ours, used, err := c.engine.measure(ctx, text, cpuMax)
	if err == nil && ours != nil && used > slow { // which may be a collection of earlier garbage
		var again time.Duration
		_, again, err = c.engine.measure(ctx, text, cpuMax)
		used = min(used, again)
	}
	if err != nil || used <= slow && (c.Sample == 0 || number%c.Sample != 0) {
		return err
	}
	theirs, least, err := c.ask(ctx, text, used)
	if err != nil {
		return err
	}
	verdict := ""
	if used > slow {
		c.totals.Slow++
		if theirs != nil && (ours == nil || used > least) {
			c.totals.Slower++
			verdict = "slower"
		}
		switch {
		case theirs != nil && (ours == nil || used > ratioMax*least):
			c.totals.Costly++
			verdict = "costly"
		case theirs == nil && ours == nil:
			c.totals.Undecided++
			verdict = "undecided"
		}
	}
	if ours != nil && theirs != nil {
		c.totals.Compared++
		if class, detail := difftest.Compare(&difftest.Statement{Text: text}, theirs, ours); class != "" {
			c.totals.Differ++
			verdict += "differs in " + class + ": " + detail
		}
	}
	if verdict == "" {
		return nil
	}
	plan, err := c.Engine.Run(ctx, "EXPLAIN "+text, nil, false)
	if err == nil {
		_, err = fmt.Fprintf(c.Log, "%d %s: %d ms, Neo4j %d ms\n  %s\n  plan %v\n",
			number, verdict, used.Milliseconds(), least.Milliseconds(), text, plan.Operators)
	}
	return err
}

// ask runs a statement at Neo4j, planned beforehand, and returns its least CPU time. It is stopped, and has no answer,
// once it has used more than the engine: then even a JVM that doubles its speed is within the ratio.
func (c *comparison) ask(ctx context.Context, text string, ours time.Duration) (*cases.Answer, time.Duration, error) {
	if _, err := c.Neo.Run(ctx, "EXPLAIN "+text, nil, false); err != nil {
		return nil, 0, err
	}
	limit := max(ours, 2*slow)
	answer, least, err := c.neo.measure(ctx, text, limit)
	for run := 1; err == nil && answer != nil && ours > slow && run < neoRuns; run++ {
		var used time.Duration
		_, used, err = c.neo.measure(ctx, text, 2*limit)
		least = min(least, used)
	}
	for err == nil {
		var running *cases.Answer
		if running, err = c.Neo.Run(ctx, endOthers, nil, false); err == nil && len(running.Rows) == 0 {
			break
		}
	}
	return answer, least, err
}
