package cost

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"graticule/internal/testing/cases"
	"graticule/internal/testing/difftest"
	"graticule/internal/testing/difftest/respell"
)

const (
	spellingRatioMax = 3                     // of the CPU time of a spelling to that of the best
	spellingSlow     = 10 * time.Millisecond // spellings up to this are not judged
)

// CompareSpellings loads the graph, and plays each statement on the engine in all its spellings. A statement is Costly
// if one of them takes over three times as long as the best. It needs no Neo4j.
func CompareSpellings(ctx context.Context, config Config) (Totals, error) {
	c := &comparison{Config: config, engine: side{config.Engine, ownCPU}}
	err := Load(ctx, c.Engine, c.Seed)
	for i := 0; i < c.Statements && err == nil; i++ {
		err = c.playSpellings(ctx, i)
		c.totals.Statements++
	}
	return c.totals, err
}

type timing struct {
	respell.Spelling
	answer *cases.Answer // nil if it was stopped
	used   time.Duration
}

func (c *comparison) playSpellings(ctx context.Context, number int) error {
	text := Statement(c.Seed, uint64(number))
	var all []timing
	for _, s := range append([]respell.Spelling{{Rule: "as generated", Text: text}}, respell.All(text)...) {
		answer, used, err := c.engine.measure(ctx, s.Text, cpuMax)
		if err == nil && answer != nil && used > spellingSlow { // which may be a collection of earlier garbage
			var again time.Duration
			_, again, err = c.engine.measure(ctx, s.Text, cpuMax)
			used = min(used, again)
		}
		if err != nil {
			return err
		}
		all = append(all, timing{s, answer, used})
	}
	best, costly := slices.MinFunc(all, func(a, b timing) int { return cmp.Compare(a.used, b.used) }), false
	for _, t := range all {
		verdict := ""
		if t.used > max(spellingSlow, spellingRatioMax*best.used) {
			costly, verdict = true, "costly"
		}
		if t.answer != nil && best.answer != nil && t.Text != best.Text {
			c.totals.Compared++
			if class, detail := difftest.Compare(&difftest.Statement{Text: text}, best.answer, t.answer); class != "" {
				c.totals.Differ++
				verdict = "differs in " + class + ": " + detail
			}
		}
		if verdict == "" {
			continue
		}
		_, err := fmt.Fprintf(c.Log, "%d %s: %s %d ms, %s %d ms\n  %s\n  %s\n",
			number, verdict, t.Rule, t.used.Milliseconds(), best.Rule, best.used.Milliseconds(), t.Text, best.Text)
		if err != nil {
			return err
		}
	}
	if costly {
		c.totals.Costly++
	}
	return nil
}
