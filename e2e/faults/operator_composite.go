package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// shardLoad writes numbers to a constituent through its composite.
type shardLoad struct {
	op           *operator
	sent         int64
	acknowledged []int64
}

// write may fail, and then may or may not have had its effect.
func (l *shardLoad) write(ctx context.Context) error {
	l.sent++
	_, err := query(ctx, l.op.routed, "whole", "USE whole.side MERGE (:Number {n: $n})", params{"n": l.sent})
	if err == nil {
		l.acknowledged = append(l.acknowledged, l.sent)
	}
	return err
}

// check reads both constituents in one statement, after a commit whose bookmark covers all earlier ones.
func (l *shardLoad) check(ctx context.Context) error {
	var rows []*neo4j.Record
	err := retry(ctx, recoveryTimeout, "read through the composite", func(ctx context.Context) error {
		session := l.op.routed.NewSession(ctx, neo4j.SessionConfig{DatabaseName: "whole"})
		defer session.Close(ctx)
		result, err := session.Run(ctx, "USE whole.side CREATE (:Checked)", nil)
		if err == nil {
			_, err = result.Consume(ctx)
		}
		if err == nil {
			result, err = session.Run(ctx, `
				CALL { USE whole.side MATCH (x:Number) RETURN collect(x.n) AS numbers }
				CALL { USE whole.main MATCH (c:Cold) RETURN count(c) AS cold }
				RETURN numbers, cold`, nil)
		}
		if err == nil {
			rows, err = result.Collect(ctx)
		}
		return err
	})
	if err != nil {
		return err
	}
	numbers, cold := rows[0].Values[0].([]any), rows[0].Values[1].(int64)
	for _, n := range l.acknowledged {
		if !slices.Contains(numbers, any(n)) {
			return fmt.Errorf("write %d was acknowledged through the composite, and is lost", n)
		}
	}
	if cold < 4 {
		return fmt.Errorf("the constituent of neo4j has %d of its cold nodes", cold)
	}
	return nil
}

// composite builds a composite over neo4j and a second shard, and writes through it while the shard moves, the
// composite stops, and servers are killed. Dropping the composite must spare both databases.
func (op *operator) composite(ctx context.Context) error {
	insist := func(commands ...string) (err error) {
		for i := 0; i < len(commands) && err == nil; i++ {
			err = op.insist(ctx, commands[i])
		}
		return err
	}
	if err := insist(
		"CREATE DATABASE side IF NOT EXISTS TOPOLOGY 3 PRIMARIES",
		"CREATE COMPOSITE DATABASE whole IF NOT EXISTS",
		"CREATE ALIAS whole.main IF NOT EXISTS FOR DATABASE neo4j",
		"CREATE OR REPLACE ALIAS whole.side FOR DATABASE side",
	); err != nil {
		return err
	}
	load := &shardLoad{op: op}
	for _, commands := range [][]string{
		{fmt.Sprintf("ALTER DATABASE side SET TOPOLOGY %d PRIMARIES 1 SECONDARY", 1+op.random.IntN(3))},
		{"STOP DATABASE whole", "START DATABASE whole"},
		{"STOP DATABASE side", "START DATABASE side"},
	} {
		if err := retry(ctx, recoveryTimeout, "write through the composite", load.write); err != nil {
			return err
		}
		if _, failure := op.interrupted(ctx, load.write); failure != nil {
			return failure
		}
		if err := insist(commands...); err != nil {
			return err
		}
	}
	if err := errors.Join(load.check(ctx), insist("DROP COMPOSITE DATABASE whole IF EXISTS CASCADE ALIASES")); err != nil {
		return err
	}
	if err := ensure(ctx, op.routed, "side", "CREATE (:Spared)", nil); err != nil {
		return err
	}
	return errors.Join(insist("DROP DATABASE side IF EXISTS"), op.awaitCommits(ctx, 1))
}
