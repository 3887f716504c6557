package upgrade

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const commitClients, commitsPerClient = 8, 250

// BenchmarkCommits compares small auto-commit writes with a release. The two clusters take turns, and "rate-ratio" is
// the median over the rounds of the current rate by the released one. "cpu-ratio" is that of the servers' CPU time.
func BenchmarkCommits(b *testing.B) {
	released, current := binaries(b)
	for _, primaries := range []int{1, 3} {
		b.Run(fmt.Sprint(primaries, "-primaries"), func(b *testing.B) {
			old, now := startCounters(b, released, primaries), startCounters(b, current, primaries)
			for _, load := range [][2]string{
				{"uncontended", "CREATE (:Item {client: $client})"},
				{"contended", "MATCH (c:Counter) SET c.n = c.n + 1"},
			} {
				b.Run(load[0], func(b *testing.B) { compareCommits(b, old, now, load[1]) })
			}
		})
	}
}

func compareCommits(b *testing.B, old, now *counters, statement string) {
	old.round(b, statement) // to warm up
	now.round(b, statement)
	var ratios []float64
	oldCPU, nowCPU := old.cpuTicks(), now.cpuTicks()
	for b.Loop() {
		took := old.round(b, statement)
		tookNow := now.round(b, statement) + now.round(b, statement) // in the middle, so that a drift cancels out
		ratios = append(ratios, float64(took+old.round(b, statement))/float64(tookNow))
	}
	slices.Sort(ratios)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(ratios[len(ratios)/2], "rate-ratio")
	if used := old.cpuTicks() - oldCPU; used > 0 {
		b.ReportMetric((now.cpuTicks()-nowCPU)/used, "cpu-ratio")
	}
}

// counters is a cluster with one Counter node, and a driver for each server.
type counters struct {
	servers []*server
	drivers []neo4j.DriverWithContext
}

func startCounters(b *testing.B, binary string, primaries int) *counters {
	c := &counters{servers: newCluster(b, primaries, 0)}
	for _, s := range c.servers {
		s.start(binary)
	}
	for _, s := range c.servers {
		s.awaitAvailable()
		c.drivers = append(c.drivers, s.driver("bolt", "neo4j"))
	}
	mustQuery(b, c.drivers[0], "neo4j", "CREATE (:Counter {n: 0})")
	return c
}

// round spreads the clients evenly over the servers, whichever leads.
func (c *counters) round(b *testing.B, statement string) time.Duration {
	began := time.Now()
	var clients sync.WaitGroup
	for client := range (commitClients + len(c.drivers) - 1) / len(c.drivers) * len(c.drivers) {
		clients.Go(func() {
			session := c.drivers[client%len(c.drivers)].NewSession(b.Context(), neo4j.SessionConfig{DatabaseName: "neo4j"})
			defer func() { _ = session.Close(b.Context()) }()
			for range commitsPerClient {
				result, err := session.Run(b.Context(), statement, map[string]any{"client": client})
				if _, err := neo4j.CollectWithContext(b.Context(), result, err); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	clients.Wait()
	return time.Since(began)
}

// cpuTicks returns the user and system time of all servers, or 0 where there is no /proc.
func (c *counters) cpuTicks() (ticks float64) {
	for _, s := range c.servers {
		_, cpu, err := s.process.Usage()
		if err != nil {
			return 0
		}
		ticks += float64(cpu / (10 * time.Millisecond))
	}
	return ticks
}
