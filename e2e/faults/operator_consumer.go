package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// consumer keeps a mirror through change data capture, and asks another server at each poll. It loads one snapshot of
// each database that takes the name, and nothing else may make it begin again.
type consumer struct {
	op     *operator
	random *rand.Rand

	mirror
	databases []string // ids; the mirror is of the last
	loadedAt  string   // the position of its snapshot
	cursor    string
	server    int

	polls, events, comparisons int
	errors                     map[string]int
	violation                  error
}

// churn has the kinds of change that the checked load lacks.
var churn = []string{
	"UNWIND range(1, 12) AS i CREATE (:Churn {i: i, v: $v})-[:CHURN {v: $v}]->(:Churn)",
	"MATCH (n:Churn) WITH n LIMIT 5 SET n:Marked, n.w = $v REMOVE n.i",
	"MATCH (n:Marked)-[r]-() WITH n, r LIMIT 5 SET r.v = $v REMOVE n:Marked",
	"MATCH (n:Churn) WITH n LIMIT 30 DETACH DELETE n",
}

// startConsumer returns nil if the run has none.
func (op *operator) startConsumer(w *workers) *consumer {
	if !op.consume {
		return nil
	}
	c := &consumer{op: op, random: rand.New(rand.NewPCG(op.seed, 1<<36)), errors: map[string]int{}}
	random := rand.New(rand.NewPCG(op.seed, 1<<37))
	w.repeat(250*time.Millisecond, func(ctx context.Context) error {
		if !op.quiet.TryRLock() {
			return nil
		}
		defer op.quiet.RUnlock()
		_, err := query(ctx, op.routed, "neo4j", pick(random, churn), params{"v": random.Int64()})
		return err
	})
	w.repeat(60*time.Millisecond, func(ctx context.Context) error {
		c.server = (c.server + 1 + c.random.IntN(len(op.servers)-1)) % len(op.servers)
		return c.step(ctx, op.servers[c.server].driver, neo4j.AccessModeRead, c.random.IntN(20) == 0)
	})
	return c
}

// step polls once, and reacts to an error as its code asks.
func (c *consumer) step(ctx context.Context, d neo4j.DriverWithContext, mode neo4j.AccessMode, compares bool) error {
	if c.violation != nil {
		return nil
	}
	in := func(work func(runner) error) error {
		s := d.NewSession(ctx, neo4j.SessionConfig{DatabaseName: "neo4j", AccessMode: mode})
		defer func() { _ = s.Close(ctx) }()
		_, err := transact(ctx, s, true, nil, work)
		return err
	}
	work := c.poll
	if c.cursor == "" {
		work = c.load
	} else if compares {
		work = c.pollAndCompare
	}
	err := in(work)
	e, answered := errors.AsType[*neo4j.Neo4jError](err)
	if !answered {
		return err
	}
	switch c.errors[e.Title()]++; {
	case e.GqlStatus == "52N31": // this server has another database of that name
		return errors.Join(err, in(c.load))
	case e.Title() == "Disabled":
		return errors.Join(err, c.enable(ctx))
	case e.Title() == "InvalidIdentifier", e.Title() == "FutureIdentifier":
		c.violation = fmt.Errorf("server %d refuses the cursor after event %d/%d: %w", c.server, c.txn, c.seq, err)
	}
	return err
}

// enable turns capture on for a new database. If it had gone off by itself, the cursor would be refused afterwards.
func (c *consumer) enable(ctx context.Context) error {
	mode := []string{"FULL", "DIFF"}[c.op.seed%2]
	_, err := query(ctx, c.op.routed, "system", "ALTER DATABASE neo4j SET OPTION txLogEnrichment '"+mode+"'", nil)
	return err
}

func text(run runner, statement string) (string, error) {
	rows, err := run(statement, nil)
	if err != nil {
		return "", err
	}
	return rows[0].Values[0].(string), nil
}

// load takes a snapshot and its position while clients write, unless it has seen that database before.
func (c *consumer) load(run runner) error {
	database, err := text(run, "CALL db.info() YIELD id")
	if err != nil || slices.Contains(c.databases, database) {
		return err
	}
	elements, err := readGraph(run)
	if err != nil {
		return err
	}
	cursor, err := text(run, "CALL db.cdc.current()")
	if err == nil {
		c.databases, c.cursor, c.mirror = append(c.databases, database), cursor, mirror{elements: elements}
		c.loadedAt = cursor
	}
	return err
}

