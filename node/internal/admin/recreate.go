package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/graph"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/replication"
	"graticule/status"
)

// recreate makes a database anew under its name: with a seed, or with what the
// furthest of its copies has, of those on the seedingServers if some are named. It is
// for databases that have lost the majority of their primaries.
func (c *commander) recreate(ctx context.Context, name string, options *graph.Map) ([]status.Notification, error) {
	out, err := c.carryOut(ctx, func(a *administration) (outcome, error) {
		d, notes, err := a.recreateWithArchives(name, options)
		if err != nil {
			return outcome{}, err
		}
		out, err := a.change(catalog.Command{CreateDatabase: d, ReplaceExisting: true})
		out.notes = notes
		return out, err
	})
	return out.notes, err
}

// anew plans the new database and has its seed fetched.
func (a *administration) anew(name string, options *graph.Map) (*catalog.Database, error) {
	old := a.state.Find(name)
	if _, ok := a.state.Composite(name); ok {
		return nil, status.New(invalidTarget, "42N06", "Failed to recreate the specified database '%s': A composite "+
			"database stores nothing. Recreate the targets of its constituents.", name)
	}
	if old == nil {
		return nil, status.New(status.DatabaseNotFound, "22N51", "Failed to recreate the specified database '%s': Database does not exist.", name)
	}
	p, s, uri := old.Primaries, old.Secondaries, ""
	var from []string
	for i := range options.Len() {
		switch k, v := options.At(i); {
		case k == "primaries" && v.Kind() == graph.KindInt && v.AsInt() >= 1 && v.AsInt() <= primariesMax:
			p = int(v.AsInt())
		case k == "secondaries" && v.Kind() == graph.KindInt && v.AsInt() >= 0 && v.AsInt() <= secondariesMax:
			s = int(v.AsInt())
		case k == "seedURI" && v.Kind() == graph.KindString:
			uri = v.AsString()
		case k == "seedingServers" && v.Kind() == graph.KindList:
			for _, who := range v.AsList() {
				srv, err := a.state.Server(textOf(who))
				if err != nil {
					return nil, err
				}
				from = append(from, srv.ID)
			}
		default:
			return nil, status.New(status.ArgumentError, "22N04", "The option '%s' is unknown or cannot be %s. There are 'seedingServers' (names or ids; none: all), 'seedURI', 'primaries' and 'secondaries'.", k, textOf(v))
		}
	}
	// Data residency outlives a disaster. A goal that the remaining servers cannot meet must not block the recovery.
	policy := old.Policy
	if s != old.Secondaries {
		policy.SecondariesPerRegion = nil
	}
	if _, err := a.n.System.NewDatabase(a.state, old.Name, p, s, policy); err != nil {
		policy = catalog.Policy{AllowedRegions: policy.AllowedRegions}
	}
	if uri != "" {
		d, err := a.n.System.NewDatabase(a.state, old.Name, p, s, policy)
		if err != nil {
			return nil, err
		}
		d.Language, d.ReadOnly, d.Triggers, d.Capture = old.Language, old.ReadOnly, old.Triggers, old.Capture
		return d, a.fetchSeed(d, uri)
	}
	if committed, _ := a.n.Catalog.State(); committed.ByID(old.ID).ID == "" && !slices.Contains(committed.Dropped, old.ID) {
		return nil, status.New(invalidServer, "51N50",
			"Database '%s' cannot be recreated in the transaction that makes it. Commit it first.", old.Name)
	}
	d := &catalog.Database{ID: local.NewUUID(), Name: old.Name, Incarnation: uint64(time.Now().UnixNano()), Primaries: p, Secondaries: s, Language: old.Language, ReadOnly: old.ReadOnly, Policy: policy}
	d.Triggers = old.Triggers
	d.Capture = old.Capture
	if staged := a.step.seeded; staged != nil && a.step.source == old.ID && a.step.stillHeld(a.ctx) {
		d.ID, d.Incarnation = staged.ID, staged.Incarnation
		return d, a.placeAround(d, staged.Seeder)
	}
	stage := func(ctx context.Context, all replica.Holdings) error { return a.stageCopy(ctx, old, d, all, from) }
	var err error
	if a.state.Level() >= replication.Level3 {
		needed := from
		if len(from) == 0 {
			needed = old.Holders()
		}
		a.step.renew, err = a.n.Replicas.Hold(a.ctx, old, needed, stage)
	} else {
		err = stage(a.ctx, openReplicas(a.n.Replicas.Statuses(a.ctx), old))
	}
	if err != nil && status.As(err) == nil && !unplaceable(err) {
		return nil, status.New(status.ExecutionFailed, "50N42", "Failed to recreate the specified database '%s', which is unchanged: %v.", old.Name, err)
	}
	a.step.seeded, a.step.source, a.step.expiry = d, old.ID, time.Now().Add(replica.HoldMargin)
	return d, err
}

