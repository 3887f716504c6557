package node_test

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v5/neo4j"

	"graticule/graphstore"
	"graticule/replication"
	"graticule/replication/consensus"
	"graticule/status"
)

// laterVersion stands for a newer server: it accepts every entry, and leaves the store as it is.
type laterVersion struct{ *graphstore.Store }

func (laterVersion) Apply(entries []replication.Entry) ([]replication.Result, error) {
	return make([]replication.Result, len(entries)), nil
}

func (laterVersion) Checkpoint(string) (replication.Position, error) {
	return replication.Position{}, errors.ErrUnsupported
}

func (laterVersion) Dial(context.Context, string) (net.Conn, error) { return nil, net.ErrClosed }

// commitUnknownOperation appends a changeset that this version cannot decode to the log of a stopped single server.
func commitUnknownOperation(t *testing.T, dataDir, server, database string) {
	t.Helper()
	dir := filepath.Join(dataDir, "databases", database)
	log, logErr := consensus.OpenLogDB(consensus.LogConfig{Dir: filepath.Join(dataDir, "raft")})
	store, err := graphstore.Open(graphstore.Config{Dir: filepath.Join(dir, "store")})
	if err := errors.Join(err, logErr); err != nil {
		t.Fatal(err)
	}
	group, err := consensus.Open(consensus.Config{Group: database, Server: server, Log: log,
		Dir: filepath.Join(dir, "snapshots"), Machine: laterVersion{store}, Network: laterVersion{}})
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, time.Minute, "the group has a leader", func() bool { _, ready := group.LeaderReady(); return ready })
	c := graphstore.Commit{Changeset: []byte{1, 0, 0, 0, 200}}
	env := replication.Envelope{Kind: replication.KindChangeset, Term: group.Term(), Payload: c.Payload()}
	_, _, err = group.Propose(env.Append(nil)).Wait(t.Context())
	if err := errors.Join(err, group.Close(), store.Close(), log.Close()); err != nil {
		t.Fatal(err)
	}
}

func TestAnUndecodableEntryQuarantinesOneReplica(t *testing.T) {
	if simulated(t, TestAnUndecodableEntryQuarantinesOneReplica) {
		return
	}
	c := startCluster(t, "eu")
	m := c.members[0]
	d := c.driver("bolt", m)
	c.run(d, "CREATE DATABASE orders WAIT", nil)
	c.run(d, "CREATE (:N)", nil, neo4j.ExecuteQueryWithDatabase("orders"))
	server := c.value(d, "SHOW SERVERS YIELD serverId").(string)
	database := c.value(d, "SHOW DATABASE orders YIELD databaseID").(string)
	m.stop()
	commitUnknownOperation(t, m.cfg.DataDir, server, database)
	c.restart()

	d = c.driver("bolt", m)
	eventually(t, time.Minute, "the replica is quarantined", func() bool {
		row := c.run(d, "SHOW DATABASE orders YIELD currentStatus, statusMessage", nil)[0]
		return row[0] == "quarantined" && strings.Contains(row[1].(string), "unknown operation 200")
	})
	if code := c.code(d, neo4j.SessionConfig{DatabaseName: "orders"}, "MATCH (n) RETURN n"); code != status.DatabaseUnavailable {
		t.Errorf("a read of the stopped replica gave %q", code)
	}
	c.run(d, "CREATE (:OtherDatabasesGoOn)", nil)
	c.run(d, "CALL dbms.unquarantineDatabase('"+server+"', 'orders')", nil)
}
