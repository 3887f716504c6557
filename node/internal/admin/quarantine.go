package admin

import (
	"context"
	"strings"

	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/internal/history"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/status"
)

// Operations of dbms.unquarantineDatabase. The part of a primary in its raft group cannot
// be replaced: it would forget how it has voted.
const (
	keepStore    = "keepStateKeepStore"
	replaceStore = "replaceStateReplaceStore"
	acceptLoss   = "acceptDataLoss" // a database's only primary leads, although secondaries may have more
)

// unquarantine is about a copy that cannot be opened. That is tried again each second
// anyway; what can be asked for is to make the copy anew.
func (n *Service) unquarantine() *exec.Procedure {
	return exec.Declare("DBMS", "dbms.unquarantineDatabase(server :: STRING, database :: STRING, operation = "+keepStore+" :: STRING)", "Opens a copy again that could not be opened; with '"+replaceStore+"' its files are set aside, and it is made anew from its log or from the primaries.", func(c *exec.ProcedureContext, a []graph.Value) ([][]graph.Value, error) {
		operation := keepStore
		if a[2].Kind() == graph.KindString {
			operation = a[2].AsString()
		}
		if operation != keepStore && operation != replaceStore && operation != acceptLoss {
			return nil, status.New(status.ArgumentError, "22N04", "The operation '%s' is not available; use '%s', '%s' or '%s'.", operation, keepStore, replaceStore, acceptLoss)
		}
		return nil, n.liftQuarantine(c.Context, textOf(a[0]), textOf(a[1]), operation)
	}).ForAdmins()
}

func (n *Service) liftQuarantine(ctx context.Context, server, database, operation string) error {
	state, _ := n.Catalog.State()
	srv, err := state.Server(server)
	if err != nil {
		return adminFailure(err)
	}
	d := state.Find(database)
	if d == nil {
		return status.New(status.DatabaseNotFound, "22N51", "Database does not exist. Database name: '%s'.", database)
	}
	why := n.Replicas.Statuses(ctx)[srv.ID][local.SystemGroup].Unopened[d.ID]
	if why == "" {
		return status.New(status.ArgumentError, "51N41", "Database '%s' is not quarantined on server '%s'.", d.Name, srv.Name)
	}
	op, diverged := "give-up", strings.HasPrefix(why, history.ErrDiverged.Error())
	switch behind := strings.HasPrefix(why, replica.ErrPrimaryBehind.Error()); {
	case behind && operation == acceptLoss:
		op = replica.OpAcceptLoss
	case behind, operation == acceptLoss:
		return invalidArgument("'%s' does not help database '%s' on server '%s': %s.", operation, d.Name, srv.Name, why)
	case operation == keepStore && !diverged && !strings.HasPrefix(why, replication.ErrStopped.Error()):
		return nil // it is tried again anyway
	case operation == keepStore:
		op = "reopen"
	case diverged && n.Replicas.MembersOf(ctx, d) == nil:
		return invalidArgument("Database '%s' has no leader whose side server '%s' could take.", d.Name, srv.Name)
	}
	ask := peer.Request{Op: op, Database: d.ID, From: n.ID}
	if srv.ID == n.ID {
		_, err = n.Peers.Answer(ctx, ask)
		return err
	}
	var done bool
	return n.Peers.Call(ctx, srv.ID, ask, &done)
}
