package node_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// operator administers a cluster through one of its servers.
type operator struct {
	*cluster
	d neo4j.DriverWithContext
}

// startOperated starts servers that may all hold any role, with an operator at the first.
func startOperated(t *testing.T, grace time.Duration, regions ...string) operator {
	c := startClusterWith(t, func(_ int, cfg *node.Config) {
		cfg.ModeConstraint, cfg.SelfHealingGracePeriod = "NONE", grace
	}, regions...)
	return operator{c, c.driver("bolt", c.members[0])}
}

func (o operator) do(command string) string {
	o.t.Helper()
	return fmt.Sprint(o.run(o.d, command, nil, neo4j.ExecuteQueryWithDatabase("system")))
}

func (o operator) await(query, want string) {
	o.t.Helper()
	eventually(o.t, 2*time.Minute, query+" gives "+want, func() bool { return strings.Contains(o.do(query), want) })
}

func (o operator) refused(command, reason string) {
	o.t.Helper()
	_, err := neo4j.ExecuteQuery(o.t.Context(), o.d, command, nil, neo4j.EagerResultTransformer, neo4j.ExecuteQueryWithDatabase("system"))
	if err == nil || !strings.Contains(err.Error(), reason) {
		o.t.Fatalf("%s: %v, want %q", command, err, reason)
	}
}

// add creates nodes and returns how many the database has then.
func (o operator) add(database string, nodes int) any {
	o.t.Helper()
	query := fmt.Sprintf("FOREACH (i IN range(1, %d) | CREATE ()) WITH 1 AS one MATCH (n) RETURN count(n)", nodes)
	return o.value(o.d, query, neo4j.ExecuteQueryWithDatabase(database))
}

func (o operator) folder(m *member, database string) string {
	id := strings.Trim(o.do("SHOW DATABASE "+database+" YIELD databaseID RETURN DISTINCT databaseID"), "[]")
	return filepath.Join(m.cfg.DataDir, "databases", id)
}

const (
	replicasOfOrders = "SHOW DATABASE orders YIELD role, currentStatus AS s RETURN role, s, count(*) ORDER BY role"
	eventMessages    = "CALL dbms.cluster.events() YIELD message"
)

func TestPrimariesAreDemotedWhileStoppedAndPromotedAgain(t *testing.T) {
	if simulated(t, TestPrimariesAreDemotedWhileStoppedAndPromotedAgain) {
		return
	}
	o := startOperated(t, 0, "eu", "us", "ap")
	o.do("CREATE DATABASE orders TOPOLOGY 3 PRIMARIES WAIT")
	o.add("orders", 1)
	o.do("STOP DATABASE orders WAIT")
	o.do("ALTER DATABASE orders SET TOPOLOGY 1 PRIMARY 2 SECONDARIES")
	o.do("START DATABASE orders")
	o.await(replicasOfOrders, "[[primary online 1] [secondary online 2]]")
	o.add("orders", 1) // the secondaries get ahead of the logs that they had
	o.do("ALTER DATABASE orders SET TOPOLOGY 3 PRIMARIES")
	o.await("CALL dbms.cluster.survivability() YIELD database, survives", "[orders region]")
	if got := o.add("orders", 1); got != int64(3) {
		t.Errorf("it has %v nodes", got)
	}
}

func TestAServerWithTheOnlyCopyStaysDeallocating(t *testing.T) {
	if simulated(t, TestAServerWithTheOnlyCopyStaysDeallocating) {
		return
	}
	o := startOperated(t, 0, "eu", "us", "ap")
	o.do("ALTER DATABASE neo4j SET TOPOLOGY 1 PRIMARY SET OPTION allowedRegions ['eu']")
	o.do("CREATE DATABASE orders TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['ap']} WAIT")
	o.add("orders", 5)
	o.do("ALTER DATABASE orders REMOVE OPTION allowedRegions")
	s := o.d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "system"})
	defer func() { _ = s.Close(t.Context()) }()
	_, err := s.ExecuteWrite(t.Context(), func(tx neo4j.ManagedTransaction) (any, error) { // so the move cannot even begin
		if _, err := tx.Run(t.Context(), "DEALLOCATE DATABASES FROM SERVER 'ap-2'", nil); err != nil {
			return nil, err
		}
		_, err := tx.Run(t.Context(), "STOP DATABASE orders", nil)
		return nil, err
	})
	if err != nil {
		t.Fatal(err)
	}
	o.await(eventMessages, "ap-2 stays Deallocating: the database is stopped")
	o.refused("DROP SERVER 'ap-2'", "it is Deallocating")
	o.do("START DATABASE orders")
	o.await("SHOW SERVERS YIELD name, state", "[ap-2 Deallocated]")
	if got := o.add("orders", 1); got != int64(6) {
		t.Errorf("it has %v nodes", got)
	}

	o.members[1].stop()
	o.refused("DROP SERVER 'ap-2'", "the system database would lose its quorum. Start or drop these servers first: 'us-1'")
}

