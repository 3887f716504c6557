package admin

import (
	"cmp"
	"context"
	"reflect"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"graticule/catalog"
	"graticule/cypher/apoc"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/node/internal/failure"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/trigger"
	"graticule/replication"
	"graticule/status"
)

const (
	spreadTimeout = 30 * time.Second
	spreadPause   = 20 * time.Millisecond
)

// Triggers is the apoc.TriggerStore in the catalog.
type Triggers struct {
	Service *Service
	Runner  *trigger.Runner
	Allowed bool // apoc.trigger.enabled
}

// Enabled implements apoc.TriggerStore.
func (s Triggers) Enabled() bool { return s.Allowed }

// Database implements apoc.TriggerStore.
func (Triggers) Database(c *exec.ProcedureContext) string {
	return c.Server.(interface{ Database() string }).Database()
}

func (s Triggers) commander(c *exec.ProcedureContext) *commander {
	return &commander{s.Service, c.Server.(Caller)}
}

// List implements apoc.TriggerStore.
func (s Triggers) List(c *exec.ProcedureContext, database string) ([]apoc.Trigger, bool) {
	if s.Database(c) == local.SystemGroup {
		s.Service.System.CatchUp(c.Context)
	}
	d := s.commander(c).view().Find(database)
	if d == nil {
		return nil, false
	}
	return decodeTriggers(d.Triggers), true
}

func decodeTriggers(stored []catalog.Trigger) (out []apoc.Trigger) {
	for _, t := range stored {
		out = append(out, apoc.Trigger{
			Name: t.Name, Statement: t.Statement, Phase: t.Phase, Paused: t.Paused, Language: t.Language,
			Selector: trigger.Decode(t.Selector), Params: trigger.Decode(t.Params),
		})
	}
	return out
}

func encodeTriggers(triggers []apoc.Trigger) (out []catalog.Trigger) {
	for _, t := range triggers {
		out = append(out, catalog.Trigger{
			Name: t.Name, Statement: t.Statement, Phase: t.Phase, Paused: t.Paused, Language: t.Language,
			Selector: peer.Encoding.Append(nil, t.Selector), Params: peer.Encoding.Append(nil, t.Params),
		})
	}
	return out
}

// Check implements apoc.TriggerStore.
func (s Triggers) Check(c *exec.ProcedureContext, database string, t apoc.Trigger) error {
	state := s.commander(c).view()
	if err := state.Require(replication.Level3, "a trigger"); err != nil {
		return failure.Of(err)
	}
	d := state.Find(database)
	if d == nil {
		return adminFailure(catalog.ErrDatabaseNotFound)
	}
	return s.Runner.Check(t.Statement, t.Phase, cmp.Or(t.Language, d.Language))
}

// Language returns the version of Cypher that the call states, or else the present default of the database. That of
// system, where the call runs, would say nothing about the trigger.
func (s Triggers) Language(c *exec.ProcedureContext, database string) int {
	state := s.commander(c).view()
	d := state.Find(database)
	if d == nil || state.Level() < replication.Level4 {
		return 0
	}
	return cmp.Or(c.Server.(interface{ StatedLanguage() int }).StatedLanguage(), d.Language, 5)
}

// keepTriggerLanguages gives the triggers without a version of Cypher the one they had, if d has a new default.
func (a *administration) keepTriggerLanguages(d *catalog.Database) {
	old := a.state.ByID(d.ID)
	if old.Language == d.Language || a.state.Level() < replication.Level4 {
		return
	}
	d.Triggers = slices.Clone(d.Triggers)
	for i := range d.Triggers {
		d.Triggers[i].Language = cmp.Or(d.Triggers[i].Language, old.Language, 5)
	}
}

// Change implements apoc.TriggerStore.
func (s Triggers) Change(c *exec.ProcedureContext, database string, change apoc.TriggerChange) ([][]graph.Value, error) {
	out, err := s.commander(c).carryOut(c.Context, func(a *administration) (outcome, error) {
		old := a.state.Find(database)
		if old == nil {
			return outcome{}, catalog.ErrDatabaseNotFound
		}
		triggers, rows := change(decodeTriggers(old.Triggers))
		d := *old
		d.Triggers = encodeTriggers(triggers)
		if bytes := catalog.TriggerBytes(d.Triggers); bytes > catalog.TriggerBytesMax {
			return outcome{}, status.New(status.ArgumentError, "22N04",
				"The triggers of a database may take %d KiB together, and these would take %d KiB.",
				catalog.TriggerBytesMax>>10, bytes>>10)
		}
		if len(rows) > 0 && len(triggers) > 0 || !reflect.DeepEqual(d.Triggers, old.Triggers) { // a repeated call waits again
			a.command = a.command.Then(catalog.Command{AlterDatabase: &d})
			a.step.spreads = true
		}
		return outcome{rows: rows}, nil
	})
	return out.rows, err
}

// spread waits until every live server has applied the change at index, if a step needs that.
func (d *Draft) spread(ctx context.Context, n *Service, index uint64) error {
	if !slices.ContainsFunc(d.steps, func(s *step) bool { return s.spreads }) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, spreadTimeout)
	defer cancel()
	var group errgroup.Group
	for _, server := range d.state.Servers {
		group.Go(func() error {
			for server.State != "Free" && n.lacks(ctx, server.ID, index) {
				if !local.Sleep(ctx, spreadPause) {
					return status.New(status.DatabaseUnavailable, "08N09", "The change of triggers is stored, but server '%s' "+
						"has not confirmed it. Run the procedure again to wait longer.", server.Name)
				}
			}
			return nil
		})
	}
	return group.Wait()
}

// lacks reports whether a server is alive, and not known to have applied an index of the system database.
func (n *Service) lacks(ctx context.Context, server string, index uint64) bool {
	if server == n.ID {
		return n.Catalog.Applied().Index < index
	}
	for _, m := range n.Members.Topology().Alive() {
		if m.ID == server {
			ctx, cancel := context.WithTimeout(ctx, local.StatusTimeout)
			var statuses map[string]struct{ Applied uint64 }
			err := n.Peers.Call(ctx, server, peer.Request{Op: "status"}, &statuses)
			cancel()
			return err != nil || statuses[local.SystemGroup].Applied < index
		}
	}
	return false
}
