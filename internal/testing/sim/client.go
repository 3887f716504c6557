package sim

import (
	"context"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

// clientPause is the mean time between two transactions of a client.
const clientPause = 400 * time.Millisecond

// client runs one transaction after the other at one site.
type client struct {
	w      *world
	site   *site
	random *rand.Rand
	routed neo4j.DriverWithContext // neo4j://
}

// startClients starts three, so that transactions overlap in many ways and a run stays cheap.
func (s *site) startClients() {
	for range 3 {
		c := s.newClient()
		s.w.clients.Go(func() {
			defer c.close()
			for s.w.rest(time.Duration(c.random.Int64N(int64(2 * clientPause)))) {
				c.act()
			}
		})
	}
}

func (s *site) newClient() *client {
	name := fnv.New64()
	_, _ = name.Write([]byte(s.w.unique(s.name))) // never fails
	c := &client{w: s.w, site: s, random: rand.New(rand.NewPCG(uint64(s.w.args.int("seed")), name.Sum64()))}
	var err error
	c.routed, err = s.w.laptop.Driver("neo4j://"+s.next().name+":7687", neo4j.NoAuth())
	s.w.must(err)
	return c
}

func (c *client) close() { _ = c.routed.Close(context.Background()) } // its connections may be broken

// rest waits, also for the end of a pause, and reports whether clients are to go on.
func (w *world) rest(d time.Duration) bool {
	for {
		select {
		case <-w.life.Done():
			return false
		case <-time.After(d + time.Millisecond):
			if w.paused.Load() == 0 {
				return true
			}
		}
	}
}

func (c *client) act() {
	databases := c.w.live(c.site)
	if len(databases) == 0 {
		return
	}
	db := pick(c.random, append(databases, databases[0]))
	var kinds []*clientKind
	for _, name := range slices.Sorted(maps.Keys(clientKinds)) {
		if k := clientKinds[name]; (k.needs == "" || c.w.has(k.needs)) && (!k.writes || db.follows.Load() == nil) {
			kinds = append(kinds, slices.Repeat([]*clientKind{k}, k.weight)...)
		}
	}
	pick(c.random, kinds).run(c, db)
}

// driver returns the routing driver or that of any server, and its name.
func (c *client) driver() (neo4j.DriverWithContext, string) {
	if c.random.IntN(3) == 0 {
		return c.routed, "routed"
	}
	m := pick(c.random, c.site.servers())
	return m.driver, "at " + m.name
}

// write returns a new operation, and parameters for it: its id, its key, and another key to read.
func (c *client) write(db *database, how string) (*operation, map[string]any) {
	o := c.w.history.callWrite(db, how, c.random.IntN(keys))
	return o, map[string]any{"id": o.id, "key": o.key, "other": (o.key + 1 + c.random.IntN(keys-1)) % keys}
}

func writing(db *database) neo4j.SessionConfig { return neo4j.SessionConfig{DatabaseName: db.name} }

func reading(db *database) neo4j.SessionConfig {
	return neo4j.SessionConfig{DatabaseName: db.name, AccessMode: neo4j.AccessModeRead}
}

// The statements of writes.
const (
	appendBlindly = `MATCH (k:Key {id: $key}) SET k.list = k.list + $id CREATE (:Write {id: $id})`
	readOther     = `MATCH (k:Key {id: $other}) RETURN k.id AS key, k.list AS list`
	readAndAppend = `MATCH (k:Key {id: $key}), (o:Key {id: $other})
		WITH k, [{key: k.id, list: k.list}, {key: o.id, list: o.list}] AS read
		SET k.list = k.list + $id CREATE (:Write {id: $id})
		WITH read UNWIND read AS r RETURN r.key AS key, r.list AS list`
)

// lists returns those of a result with the columns key and list.
func lists(r result) map[int][]int64 {
	saw := map[int][]int64{}
	for _, row := range r.rows {
		saw[int(row["key"].(int64))] = integers(row["list"])
	}
	return saw
}

// burst has the clients write to a database without a pause until stop is called, which closes them.
func (w *world) burst(clients []*client, db *database) (stop func()) {
	var running sync.WaitGroup
	var done atomic.Bool
	for _, c := range clients {
		running.Go(func() {
			defer c.close()
			for i := 0; i < 40 && !done.Load(); i++ {
				clientKinds["blind"].run(c, db)
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
	return func() { done.Store(true); running.Wait() }
}
