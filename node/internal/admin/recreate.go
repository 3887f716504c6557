package admin

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"graticule/catalog"
	"graticule/graph"
	"graticule/node/internal/local"
	"graticule/node/internal/replica"
	"graticule/status"
)

// recreate makes a database anew under its name: with a seed, or with what the
// furthest of its copies has, of those on the seedingServers if some are named. It is
// for databases that have lost the majority of their primaries.
func (c *commander) recreate(ctx context.Context, name string, options *graph.Map) error {
	_, err := c.carryOut(ctx, func(a *administration) (outcome, error) {
		d, err := a.anew(name, options)
		if err != nil {
			return outcome{}, err
		}
		return a.change(catalog.Command{CreateDatabase: d, ReplaceExisting: true})
	})
	return err
}

// anew plans the new database and has its seed fetched.
func (a *administration) anew(name string, options *graph.Map) (*catalog.Database, error) {
	old := a.state.Find(name)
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
		d.Language, d.ReadOnly = old.Language, old.ReadOnly
		return d, a.fetchSeed(d, uri)
	}
	seeder, err := a.furthest(old, from)
	if err != nil {
		return nil, err
	}
	d := &catalog.Database{ID: local.NewUUID(), Name: old.Name, Incarnation: uint64(time.Now().UnixNano()), Primaries: p, Secondaries: s, Language: old.Language, ReadOnly: old.ReadOnly, Seeder: seeder, Policy: policy}
	standing := catalog.Database{ID: old.ID, Name: old.Name, Voters: []string{seeder}, Policy: policy}
	if d.Voters, d.Readers, err = a.state.Allocate(&standing, p, s, a.n.Replicas.Silent(a.ctx, a.state)...); err != nil {
		return nil, err
	}
	if !slices.Contains(d.Voters, seeder) {
		return nil, status.New(invalidServer, "51N50", "Server '%s', whose copy would be the seed, may not hold primaries of database '%s'. Change its options by ALTER SERVER, or back that copy up and give it as seedURI.", a.state.Servers[seeder].Name, old.Name)
	}
	d.Founders = d.Voters
	payload, err := json.Marshal(replica.Seed{Copy: old.ID, Incarnation: d.Incarnation})
	if err != nil {
		return nil, err
	}
	return d, a.n.Replicas.StageAt(a.ctx, seeder, d.ID, payload)
}

// furthest gives the server whose copy of a database has the most.
func (a *administration) furthest(d *catalog.Database, from []string) (string, error) {
	best, most := "", uint64(0)
	for id, copies := range a.n.Replicas.Statuses(a.ctx) {
		if c, ok := copies[d.ID]; ok && c.Applied > most && (len(from) == 0 || slices.Contains(from, id)) {
			best, most = id, c.Applied
		}
	}
	if best == "" {
		return "", status.New(invalidServer, "51N50", "Failed to recreate the specified database '%s': no server answers that has an open copy of it. Start one, or give a backup as seedURI.", d.Name)
	}
	return best, nil
}
