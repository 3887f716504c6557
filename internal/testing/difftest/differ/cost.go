package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"

	"graticule/internal/testing/cases"
	"graticule/internal/testing/cases/overbolt"
	"graticule/internal/testing/difftest/cost"
)

// compareCost plays the statements of package cost, and tells whether none was costly or differed.
func compareCost(ctx context.Context, c cost.Config) (bool, error) {
	var err error
	if c.NeoPID, err = strconv.Atoi(os.Getenv("ORACLE_PID")); err != nil || os.Getenv("ORACLE") == "" {
		return false, errors.New("give the address of a Neo4j on this machine in ORACLE, and its process id in ORACLE_PID")
	}
	oracle, err := client(ctx, os.Getenv("ORACLE"), "", "")
	if err != nil {
		return false, err
	}
	engine := &cases.Engine{}
	c.Engine, c.Neo, c.Log = engine, &overbolt.Database{Writer: oracle, Reader: oracle}, os.Stdout
	t, err := cost.Compare(ctx, c)
	fmt.Printf("seed %d: %d statements, %d over 50 ms, of which %d took more CPU than on Neo4j, %d over twice as much, "+
		"and %d were stopped on both sides\n", c.Seed, t.Statements, t.Slow, t.Slower, t.Costly, t.Undecided)
	fmt.Printf("answers: %d compared, %d differ\n", t.Compared, t.Differ)
	return t.Costly+t.Differ == 0, errors.Join(err, engine.Close(), oracle.Close(ctx))
}

// compareSpellings plays the statements of package cost in all their spellings, and tells whether none was costly or
// differed.
func compareSpellings(ctx context.Context, c cost.Config) (bool, error) {
	engine := &cases.Engine{}
	c.Engine, c.Log = engine, os.Stdout
	t, err := cost.CompareSpellings(ctx, c)
	fmt.Printf("seed %d: %d statements, of which %d have a spelling that takes over three times as long as the best\n",
		c.Seed, t.Statements, t.Costly)
	fmt.Printf("answers: %d compared, %d differ\n", t.Compared, t.Differ)
	return t.Costly+t.Differ == 0, errors.Join(err, engine.Close())
}