// stillHeld reports whether the source of the seed has stayed closed. The change of the catalog that has the step
// planned again may be the fence of a replica that has reopened.
func (s *step) stillHeld(ctx context.Context) bool {
	return !s.expired() && (s.renew == nil || s.renew(ctx) == nil)
}

func unplaceable(err error) bool {
	_, topology := errors.AsType[*catalog.TopologyError](err)
	_, policy := errors.AsType[*catalog.PolicyError](err)
	return topology || policy
}

// stageCopy places d around the most advanced replica of old, and has that made its seed.
func (a *administration) stageCopy(ctx context.Context, old, d *catalog.Database, all replica.Holdings, from []string) error {
	seeder, err := furthest(a.state, old, all, from)
	if err != nil {
		return err
	}
	if err := a.placeAround(d, seeder); err != nil {
		return err
	}
	payload, err := json.Marshal(replica.Seed{Copy: old.ID, Incarnation: d.Incarnation})
	if err != nil {
		return err
	}
	if err := a.n.Replicas.StageAt(ctx, seeder, d.ID, payload); err != nil {
		return fmt.Errorf("server '%s' cannot make a seed of its copy: %w", a.state.ServerName(seeder), err)
	}
	return nil
}

// placeAround places a new database so that the server with its seed is a founder.
func (a *administration) placeAround(d *catalog.Database, seeder string) (err error) {
	standing := catalog.Database{Name: d.Name, Voters: []string{seeder}, Policy: d.Policy}
	silent := a.n.Replicas.Silent(a.ctx, a.state)
	if d.Voters, d.Readers, err = a.state.Allocate(&standing, d.Primaries, d.Secondaries, silent...); err != nil {
		return err
	}
	if !slices.Contains(d.Voters, seeder) {
		return status.New(invalidServer, "51N50", "Server '%s', whose copy would be the seed, may not hold primaries of database '%s'. Change its options by ALTER SERVER, or back that copy up and give it as seedURI.", a.state.ServerName(seeder), d.Name)
	}
	d.Founders, d.Seeder = d.Voters, seeder
	return nil
}

// openReplicas stands in for Hold below format level 3, where only the applied index of open replicas is known. A
// primary that has applied nothing may still have a log.
func openReplicas(answers statuses, d *catalog.Database) replica.Holdings {
	all := replica.Holdings{}
	for id, copies := range answers {
		if c, open := copies[d.ID]; open && (c.Applied > 0 || d.Role(id) == "primary" && !c.Copying.Active) {
			all[id] = replica.Holding{Files: true, Last: replication.Position{Index: c.Applied + 1}}
		}
	}
	return all
}

// furthest gives the server whose copy of a database has the most, among some servers if any are named. It never
// passes over a copy that has more and cannot be used, for that one is deleted too.
func furthest(state *catalog.State, d *catalog.Database, all replica.Holdings, from []string) (string, error) {
	candidates := slices.DeleteFunc(state.Roster(), func(srv *catalog.Server) bool {
		return all[srv.ID].Last.Index == 0 || len(from) > 0 && !slices.Contains(from, srv.ID)
	})
	if len(candidates) == 0 {
		return "", status.New(invalidServer, "51N50", "Failed to recreate the specified database '%s': no server answers that has a copy of it. Start one, or give a backup as seedURI.", d.Name)
	}
	if i := slices.IndexFunc(candidates, func(srv *catalog.Server) bool { return all[srv.ID].Diverged }); i >= 0 && len(candidates) > 1 {
		return "", status.New(invalidServer, "51N50", "Failed to recreate the specified database '%s': the history on server '%s' has diverged, so no copy has all commits. Name the side to keep as seedingServers.", d.Name, candidates[i].Name)
	}
	usable := func(srv *catalog.Server) int {
		switch {
		case all[srv.ID].Problem != "":
			return 0
		case srv.Mode == "SECONDARY", srv.State != "Enabled" && srv.State != "Cordoned", !srv.MayHold(d.Name), state.Excludes(d, srv.ID):
			return 1
		}
		return 2
	}
	best := slices.MaxFunc(candidates, func(a, b *catalog.Server) int {
		return cmp.Or(replica.ComparePositions(all[a.ID].Last, all[b.ID].Last), usable(a)-usable(b))
	})
	if problem := all[best.ID].Problem; problem != "" {
		return "", status.New(invalidServer, "51N50", "Failed to recreate the specified database '%s': the most advanced copy, on server '%s', cannot be used: %s. Repair it, or give up its commits by naming other seedingServers or a seedURI.", d.Name, best.Name, problem)
	}
	return best.ID, nil
}
