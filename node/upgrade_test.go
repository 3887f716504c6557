package node_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/graphstore"
	"graticule/node"
	"graticule/replication"
	"graticule/status"
)

const clusterLevelQuery = "CALL dbms.cluster.formatLevel() YIELD clusterLevel RETURN DISTINCT clusterLevel"

func TestIdempotencyKeysArePerUserOnceTheFormatLevelRises(t *testing.T) {
	if simulated(t, TestIdempotencyKeysArePerUserOnceTheFormatLevelRises) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.MaxFormatLevel = 1 }, "eu", "eu")
	c.members[0].cfg.MaxFormatLevel = 0 // only now: it may bootstrap before it has seen the other server
	c.restart()
	d := c.driver("bolt", c.members[0])
	c.run(d, "CREATE USER ann SET PASSWORD 'long enough' CHANGE NOT REQUIRED", nil)
	c.run(d, "GRANT ROLE admin TO ann", nil)
	create := func(user, key string, want int64) {
		t.Helper()
		c.run(d, "CREATE (:N {key: $key})", map[string]any{"key": key}, neo4j.ExecuteQueryWithImpersonatedUser(user),
			neo4j.ExecuteQueryWithTransactionConfig(neo4j.WithTxMetadata(map[string]any{"idempotencyKey": key})))
		if got := c.value(d, "MATCH (n:N {key: '"+key+"'}) RETURN count(n)"); got != want {
			t.Errorf("%v nodes after %q used the key %q, want %d", got, user, key, want)
		}
	}
	create("", "old", 1)
	if code := c.code(d, neo4j.SessionConfig{}, "CALL dbms.cluster.checkConsistency('neo4j')"); !strings.Contains(code, status.UnsupportedOperation) {
		t.Errorf("a feature of level 2 at level 1: %q", code)
	}

	last := c.members[1]
	last.stop()
	if level := c.value(d, clusterLevelQuery); level != int64(1) {
		t.Fatalf("level %v while a server of level 1 is down", level)
	}
	last.cfg.MaxFormatLevel = 0
	c.start(last)
	eventually(t, time.Minute, "the level rises", func() bool { return c.value(d, clusterLevelQuery) == int64(replication.SupportedLevel()) })
	create("", "old", 1)
	create("", "new", 1)
	create("ann", "new", 2)
	c.run(d, "RENAME USER ann TO anne", nil)
	create("anne", "new", 2)
}

func TestConsistencyCheckFindsADivergedReplica(t *testing.T) {
	if simulated(t, TestConsistencyCheckFindsADivergedReplica) {
		return
	}
	// From level 4 on, a replica that has skipped an entry is quarantined before any check can name it.
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.MaxFormatLevel = 3 }, "eu", "eu", "eu")
	d := c.driver("bolt", c.members[1])
	check := func(database string) string {
		return fmt.Sprint(c.run(d, "CALL dbms.cluster.checkConsistency('"+database+"') YIELD status RETURN status", nil))
	}
	const consistent = "[[consistent] [consistent] [consistent]]"
	c.run(d, "ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY 2 SECONDARIES WAIT", nil)
	stop := c.writeSteadily(d, "CREATE (:N)")
	defer stop()
	for _, database := range []string{"neo4j", "system"} {
		if got := check(database); got != consistent {
			t.Errorf("%s: %s", database, got)
		}
	}
	stop()
	if got := check("neo4j"); got != consistent {
		t.Errorf("without writers: %s", got)
	}

	// Make one secondary skip the next entry.
	id := c.value(d, "SHOW DATABASE neo4j YIELD databaseID RETURN DISTINCT databaseID").(string)
	victim := c.members[2]
	victim.stop()
	c.run(d, "CREATE (:Missed)", nil)
	store, err := graphstore.Open(graphstore.Config{Dir: filepath.Join(victim.cfg.DataDir, "databases", id, "store")})
	if err != nil {
		t.Fatal(err)
	}
	_, err = store.Apply([]replication.Entry{{Term: store.Applied().Term, Index: store.Applied().Index + 1}})
	if err := errors.Join(err, store.Close()); err != nil {
		t.Fatal(err)
	}
	c.start(victim)
	c.awaitReady(victim)
	eventually(t, time.Minute, "the check names the replica", func() bool {
		return check("neo4j") == "[[consistent] [consistent] [diverged]]"
	})

	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+c.members[1].cfg.HTTP.Listen+"/metrics", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.SetBasicAuth("neo4j", testPassword)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	metrics, err := io.ReadAll(resp.Body)
	const want = `graticule_consistency_check_replicas{database="neo4j",status="diverged"} 1`
	if err := errors.Join(err, resp.Body.Close()); err != nil || !strings.Contains(string(metrics), want) {
		t.Errorf("the metrics lack %s (%v)", want, err)
	}
}

func TestARepeatedIdempotencyKeyIsReported(t *testing.T) {
	if simulated(t, TestARepeatedIdempotencyKeyIsReported) {
		return
	}
	c := startCluster(t, "eu")
	session := c.driver("bolt", c.members[0]).NewSession(t.Context(), neo4j.SessionConfig{})
	defer func() { _ = session.Close(t.Context()) }()
	for want := range 2 {
		r, err := session.Run(t.Context(), "CREATE (:N)", nil, neo4j.WithTxMetadata(map[string]any{"idempotencyKey": "k"}))
		if err != nil {
			t.Fatal(err)
		}
		if summary, err := r.Consume(t.Context()); err != nil || len(summary.Notifications()) != want {
			t.Errorf("run %d: %+v, %v", want+1, summary, err)
		}
	}
}
