package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
)

// checkRelay compares the bytes between two regions with one far secondary and with three, then kills the relay.
func checkRelay(ctx context.Context, o options) error {
	o.voters, o.wan = 1, true
	return withCluster(ctx, o, []int{0, 1, 1, 1}, func(c *cluster) error {
		primary := c.servers[0].driver
		var writing [2]int64
		var relay *server
		for i, secondaries := range []int{1, 3} {
			c.takeWANBytes()
			if err := setTopology(ctx, primary, 1, secondaries); err != nil {
				return err
			}
			loading, _ := c.takeWANBytes()
			if err := errors.Join(c.writePeople(ctx, 200), compareHashes(ctx, primary, "neo4j", 1+secondaries)); err != nil {
				return err
			}
			writing[i], relay = c.takeWANBytes()
			log.Printf("%d secondaries: %d WAN bytes to set them up, %d for the writes", secondaries, loading, writing[i])
		}
		ratio := float64(writing[1]) / float64(writing[0])
		if log.Printf("three secondaries cost %.2f times the bytes of one", ratio); ratio > 2.5 {
			return errors.New("commits are not relayed")
		}
		if err := errors.Join(relay.kill(), c.writePeople(ctx, 5)); err != nil {
			return err
		}
		for _, s := range c.servers {
			if s == relay {
				continue
			}
			if err := retry(ctx, recoveryTimeout, "follow without the relay", func(ctx context.Context) error {
				return get(ctx, s.http, "/db/neo4j/backup", discard) // waits until the replica is current
			}); err != nil {
				return err
			}
		}
		return errors.Join(relay.start(), compareHashes(ctx, primary, "neo4j", 4))
	})
}

// takeWANBytes returns and resets the bytes to and from the first server, and returns who received most of them.
func (c *cluster) takeWANBytes() (total int64, busiest *server) {
	most := int64(-1)
	c.network.each(func(from, to int, l *link) {
		if from == 0 && l.bytes > most {
			most, busiest = l.bytes, c.servers[to]
		}
		if from == 0 || to == 0 {
			total += l.bytes
		}
		l.bytes = 0
	})
	return total, busiest
}

// writePeople commits batches of 200 nodes with ordinary properties.
func (c *cluster) writePeople(ctx context.Context, commits int) error {
	random := rand.New(rand.NewPCG(c.seed, 0))
	for range commits {
		rows := make([]params, 200)
		for i := range rows {
			rows[i] = params{
				"id": fmt.Sprintf("%016x", random.Uint64()), "email": fmt.Sprintf("user%d@example.com", random.IntN(1e6)),
				"age": random.IntN(90), "city": pick(random, []string{"Singapore", "Dublin", "Mumbai", "Richmond"}),
			}
		}
		const create = "UNWIND $rows AS row CREATE (p:Person) SET p = row"
		if err := ensure(ctx, c.servers[0].driver, "neo4j", create, params{"rows": rows}); err != nil {
			return err
		}
	}
	return nil
}
