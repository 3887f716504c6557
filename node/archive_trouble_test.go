package node_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/node"
)

// The archives are at mount points, which stay as empty folders while their file system is away.
func TestUnmountedArchiveIsAnOutage(t *testing.T) {
	if simulated(t, TestUnmountedArchiveIsAnOutage) {
		return
	}
	s, dir := startSite(t, nil, "eu"), t.TempDir()
	const status = "CALL dbms.archive.status() YIELD error, restorable, gaps RETURN "
	const failing, working = status + "error CONTAINS 'it had one'", status + "error IS NULL AND restorable AND gaps = []"
	move := func(from, to string) {
		t.Helper()
		if err := os.RemoveAll(dir + to); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(dir+from, dir+to); err != nil {
			t.Fatal(err)
		}
		if err := os.Mkdir(dir+from, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"neo4j", "system"} {
		s.do("system", "ALTER DATABASE %s SET OPTION archiveURI 'file://%s/%[1]s'", name, dir)
	}
	s.awaits("system", working, "[true][true]")
	move("/neo4j", "/neo4j.away")
	move("/system", "/system.away")
	s.do("neo4j", "CREATE (:N)")
	s.do("system", "CREATE ROLE later")
	s.awaits("system", failing, "[true][true]")
	s.restart()
	s.awaits("system", failing, "[true][true]")

	move("/neo4j.away", "/neo4j")
	s.do("system", "ALTER DATABASE system REMOVE OPTION archiveURI")
	s.do("system", "ALTER DATABASE system SET OPTION archiveURI 'file://%s/system'", dir)
	s.awaits("system", working, "[true][true]")
	s.do("system", "CREATE DATABASE copy OPTIONS {seedURI: 'file://%s/neo4j'} WAIT", dir)
	s.holds("copy", 1)
}

func TestArchiveTellsThatItsSourceHasLeft(t *testing.T) {
	if simulated(t, TestArchiveTellsThatItsSourceHasLeft) {
		return
	}
	s, dir := startSite(t, nil, "eu"), t.TempDir()
	const follow = "CREATE OR REPLACE REPLICA DATABASE follower OPTIONS {replicaConfig: {pullURI: 'file://%s/%s'}, " +
		"archiveURI: 'file://%[1]s/own', txLogEnrichment: 'FULL'} WAIT"
	const problem = "CALL dbms.archive.standbys() YIELD error RETURN error CONTAINS '%s'"
	s.do("system", "CREATE DATABASE orders OPTIONS {archiveURI: 'file://%s/first'} WAIT", dir)
	s.do("orders", "CREATE (:N)")
	s.do("system", follow, dir, "first")

	s.do("system", "ALTER DATABASE orders SET ACCESS READ ONLY")
	s.do("system", "ALTER DATABASE orders SET OPTION archiveURI 'file://%s/second'", dir)
	s.do("system", "ALTER DATABASE orders SET ACCESS READ WRITE")
	s.awaits("system", fmt.Sprintf(problem, "it has another archiveURI"), "[true]")
	s.do("orders", "CREATE (:N)")
	s.refuses("no longer writes", "system", "CALL dbms.promoteReplicaDatabase('follower', {planned: true})")
	s.refuses("no longer writes", "system", "CREATE DATABASE copy OPTIONS {seedURI: 'file://%s/first', seedRestoreUntil: '%s'}",
		dir, time.Now().Format(time.RFC3339Nano))
	s.prints("No longer written since", "backup", "inspect", dir+"/first")

	// The source comes back, to an archive whose hashes are lost.
	hashes, _ := filepath.Glob(dir + "/first/*/hash")
	if err := os.RemoveAll(hashes[0]); err != nil {
		t.Fatal(err)
	}
	s.do("system", "ALTER DATABASE orders SET OPTION archiveURI 'file://%s/first'", dir)
	s.awaits("system", "CALL dbms.archive.standbys() YIELD error, lastCommittedTxn", fmt.Sprint([]any{nil, s.flush("orders")}))
	s.holds("follower", 2)
	s.awaits("follower", "CALL db.cdc.earliest() YIELD id CALL db.cdc.query(id) YIELD event RETURN count(*)", "[1]")

	s.do("system", follow, dir, "first") // with the location that it has not used yet
	s.do("system", "STOP DATABASE orders")
	s.do("system", "DROP DATABASE orders")
	s.awaits("system", fmt.Sprintf(problem, "it was dropped"), "[true]")
	if got := s.do("system", "CALL dbms.promoteReplicaDatabase('follower') YIELD warnings RETURN size(warnings)"); got != "[1]" {
		t.Errorf("%s warnings", got)
	}
	s.do("system", "CREATE DATABASE orders OPTIONS {seedURI: 'file://%s/first'} WAIT", dir)
	s.holds("orders", 2)
}

func TestIdleArchiveGetsTheHashThatItLacks(t *testing.T) {
	if simulated(t, TestIdleArchiveGetsTheHashThatItLacks) {
		return
	}
	s, dir := startSite(t, nil, "eu"), t.TempDir()
	s.do("system", "ALTER DATABASE neo4j SET OPTION archiveURI 'file://%s'", dir)
	s.flush("neo4j")
	s.do("system", "ALTER DATABASE neo4j REMOVE OPTION archiveURI")
	s.awaits("system", "CALL dbms.archive.status() YIELD database RETURN count(*)", "[0]")
	hashes, _ := filepath.Glob(dir + "/*/hash")
	if err := os.RemoveAll(hashes[0]); err != nil {
		t.Fatal(err)
	}
	s.do("system", "ALTER DATABASE neo4j SET OPTION archiveURI 'file://%s'", dir)
	eventually(t, time.Minute, "a drill passes", func() bool {
		_, err := s.command("backup", "drill", dir, "--scratch", t.TempDir())
		return err == nil
	})
}

// Drivers run most commands in explicit transactions, and a switchover may follow as soon as the commit returns.
func TestReadOnlyInATransactionWaitsForTheArchive(t *testing.T) {
	if simulated(t, TestReadOnlyInATransactionWaitsForTheArchive) {
		return
	}
	s, dir := startSite(t, nil, "a"), t.TempDir()+"/orders"
	s.do("system", "CREATE DATABASE orders OPTIONS {archiveURI: 'file://%s'} WAIT", dir)
	s.flush("orders")
	if err := os.Rename(dir, dir+".away"); err != nil {
		t.Fatal(err)
	}
	const alter = "ALTER DATABASE orders SET ACCESS READ ONLY"
	session := s.d.NewSession(t.Context(), neo4j.SessionConfig{DatabaseName: "system"})
	defer func() { _ = session.Close(t.Context()) }()
	tx, err := session.BeginTransaction(t.Context())
	if err == nil {
		_, err = tx.Run(t.Context(), alter, nil)
	}
	if err == nil {
		err = tx.Commit(t.Context())
	}
	if err == nil || !strings.Contains(err.Error(), "READ ONLY is not confirmed") {
		t.Errorf("without the archive the commit gave %v", err)
	}
	s.refuses("read only", "orders", "CREATE (:N)")
	if err := os.Rename(dir+".away", dir); err != nil {
		t.Fatal(err)
	}
	s.do("system", alter)
}

// A new primary that loads from its region begins at a checkpoint, so only the old one has the log that is not archived.
func TestArchiveHasNoGapAfterItsOnlyPrimaryMoves(t *testing.T) {
	if simulated(t, TestArchiveHasNoGapAfterItsOnlyPrimaryMoves) {
		return
	}
	s := startSite(t, func(cfg *node.Config) { cfg.Archives.Interval, cfg.ModeConstraint = time.Hour, "NONE" }, "eu", "us", "us")
	dir := filepath.Join(t.TempDir(), "archive")
	const statuses = "SHOW DATABASE orders YIELD currentStatus RETURN collect(currentStatus)"
	s.do("system", "CREATE DATABASE orders TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['eu']} WAIT")
	s.do("system", "ALTER DATABASE orders SET OPTION archiveURI 'file://%s'", dir)
	s.flush("orders")
	if err := os.Rename(dir, dir+".away"); err != nil {
		t.Fatal(err)
	}
	for range 5 {
		s.do("orders", "CREATE ()")
	}
	s.do("system", "ALTER DATABASE orders REMOVE OPTION allowedRegions")
	s.do("system", "ALTER DATABASE orders SET TOPOLOGY 1 PRIMARY 1 SECONDARY WAIT")
	for _, m := range s.members[1:] { // the secondary forgets its latest entries
		m.stop()
		s.start(m)
		s.awaitReady(m)
	}
	s.awaits("system", statuses, "[[online online]]")
	time.Sleep(5 * time.Second) // simulated; all see each other again
	s.do("system", "ALTER DATABASE orders SET OPTION allowedRegions ['us']")
	eventually(t, time.Minute, "an event says why the primary stays", func() bool {
		return strings.Contains(s.do("system", "CALL dbms.cluster.events()"), "commits that the archive lacks")
	})
	if err := os.Rename(dir+".away", dir); err != nil {
		t.Fatal(err)
	}
	s.awaits("system", statuses, "[[online online]]")
	s.flush("orders")
	s.awaits("system", "CALL dbms.archive.status() YIELD gaps RETURN size(gaps)", "[0]")
}