// poll is that of Neo4j's Java client. It often ends inside a transaction.
func (c *consumer) poll(run runner) error {
	current, err := text(run, "CALL db.cdc.current()")
	if err != nil {
		return err
	}
	events, err := c.read(run, pick(c.random, []int{1, 7, 50, 1000}))
	if err == nil && events == 0 {
		c.cursor = current
	}
	return err
}

// pollAndCompare reads all events up to the snapshot, which its first statement takes, and then the snapshot itself.
func (c *consumer) pollAndCompare(run runner) error {
	if _, err := c.read(run, 1<<30); err != nil || c.violation != nil {
		return err
	}
	source, err := readGraph(run)
	if err == nil {
		c.violation = c.compare(source)
		c.comparisons++
	}
	return err
}

func (c *consumer) read(run runner, limit int) (events int, _ error) {
	const changes = "CALL db.cdc.query($from) YIELD id, txId, seq, event RETURN id, txId, seq, event LIMIT $limit"
	rows, err := run(changes, params{"from": c.cursor, "limit": limit})
	if err != nil {
		return 0, err
	}
	for _, row := range rows {
		if err := c.apply(row.Values[1].(int64), row.Values[2].(int64), row.Values[3].(params)); err != nil {
			c.violation = fmt.Errorf("from server %d: %w", c.server, err)
			break
		}
		c.cursor = row.Values[0].(string)
	}
	c.polls, c.events = c.polls+1, c.events+len(rows)
	return len(rows), nil
}

// judge compares the mirror with the leader's graph, after the workers have stopped.
func (c *consumer) judge(ctx context.Context) error {
	if c == nil {
		return nil
	}
	err := retry(ctx, recoveryTimeout, "read the last changes", func(ctx context.Context) error {
		before := c.comparisons
		err := c.step(ctx, c.op.routed, neo4j.AccessModeWrite, true)
		if err == nil && c.violation == nil && c.comparisons == before {
			return errors.New("the mirror was not compared")
		}
		return err
	})
	if err == nil && c.violation == nil {
		err = c.compareStreams(ctx)
	}
	log.Printf("the consumer loaded %d snapshots and %d events in %d polls, and compared %d times; errors: %v",
		len(c.databases), c.events, c.polls, c.comparisons, c.errors)
	if c.errors["ScanFailure"] > 0 && c.op.logged("captured changes are lost") == 0 {
		err = errors.Join(err, errors.New("changes have expired, although no table was damaged"))
	}
	if err = errors.Join(err, c.violation); err != nil {
		return fmt.Errorf("change data capture: %w", err)
	}
	return nil
}

// compareStreams reads the whole stream again at every server, whose replica may since have been copied or restarted.
func (c *consumer) compareStreams(ctx context.Context) error {
	const digest = `CALL db.cdc.query($from) YIELD id, txId, metadata, event WHERE txId <= $last
		RETURN count(*), apoc.util.md5(collect(id + apoc.convert.toJson([metadata, event])))`
	var first []any
	for _, server := range c.op.servers {
		var rows []*neo4j.Record
		err := retry(ctx, recoveryTimeout, fmt.Sprint("read all changes at server ", server.index), func(ctx context.Context) error {
			s := server.driver.NewSession(ctx, neo4j.SessionConfig{DatabaseName: "neo4j", AccessMode: neo4j.AccessModeRead})
			defer func() { _ = s.Close(ctx) }()
			_, err := transact(ctx, s, true, nil, func(run runner) (err error) {
				if _, err = run("CALL db.cdc.query($from)", params{"from": c.cursor}); err == nil { // waits for the cursor
					rows, err = run(digest, params{"from": c.loadedAt, "last": c.txn})
				}
				return err
			})
			if e, ok := errors.AsType[*neo4j.Neo4jError](err); ok && e.Title() == "ScanFailure" {
				c.errors[e.Title()]++
				return nil
			}
			return err
		})
		switch {
		case err != nil:
			return err
		case len(rows) == 0:
		case rows[0].Values[0] != c.applied || first != nil && !slices.Equal(rows[0].Values, first):
			return fmt.Errorf("server %d has the events %v; another has %v, and the mirror took %d", server.index, rows[0].Values, first, c.applied)
		default:
			first = rows[0].Values
		}
	}
	return nil
}
