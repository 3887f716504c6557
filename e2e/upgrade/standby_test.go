package upgrade

import (
	"fmt"
	"os/exec"
	"syscall"
	"testing"
)

// A standby is upgraded first and follows the release. Then the source is, one server at a time and under load.
func TestRollingUpgradeWithAnArchiveAndAStandby(t *testing.T) {
	released, current := binaries(t)
	if releasedLevel < "3" {
		t.Skip("the release has no archives")
	}
	source, standby, archive := newCluster(t, 3, 1), newCluster(t, 1, 0)[0], "file://"+t.TempDir()+"/archive"
	standby.start(released)
	for _, s := range source {
		s.start(released)
	}
	for _, s := range append([]*server{standby}, source...) {
		s.awaitAvailable()
	}
	a, b := source[0].driver("bolt", "neo4j"), standby.driver("bolt", "neo4j")
	awaitRows(t, a, "system", levelQuery, releasedLevel)
	awaitRows(t, b, "system", levelQuery, releasedLevel)
	mustQuery(t, a, "neo4j", "CREATE (:Counter {n: 0})")
	mustQuery(t, a, "system", "ALTER DATABASE neo4j SET OPTION archiveURI '"+archive+"'")
	mustQuery(t, a, "system", "CALL dbms.archive.flush('neo4j')")
	follow := func(name string) {
		mustQuery(t, b, "system", "CREATE REPLICA DATABASE "+name+" OPTIONS {replicaConfig: {pullURI: '"+archive+"'}} WAIT")
	}
	follow("early")
	writers := startLoad(t, source)
	follows := func() {
		t.Helper()
		writers.awaitProgress(t)
		var txn string
		eventually(t, "flush", func() (err error) {
			txn, err = query(a, "system", "CALL dbms.archive.flush('neo4j')")
			return err
		})
		awaitRows(t, b, "system", "CALL dbms.archive.standbys() YIELD lastCommittedTxn, error "+
			"RETURN DISTINCT lastCommittedTxn >= "+txn+", error", "true <nil>")
	}
	upgrade := func(s *server, signal syscall.Signal) {
		s.stop(signal)
		s.start(current)
		s.awaitAvailable()
		follows()
	}

	upgrade(standby, syscall.SIGTERM)
	awaitRows(t, b, "system", levelQuery, currentLevel)
	follow("between")
	for i, s := range []*server{source[3], source[1], source[0], source[2]} { // the uploader first
		upgrade(s, []syscall.Signal{syscall.SIGTERM, syscall.SIGKILL}[i%2])
	}
	awaitRows(t, a, "system", levelQuery, currentLevel)
	follows()
	follow("late")
	upgrade(source[3], syscall.SIGKILL)
	upgrade(standby, syscall.SIGKILL)
	writers.stop()

	mustQuery(t, a, "system", "ALTER DATABASE neo4j SET ACCESS READ ONLY")
	awaitRows(t, a, "system", "CALL dbms.archive.status() YIELD restorable, gaps, error", "true [] <nil>")
	awaitRows(t, a, "system", "CALL dbms.cluster.checkConsistency('neo4j') YIELD status RETURN status, count(*)", "consistent 4")
	if out, err := exec.CommandContext(t.Context(), current, "backup", "drill", archive).CombinedOutput(); err != nil {
		t.Errorf("drill: %v\n%s", err, out)
	}
	mustQuery(t, b, "system", "CREATE DATABASE restored OPTIONS {seedURI: '"+archive+"'} WAIT")
	for _, name := range []string{"early", "between", "late"} {
		if got := mustQuery(t, b, "system", "CALL dbms.promoteReplicaDatabase('"+name+"', {planned: true}) YIELD warnings"); got != "[]" {
			t.Errorf("the promotion of %s warns: %s", name, got)
		}
	}
	n := writers.total()
	for _, name := range []string{"early", "between", "late", "restored"} {
		awaitRows(t, b, name, "MATCH (c:Counter), (w:Write) RETURN c.n, count(w), count(DISTINCT w.key)", fmt.Sprint(n, n, n))
	}
}
