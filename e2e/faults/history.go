package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const (
	keysPerClient = 6
	stepsPerKey   = 40 // after which the window of keys in use moves on by one
)

// transaction is what a client saw, in the terms of e2e/anomalies.py.
type transaction struct {
	Name    string   `json:"name"`
	Ops     [][3]any `json:"ops"` // verb, key, value
	Begin   float64  `json:"begin"`
	End     float64  `json:"end,omitempty"`
	Outcome string   `json:"outcome"`
	Live    bool     `json:"live"`            // promised to see all that was acknowledged before
	After   []int    `json:"after,omitempty"` // the transaction whose bookmarks it had
}

// step reads a list or a set of relationships, or adds a unique value to one.
type step struct {
	verb       string
	key, value int64
}

func (s step) writes() bool { return s.verb == "append" || s.verb == "add" }

func (s step) place() string {
	if s.verb == "add" || s.verb == "set" {
		return fmt.Sprint("links of ", s.key)
	}
	return fmt.Sprint(s.key)
}

// clauses append the result of a step to the list r; # stands for its number.
var clauses = map[string]string{
	"append": "MERGE (n:Key {k: $k#}) SET n.l = coalesce(n.l, []) + $v# WITH r + [n.l] AS r",
	"list":   "OPTIONAL MATCH (n:Key {k: $k#}) WITH r + [coalesce(n.l, [])] AS r",
	"add":    "MERGE (n:Key {k: $k#}) CREATE (n)-[:LINK {v: $v#}]->(:Target) WITH r + [[]] AS r",
	"set":    "OPTIONAL MATCH (:Key {k: $k#})-[l:LINK]->() WITH r, collect(l.v) AS vs WITH r + [vs] AS r",
}

type history struct {
	c                 *cluster
	began             time.Time
	values, committed atomic.Int64

	mu        sync.Mutex
	all       []*transaction
	last      int // the last acknowledged transaction
	bookmarks neo4j.Bookmarks
	failures  map[string]int
}

func checkHistory(ctx context.Context, o options) error {
	return withCluster(ctx, o, spread(o.voters+2), func(c *cluster) error {
		w, reads := newWorkers(ctx), &readCheck{c: c}
		defer w.stop()
		h := &history{c: c, began: time.Now(), failures: map[string]int{}}
		err := ensure(ctx, c.routed, "neo4j", "CREATE INDEX IF NOT EXISTS FOR (n:Key) ON (n.k)", nil)
		if err := errors.Join(err, reads.start(w, 2, 20*time.Millisecond, time.Second)); err != nil {
			return err
		}
		for client := range o.clients {
			random := rand.New(rand.NewPCG(o.seed, uint64(client)))
			w.repeat(10*time.Millisecond, func(ctx context.Context) error { return h.attempt(ctx, random) })
		}
		faults, err := injectFaults(ctx, c, &h.committed)
		if w.stop(); err == nil {
			err = setTopology(ctx, c.routed, o.voters, 2)
		}
		log.Printf("%d voters, %d faults, %d snapshots and %d checkpoints installed; errors: %v",
			o.voters, faults, c.logged("installed a snapshot"), c.logged("installed a checkpoint"), h.failures)
		if err != nil {
			return err
		}
		return errors.Join(reads.verdict(), compareHashes(ctx, c.routed, "neo4j", len(c.servers)), h.judge(ctx))
	})
}

func (h *history) steps(random *rand.Rand, verbs ...string) []step {
	steps := make([]step, 2+random.IntN(2))
	for i := range steps {
		value := h.values.Add(1)
		steps[i] = step{pick(random, verbs), value/stepsPerKey + random.Int64N(int64(keysPerClient*h.c.clients)), value}
	}
	return steps
}