func TestCommandsThatWouldCostTheQuorumAreRefused(t *testing.T) {
	if simulated(t, TestCommandsThatWouldCostTheQuorumAreRefused) {
		return
	}
	o := startOperated(t, 0, "eu", "us", "ap")
	o.do("CREATE DATABASE orders TOPOLOGY 2 PRIMARIES OPTIONS {allowedRegions: ['eu', 'us']} WAIT")
	o.members[1].stop()
	o.refused("ALTER DATABASE neo4j SET TOPOLOGY 2 PRIMARIES SET OPTION allowedRegions ['eu', 'us']",
		"only 1 of its 2 primaries would be available. Unavailable or quarantined: 'us-1'")
	o.add("neo4j", 1)
	o.await(replicasOfOrders, "[primary leaderless 1]")
	o.do("STOP DATABASE orders")
	o.refused("ALTER DATABASE orders SET TOPOLOGY 1 PRIMARY", "no majority of the present ones answers")
}

// The stores are put back as a crash leaves them: one lacks the last commits, the other all.
func TestRecoveryKeepsWhatIsOnlyInTheLog(t *testing.T) {
	if simulated(t, TestRecoveryKeepsWhatIsOnlyInTheLog) {
		return
	}
	o := startOperated(t, 0, "eu", "us", "ap")
	survivor, lost, older := o.members[1], o.members[2], t.TempDir()
	stores := map[string]string{}
	for _, name := range []string{"old", "young"} {
		o.do("CREATE DATABASE " + name + " TOPOLOGY 2 PRIMARIES OPTIONS {allowedRegions: ['us', 'ap']} WAIT")
		o.add(name, 1)
		stores[name] = filepath.Join(o.folder(survivor, name), "store")
	}
	o.do("STOP DATABASE old WAIT")
	if err := os.CopyFS(older, os.DirFS(stores["old"])); err != nil {
		t.Fatal(err)
	}
	o.do("START DATABASE old WAIT")
	for name := range stores {
		o.add(name, 10)
	}
	lost.stop()
	survivor.stop()
	for _, err := range []error{os.RemoveAll(stores["young"]), os.RemoveAll(stores["old"]), os.CopyFS(stores["old"], os.DirFS(older))} {
		if err != nil {
			t.Fatal(err)
		}
	}
	o.start(survivor)
	o.awaitReady(survivor)
	for name := range stores {
		code, backup := o.backup(survivor, "/db/"+name+"/backup?stale=true", "neo4j", testPassword)
		file := filepath.Join(t.TempDir(), "stale.backup")
		if err := os.WriteFile(file, backup, 0o600); err != nil || code != http.StatusOK {
			t.Fatalf("the backup of %s: %d, %v", name, code, err)
		}
		o.await("SHOW SERVERS YIELD name, health", "[us-1 Available]")
		o.do(fmt.Sprintf("CREATE OR REPLACE DATABASE restored TOPOLOGY 1 PRIMARY OPTIONS {seedURI: 'file://%s', allowedRegions: ['eu']}", file))
		o.do("CALL dbms.recreateDatabase('" + name + "', {primaries: 1})")
		for _, database := range []string{"restored", name} {
			if got := o.add(database, 1); got != int64(12) {
				t.Errorf("%s from %s has %v nodes", database, name, got)
			}
		}
	}
}

func TestRecreatingARunningDatabaseLosesNoCommit(t *testing.T) {
	if simulated(t, TestRecreatingARunningDatabaseLosesNoCommit) {
		return
	}
	o := startOperated(t, 0, "eu", "us", "ap")
	var acknowledged atomic.Int64
	var done atomic.Bool
	var writer sync.WaitGroup
	defer writer.Wait()
	defer done.Store(true)
	d := o.driver("bolt", o.members[1])
	writer.Go(func() {
		for !done.Load() { // a write that fails is repeated
			if _, _, err := o.autoCommit(d, fmt.Sprintf("MERGE (:N {i: %d})", acknowledged.Load())); err == nil {
				acknowledged.Add(1)
			}
		}
	})
	writes := func() {
		want := acknowledged.Load() + 10
		eventually(t, time.Minute, "writes are acknowledged", func() bool { return acknowledged.Load() >= want })
	}
	writes()
	o.do("CALL dbms.recreateDatabase('neo4j')")
	writes()
	done.Store(true)
	writer.Wait()
	query := fmt.Sprintf("MATCH (n:N) WHERE n.i < %d RETURN count(DISTINCT n.i)", acknowledged.Load())
	if got := o.value(d, query, neo4j.ExecuteQueryWithBookmarkManager(nil)); got != acknowledged.Load() {
		t.Errorf("%v of %d commits are left", got, acknowledged.Load())
	}
}

