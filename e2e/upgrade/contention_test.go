package upgrade

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"
)

const roundTrip = 40 * time.Millisecond

// BenchmarkContention times bulk statements alone and beside a client of the leader that inserts nodes, in turns.
// "of-target" is the contended median over 5 times the median alone plus 3 round trips. ITEMS sets the number of nodes.
func BenchmarkContention(b *testing.B) {
	_, current := binaries(b)
	items := cmp.Or(os.Getenv("ITEMS"), "20000")
	leader, follower := startDistantPrimaries(b, current)
	for _, at := range []struct {
		name   string
		driver neo4j.DriverWithContext
	}{{"leader", leader}, {"follower", follower}} {
		for _, bulk := range []struct {
			name, text string
			managed    bool
		}{
			{"delete", "MATCH (i:Item) WITH i LIMIT " + items + " / 2 DETACH DELETE i", false},
			{"update", "MATCH (i:Item) SET i.version = rand() RETURN count(*)", false},
			{"managed-delete", "MATCH (i:Item) WITH i LIMIT " + items + " / 2 DETACH DELETE i", true},
			{"managed-update", "MATCH (i:Item) SET i.version = rand() RETURN count(*)", true},
		} {
			b.Run(at.name+"/"+bulk.name, func(b *testing.B) {
				measure := func(contended bool) time.Duration {
					mustQuery(b, at.driver, "neo4j", "CREATE (:Barrier)") // catches up with the inserts of the run before
					mustQuery(b, at.driver, "neo4j",
						"MATCH (i:Item) WITH count(i) AS n UNWIND range(n + 1, "+items+") AS id CREATE (:Item {id: id})")
					if contended {
						defer insertSteadily(b, leader)()
					}
					began := time.Now()
					text := bulk.text + " // " + began.String() // never taken for the retry of an earlier run
					if !bulk.managed {
						mustQuery(b, at.driver, "neo4j", text)
					} else if _, err := neo4j.ExecuteQuery(b.Context(), at.driver, text, nil, neo4j.EagerResultTransformer); err != nil {
						b.Fatal(err)
					}
					return time.Since(began)
				}
				var alone, contended []time.Duration
				for b.Loop() {
					alone, contended = append(alone, measure(false)), append(contended, measure(true))
				}
				b.ReportMetric(0, "ns/op")
				b.ReportMetric(float64(median(alone).Milliseconds()), "alone-ms")
				b.ReportMetric(float64(median(contended).Milliseconds()), "contended-ms")
				b.ReportMetric(float64(median(contended))/float64(5*median(alone)+3*roundTrip), "of-target")
			})
		}
	}
}

func startDistantPrimaries(b *testing.B, binary string) (leader, follower neo4j.DriverWithContext) {
	servers := newCluster(b, 3, 0)
	for _, s := range servers {
		var delays []string
		for _, other := range servers {
			if other != s {
				delays = append(delays, other.clusterListen+"="+roundTrip.String())
			}
		}
		s.start(binary, "server.cluster.emulated_round_trips="+strings.Join(delays, ","),
			"dbms.cluster.raft.leader_transfer.balancing_strategy=NO_BALANCING")
	}
	for _, s := range servers {
		s.awaitAvailable()
	}
	d := servers[0].driver("bolt", "neo4j")
	mustQuery(b, d, "neo4j", "CREATE (:Item)")
	address := mustQuery(b, d, "system", "SHOW DATABASE neo4j YIELD address, writer WHERE writer RETURN address")
	i := slices.IndexFunc(servers, func(s *server) bool { return s.bolt == address })
	if i < 0 {
		b.Fatalf("the leader is at %q", address)
	}
	return servers[i].driver("bolt", "neo4j"), servers[(i+1)%len(servers)].driver("bolt", "neo4j")
}

func insertSteadily(b *testing.B, d neo4j.DriverWithContext) (stop func()) {
	ctx, cancel := context.WithCancel(b.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		for ctx.Err() == nil {
			if _, err := query(d, "neo4j", "CREATE (:Item {id: 0})"); err != nil {
				b.Error(err)
				return
			}
		}
	})
	return func() { cancel(); wg.Wait() }
}

func median(samples []time.Duration) time.Duration {
	return slices.Sorted(slices.Values(samples))[len(samples)/2]
}
