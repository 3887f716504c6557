package admin

import (
	"context"
	"errors"
	"fmt"

	"graticule/catalog"
	"graticule/cypher"
	"graticule/cypher/ast"
	"graticule/cypher/notice"
	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/replication/consensus"
	"graticule/status"
)

// outcome is what a command gives: rows, if it has any, how many changes it made, and hints.
type outcome struct {
	columns []string
	rows    [][]graph.Value
	updates int64
	notes   []status.Notification

	database   *catalog.Database // to wait for, as wait says
	wait       ast.Wait
	everywhere bool // the database is a composite

	awaitsArchive bool // of that database; see awaitArchive
	fences        bool // it makes that database read-only; see enforceReadOnly
}

// Admin executes a command that changes the catalog.
func (c *commander) Admin(ctx context.Context, cmd ast.Command, params *graph.Map) (cypher.AdminResult, error) {
	version := c.t.Version()
	out, err := c.carryOut(ctx, func(a *administration) (outcome, error) {
		a.params, a.version = params, version
		out, err := a.do(cmd)
		out.notes = append(out.notes, a.step.archiving.behind...)
		return out, err
	})
	if err == nil && out.wait.Wait {
		var arrivals []arrival
		if out.everywhere {
			arrivals, err = c.waitEverywhere(ctx, out.wait)
		} else {
			arrivals, err = c.wait(ctx, out.database, out.wait)
		}
		out.tell(arrivals, version)
	}
	if err == nil && out.awaitsArchive {
		out.notes = append(out.notes, c.awaitArchive(ctx, out.database.ID)...)
	}
	return cypher.AdminResult{Columns: out.columns, Rows: out.rows, Updates: out.updates, Notes: out.notes}, err
}

// do carries the command out.
func (a *administration) do(cmd ast.Command) (outcome, error) {
	if err := a.permitted(cmd); err != nil {
		return outcome{}, err
	}
	switch cmd := cmd.(type) {
	case *ast.CreateDatabase:
		return a.createWithArchives(cmd)
	case *ast.AlterDatabase:
		return a.alterWithArchives(cmd)
	case *ast.DropDatabase:
		out, err := a.dropDatabase(cmd)
		if err == nil {
			err = a.refuseLoss(a.state.Database(a.name(cmd.Name)), "delete", "remove its option "+optionArchive+" first")
		}
		return out, err
	case *ast.StartDatabase:
		a.beforeStart(a.state.Find(a.name(cmd.Name)))
		return a.setOffline(cmd.Name, cmd.Wait, false)
	case *ast.StopDatabase:
		a.beforeStop(a.state.Find(a.name(cmd.Name)))
		return a.setOffline(cmd.Name, cmd.Wait, true)
	case *ast.CreateAlias:
		return a.createAlias(cmd)
	case *ast.AlterAlias:
		return a.alterAlias(cmd)
	case *ast.DropAlias:
		return a.dropAlias(cmd)
	case *ast.CreateUser:
		return a.createUser(cmd)
	case *ast.AlterUser:
		return a.alterUser(cmd)
	case *ast.DropUser:
		return a.dropUser(cmd)
	case *ast.RenameUser:
		return a.renameUser(cmd)
	case *ast.SetOwnPassword:
		return a.setOwnPassword(literal(cmd.From, a.params), literal(cmd.To, a.params))
	case *ast.CreateRole:
		return a.createRole(cmd)
	case *ast.DropRole:
		return a.dropRole(cmd)
	case *ast.RenameRole:
		return a.renameRole(cmd)
	case *ast.GrantRoles:
		return a.grantRoles(cmd)
	case *ast.GrantPrivilege:
		return a.grantPrivilege(cmd)
	case *ast.EnableServer:
		return a.enableServer(cmd)
	case *ast.AlterServer:
		return a.alterServer(cmd)
	case *ast.RenameServer:
		return a.renameServer(cmd)
	case *ast.DropServer:
		return a.dropServer(cmd)
	case *ast.Deallocate:
		return a.deallocate(cmd)
	case *ast.Reallocate:
		return a.reallocate(cmd.DryRun)
	}
	return outcome{}, status.New(status.UnsupportedOperation, "51N26", "This administration command is not available.")
}

// change makes a change of the state at hand part of the command.
func (a *administration) change(c catalog.Command) (outcome, error) {
	a.command = a.command.Then(c)
	return outcome{updates: 1}, nil
}

// cordoned gives the hint that servers are kept out of what is being placed, if any are.
func (a *administration) cordoned() []status.Notification {
	var names []string
	for _, srv := range a.state.Roster() {
		if srv.State == "Cordoned" {
			names = append(names, srv.Name)
		}
	}
	if len(names) == 0 {
		return nil
	}
	return []status.Notification{notice.CordonedServers(names)}
}

func (a *administration) name(t ast.Text) string { return name(t, a.params) }

func adminFailure(err error) error {
	if status.As(err) != nil {
		return err
	}
	if _, impossible := errors.AsType[*catalog.PolicyError](err); impossible {
		return status.New(status.ArgumentError, "51N41", "The placement options cannot be satisfied: %v.", err)
	}
	var topology *catalog.TopologyError
	if errors.As(err, &topology) {
		return status.New(status.ArgumentError, "51N41", "%v", err)
	}
	switch {
	case errors.Is(err, catalog.ErrDatabaseExists):
		return status.New("Neo.ClientError.Database.ExistingDatabaseFound", "42N11", "Failed to create the specified database: Database already exists.")
	case errors.Is(err, catalog.ErrDatabaseNotFound):
		return status.New(status.DatabaseNotFound, "22N51", "Database does not exist.")
	case errors.Is(err, catalog.ErrUserExists):
		return status.New(status.ArgumentError, "42N12", "Failed to create the specified user: User already exists.")
	case errors.Is(err, catalog.ErrUserNotFound):
		return status.New(status.ArgumentError, "42N09", "Failed to change the specified user: User does not exist.")
	case errors.Is(err, catalog.ErrServerNotFound):
		return status.New(status.ArgumentError, "22N00", "No server of this name or id is known; see SHOW SERVERS.")
	case errors.Is(err, catalog.ErrServerAmbiguous):
		return status.New(status.ArgumentError, "22N00", "Several servers have this name. Give the id of the one you mean instead: SHOW SERVERS YIELD name, serverId, health.")
	case errors.Is(err, consensus.ErrNotLeader), errors.Is(err, failure.ErrNoAnswer):
		return status.New(status.LeaderSwitch, "51N34", "The system database has no leader now, and nothing was changed. Run the command again; if that does not help, too many of its primaries are away: start the servers that SHOW SERVERS calls Unavailable.")
	case errors.Is(err, catalog.ErrChanged):
		return status.New("Neo.TransientError.Database.DatabaseUnavailable", "51N33", "Other administration commands kept changing what this one is about; nothing was done. Run it again.")
	}
	return fmt.Errorf("change the system database: %w", err)
}
