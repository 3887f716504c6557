package controller

import (
	"context"
	"slices"

	"graticule/catalog"
	"graticule/node/internal/local"
	"graticule/replication"
)

// PublishEvents hands this server's events to the cluster's log in batches. It runs on every server.
func (n *Controller) PublishEvents(ctx context.Context) {
	for local.Sleep(ctx, local.LookAgain) {
		if n.FormatLevel() < replication.Level2 {
			continue
		}
		if events := n.Events.Take(); len(events) > 0 && n.commit(ctx, catalog.Command{Events: events}) != nil {
			n.Events.Add(events...)
		}
	}
}

// commit applies a command, and copies its events to the server's log, which keeps them for longer.
func (n *Controller) commit(ctx context.Context, c catalog.Command) error {
	if err := n.System.Change(ctx, c); err != nil {
		return err
	}
	for _, e := range c.Events {
		n.Log.Info("cluster event", "kind", e.Kind, "database", e.Database, "server", e.Server, "message", e.Message)
	}
	return nil
}

// livenessEvents reports the servers whose state differs from their last one in the log. Comparing with the log, not
// with memory, makes a new leader report what its predecessor could not, such as its own failure.
func livenessEvents(state *catalog.State, servers map[string]catalog.Liveness, now int64) (events []catalog.Event) {
	loggedDown := map[string]bool{}
	for _, e := range state.Events {
		if e.ServerID != "" {
			loggedDown[e.ServerID] = e.Kind == catalog.EventServerDown
		}
	}
	for _, srv := range state.Roster() {
		down := servers[srv.ID] >= catalog.Down
		if down == loggedDown[srv.ID] {
			continue
		}
		e := catalog.Event{Time: now, Server: srv.Name, ServerID: srv.ID}
		e.Kind, e.Message = catalog.EventServerUp, srv.Name+" is reachable again"
		if down {
			e.Kind, e.Message = catalog.EventServerDown, srv.Name+" is unreachable"
			if srv.State == "Cordoned" {
				e.Message += "; it is cordoned, so its replicas stay"
			}
		}
		events = append(events, e)
	}
	return events
}

// emptyFolderEvents reports the servers that have come back under a new id, unless the log has that already.
func emptyFolderEvents(state *catalog.State, successorOf func(id string) string, now int64) (events []catalog.Event) {
	for _, srv := range state.Roster() {
		next := state.Servers[successorOf(srv.ID)]
		if next == nil {
			continue
		}
		e := catalog.Event{Time: now, Kind: catalog.EventEmptyFolder, Server: srv.Name, Message: state.EmptyFolderMessage(srv.ID, next)}
		if !slices.ContainsFunc(state.Events, func(o catalog.Event) bool { return o.Message == e.Message }) {
			events = append(events, e)
		}
	}
	return events
}

// blockedEvents reports an impossible repair, unless it was logged since the database's last move.
func blockedEvents(state *catalog.State, r catalog.Repair, now int64) []catalog.Event {
	name := state.ByID(r.Database).Name
	for _, e := range slices.Backward(state.Events) {
		if e.Database == name && e.Message == r.Reason {
			return nil
		}
		if e.Database == name && e.Kind == catalog.EventMove {
			break
		}
	}
	return []catalog.Event{{Time: now, Kind: catalog.EventRepairBlocked, Database: name, Message: r.Reason}}
}