func TestADatabaseIsNotRecreatedInTheTransactionThatMakesIt(t *testing.T) {
	if simulated(t, TestADatabaseIsNotRecreatedInTheTransactionThatMakesIt) {
		return
	}
	o := startOperated(t, 0, "eu")
	s := o.d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "system"})
	defer func() { _ = s.Close(t.Context()) }()
	_, err := s.ExecuteWrite(t.Context(), func(tx neo4j.ManagedTransaction) (any, error) {
		for range 2 {
			result, err := tx.Run(t.Context(), "CALL dbms.recreateDatabase('neo4j')", nil)
			if err == nil {
				_, err = result.Consume(t.Context())
			}
			if err != nil {
				return nil, err
			}
		}
		return nil, nil
	})
	if err == nil || !strings.Contains(err.Error(), "Commit it first") {
		t.Errorf("got %v", err)
	}
}

func TestHealingPassesOverAFullServer(t *testing.T) {
	if simulated(t, TestHealingPassesOverAFullServer) {
		return
	}
	c := startClusterWith(t, func(_ int, cfg *node.Config) { cfg.SelfHealingGracePeriod = time.Second }, "eu", "us", "ap", "eu", "eu")
	o, lost, full := operator{c, c.driver("bolt", c.members[0])}, c.members[3], c.members[4]
	o.do("ALTER SERVER 'eu-4' SET OPTIONS {modeConstraint: 'SECONDARY', deniedDatabases: ['orders']}")
	o.do("CREATE DATABASE orders TOPOLOGY 1 PRIMARY 1 SECONDARY OPTIONS {allowedRegions: ['eu']} WAIT")
	o.do("ALTER DATABASE orders REMOVE OPTION allowedRegions")
	o.do("ALTER SERVER 'eu-4' SET OPTIONS {modeConstraint: 'SECONDARY'}")
	o.do("CALL dbms.cluster.cordonServer('eu-3')") // a busy machine must not start the repair early
	full.stop()
	full.cfg.Disk.Low = 1 << 60
	o.start(full)
	o.await("SHOW SERVERS YIELD name, health", "[eu-4 Available]")
	o.do("CALL dbms.cluster.uncordonServer('eu-3')")
	lost.stop()
	o.await(eventMessages, "and no server can take its secondary; eu-4 has a full or slow disk")
	o.do("ALTER SERVER 'us-1' SET OPTIONS {modeConstraint: 'NONE', allowedDatabases: ['orders', 'neo4j']}")
	o.await("SHOW SERVERS YIELD name, hosting WHERE 'orders' IN hosting RETURN name", "[[eu-0] [us-1]]")
}

func TestAServerThatLeavesTheAllowedRegionsGivesUpItsReplicas(t *testing.T) {
	if simulated(t, TestAServerThatLeavesTheAllowedRegionsGivesUpItsReplicas) {
		return
	}
	o := startOperated(t, -1, "eu", "us", "ap")
	moved := o.members[2]
	o.do("CREATE DATABASE voter TOPOLOGY 3 PRIMARIES OPTIONS {allowedRegions: ['eu', 'us', 'ap']} WAIT")
	o.do("CREATE DATABASE reader TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['eu', 'ap'], secondariesPerRegion: {ap: 1}} WAIT")
	o.do("CREATE DATABASE lone TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['ap']} WAIT")
	o.add("lone", 5)
	o.do("ALTER DATABASE lone SET OPTION allowedRegions ['ap', 'us']")
	moved.stop()
	moved.cfg.Region = "sa"
	o.start(moved)
	o.awaitReady(moved)
	for _, name := range []string{"voter", "reader"} {
		o.add(name, 1)
		eventually(t, time.Minute, name+" is deleted", func() bool {
			_, err := os.Stat(o.folder(moved, name))
			return os.IsNotExist(err)
		})
	}
	for _, name := range []string{"lone", "reader", "voter"} {
		o.await("CALL dbms.cluster.survivability() YIELD database, satisfied, reason", name+" false region 'sa' of ap-2 is not allowed")
	}
	o.await("SHOW DATABASE lone YIELD currentStatus, statusMessage", "[[offline The database does not allow region 'sa'")
	o.await(eventMessages, "self-healing is off: run REALLOCATE DATABASES")
	if code := o.code(o.driver("bolt", moved), neo4j.SessionConfig{DatabaseName: "lone"}, "MATCH (n) RETURN n"); code == "" {
		t.Error("the last copy is served")
	}

	o.do("REALLOCATE DATABASES")
	o.await("SHOW SERVERS YIELD name, hosting WHERE 'lone' IN hosting RETURN name", "[[us-1]]")
	if got := o.add("lone", 1); got != int64(6) {
		t.Errorf("the last copy had %v nodes", got)
	}
}