// attempt runs and records one random transaction.
func (h *history) attempt(ctx context.Context, random *rand.Rand) error {
	config, explicit := neo4j.SessionConfig{DatabaseName: "neo4j"}, random.IntN(2) == 0
	driver, t := h.c.routed, &transaction{Name: "at the leader", Live: true, Outcome: "done"}
	verbs := []string{"list", "list", "set", "append", "append", "append", "add"}
	if kind := random.IntN(5); kind >= 2 {
		s := pick(random, h.c.servers)
		driver, t.Name, t.Live = s.driver, fmt.Sprint("at server ", s.index), false
		if kind == 4 {
			config.AccessMode, verbs = neo4j.AccessModeRead, verbs[:3]
		}
	}
	steps := h.steps(random, verbs...)
	t.Live = t.Live || slices.ContainsFunc(steps, step.writes)
	h.mu.Lock()
	if !t.Live && h.bookmarks != nil && random.IntN(4) > 0 {
		config.Bookmarks, t.After = h.bookmarks, []int{h.last}
	}
	h.mu.Unlock()
	perStatement := len(steps)
	if explicit {
		perStatement = 1
	}
	s := driver.NewSession(ctx, config)
	defer func() { _ = s.Close(ctx) }()
	t.Begin = time.Since(h.began).Seconds()
	committing, err := transact(ctx, s, explicit, nil, func(run runner) error {
		for part := range slices.Chunk(steps, perStatement) {
			if err := t.execute(run, part); err != nil {
				return err
			}
		}
		return nil
	})
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil {
		t.End, h.last, h.bookmarks = time.Since(h.began).Seconds(), len(h.all), s.LastBookmarks()
	} else {
		h.failures[t.fail(err, committing, steps)]++
	}
	h.all = append(h.all, t)
	return countSuccess(&h.committed, err)
}

// execute runs steps as one statement and records what they show.
func (t *transaction) execute(run runner, steps []step) error {
	text, p := "WITH [] AS r ", params{}
	for i, s := range steps {
		text += strings.ReplaceAll(clauses[s.verb], "#", fmt.Sprint(i)) + " "
		p[fmt.Sprint("k", i)], p[fmt.Sprint("v", i)] = s.key, s.value
	}
	rows, err := run(text+"RETURN r", p)
	if err != nil {
		return err
	}
	for i, seen := range rows[0].Values[0].([]any) {
		s := steps[i]
		if s.writes() {
			t.Ops = append(t.Ops, [3]any{s.verb, s.place(), s.value})
		}
		if s.verb != "add" {
			t.Ops = append(t.Ops, [3]any{strings.Replace(s.verb, "append", "list", 1), s.place(), seen})
		}
	}
	return nil
}

// fail records what an error promises, and returns its name. Client and transient errors mean that nothing was written.
func (t *transaction) fail(err error, committing bool, steps []step) (name string) {
	name, t.Outcome, t.Ops = "connection", "unknown", [][3]any{}
	e, answered := errors.AsType[*neo4j.Neo4jError](err)
	if answered {
		name = e.Title()
	}
	if !committing || answered && e.Classification() != "DatabaseError" {
		t.Outcome = "nothing"
	}
	t.Name += fmt.Sprintf(" (%v)", err)
	for _, s := range steps {
		if s.writes() {
			t.Ops = append(t.Ops, [3]any{s.verb, s.place(), s.value})
		}
	}
	return name
}

// judge has the history checked against the final state.
func (h *history) judge(ctx context.Context) error {
	const final = "MATCH (n:Key) RETURN n.k, coalesce(n.l, []), [(n)-[l:LINK]->() | l.v]"
	var rows []*neo4j.Record
	if err := retry(ctx, recoveryTimeout, "read the final state", func(ctx context.Context) (err error) {
		rows, err = query(ctx, h.c.routed, "neo4j", final, nil)
		return err
	}); err != nil {
		return err
	}
	lists, sets := params{}, params{}
	for _, row := range rows {
		key := fmt.Sprint(row.Values[0])
		if lists[key] != nil {
			return fmt.Errorf("MERGE created key %s twice", key)
		}
		lists[key], sets["links of "+key] = row.Values[1], row.Values[2]
	}
	path := filepath.Join(h.c.dir, "history.json")
	data, err := json.Marshal(params{"transactions": h.all, "lists": lists, "sets": sets})
	if err := errors.Join(err, os.WriteFile(path, data, 0o600)); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "python3", "-B", "e2e/check_history.py", path)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	return cmd.Run()
}
