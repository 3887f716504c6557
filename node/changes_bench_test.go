package node_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/internal/boltclient"
)

func (c *cluster) capture(d neo4j.DriverWithContext, mode string) {
	eventually(c.t, time.Minute, "capture is "+mode, func() bool { // the format level may still be rising
		_, _, err := c.autoCommit(d, "ALTER DATABASE neo4j SET OPTION txLogEnrichment '"+mode+"'")
		return err == nil
	})
}

func median(all []time.Duration) time.Duration { return slices.Sorted(slices.Values(all))[len(all)/2] }

// BenchmarkCaptureCommits alternates the modes on one server, so that the machine's drift hits both alike.
func BenchmarkCaptureCommits(b *testing.B) {
	const items, rounds = 10_000, 7
	for _, load := range [][2]string{
		{"create", "CREATE (:Written {id: $id, name: 'a name'})"},
		{"update", "MATCH (n:Item {id: $id}) SET n.v = n.v + 1"},
		{"hot", "MATCH (n:Item {id: $id % 1}) SET n.v = n.v + 1"},
	} {
		b.Run(load[0], func(b *testing.B) {
			c := startCluster(b, "here")
			d, conns := c.driver("bolt", c.members[0]), c.connect(c.members[0], 64)
			c.run(d, "CREATE INDEX FOR (n:Item) ON (n.id)", nil)
			c.run(d, fmt.Sprintf("UNWIND range(1, %d) AS i CREATE (:Item {id: i - 1, v: 0, name: 'item ' + i})", items), nil)
			took := map[string][]time.Duration{}
			for range rounds {
				for _, mode := range []string{"OFF", "FULL"} {
					c.capture(d, mode)
					b.StartTimer()
					drive(b, conns, boltclient.Access{}, load[1], func(i int64) int64 { return i * 7919 % items })
					took[mode] = append(took[mode], b.Elapsed())
				}
			}
			for mode, all := range took {
				b.ReportMetric(float64(b.N)/median(all).Seconds(), mode+"-commits/s")
			}
		})
	}
}

// BenchmarkCaptureReads goes through Bolt with a client that decodes nothing.
func BenchmarkCaptureReads(b *testing.B) {
	c := startCluster(b, "here")
	d, conn := c.driver("bolt", c.members[0]), c.connect(c.members[0], 1)[0]
	c.capture(d, "FULL")
	do := func(b *testing.B, text string, wantRows int) time.Duration {
		s, err := boltclient.NewStatement(boltclient.Access{}, text)
		began, rows := time.Now(), 0
		if err == nil {
			rows, err = conn.Do(s)
		}
		if err != nil || rows != wantRows {
			b.Fatalf("%s: %d rows, %v", text, rows, err)
		}
		return time.Since(began)
	}
	query := func(from string) string { return "CALL db.cdc.query('" + from + "')" }
	const create = "UNWIND range(1, %d) AS i CREATE (:Item {i: i, name: 'item ' + i})"

	// A commit is acknowledged once its server has applied it, so the first poll afterwards must show it.
	b.Run("readable", func(b *testing.B) {
		var took []time.Duration
		for b.Loop() {
			from := c.changeID(d, "current")
			do(b, fmt.Sprintf(create, 1), 0)
			took = append(took, do(b, query(from), 1))
		}
		slices.Sort(took)
		b.ReportMetric(median(took).Seconds()*1e3, "p50-ms")
		b.ReportMetric(took[len(took)*99/100].Seconds()*1e3, "p99-ms")
	})
	const perCommit = 100
	var from string
	retained := 0
	for _, events := range []int{perCommit, 1_000_000} {
		for from = c.changeID(d, "current"); retained < events; retained += perCommit {
			do(b, fmt.Sprintf(create, perCommit), 0)
		}
		before := c.changeID(d, "current")
		do(b, fmt.Sprintf(create, 1), 0)
		last := c.run(d, query(before), nil)[0][0].(string) // unlike that of current, it has to be looked up
		b.Run(fmt.Sprintf("empty poll after %d", events), func(b *testing.B) {
			for b.Loop() {
				do(b, query(last), 0)
			}
		})
	}
	b.Run("stream", func(b *testing.B) {
		events := retained - perCommit + 1
		for b.Loop() {
			do(b, query(from), events)
		}
		b.ReportMetric(float64(events*b.N)/b.Elapsed().Seconds(), "events/s")
	})
}
