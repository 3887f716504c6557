package gdshost

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"graticule/catalog"
	"graticule/node/internal/gds"
	"graticule/node/internal/local"
	"graticule/node/internal/peer"
	"graticule/node/internal/peerauth"
	"graticule/node/internal/replica"
	"graticule/status"
)

const (
	// tag marks the servers that are preferred for analytics.
	tag = "analytics"
	// maintainInterval is how often graphs are announced again, and those without an owner dropped.
	maintainInterval = 15 * time.Second
	// farAway is the distance of a server that lags, or whose distance is not known yet.
	farAway = time.Hour

	opService = "gds"
	opAwait   = "await-applied"
)

// Deps is what a Host needs from the rest of the server.
type Deps struct {
	*local.Resources
	RPC interface {
		Call(ctx context.Context, server string, req peer.Request, out any) error
	}
	Replicas interface {
		Get(id string) *replica.Replica
		WaitApplied(ctx context.Context, copy replica.Waiter, index uint64) error
	}
	// SecondariesOnly refuses analytics on databases that have no secondaries.
	SecondariesOnly bool
}

// Host is the analytics service of a server.
type Host struct {
	Service *gds.Service

	deps    Deps
	metrics metrics
}

// New makes the service, with the host as its cluster.
func New(deps Deps, cfg gds.Config) *Host {
	h := &Host{deps: deps, metrics: newMetrics()}
	cfg.Cluster, cfg.Exists = h, h.exists
	h.Service = gds.New(cfg)
	return h
}

// DatabaseID is the id under which the graphs of a database are kept. Node ids mean nothing to another incarnation.
func DatabaseID(d *catalog.Database) string { return fmt.Sprint(d.ID, "/", d.Incarnation) }

// Run maintains the graphs until ctx ends.
func (h *Host) Run(ctx context.Context) {
	for local.Sleep(ctx, maintainInterval) {
		var users, hosted map[string]bool
		h.Service.Maintain(ctx, func(o gds.Owner) (bool, bool) {
			if users == nil { // read under the service's lock, the catalog is no older than any of its graphs
				users, hosted = h.owners()
			}
			here, exists := hosted[o.DatabaseID]
			return exists && users[o.UserID], here
		})
	}
}

func (h *Host) exists(o gds.Owner) bool {
	users, hosted := h.owners()
	_, exists := hosted[o.DatabaseID]
	return exists && users[o.UserID]
}

func (h *Host) owners() (users, hosted map[string]bool) {
	state, _ := h.deps.Catalog.State()
	users, hosted = map[string]bool{"": true}, map[string]bool{} // "" is everybody where there is no login
	for _, u := range state.Users {
		users[u.ID] = true
	}
	for _, d := range state.Databases {
		hosted[DatabaseID(d)] = slices.Contains(d.Voters, h.Self()) || slices.Contains(d.Readers, h.Self())
	}
	return users, hosted
}

// Self implements gds.Cluster.
func (h *Host) Self() string { return h.deps.ID }

// Peers implements gds.Cluster.
func (h *Host) Peers() (ids []string) {
	state, _ := h.deps.Catalog.State()
	for _, m := range h.deps.Members.Topology().Alive() {
		if s := state.Servers[m.ID]; m.ID != h.Self() && s != nil && s.State != "Free" {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// Name implements gds.Cluster.
func (h *Host) Name(server string) string {
	if state, _ := h.deps.Catalog.State(); state.Servers[server] != nil {
		return state.Servers[server].Name
	}
	return server
}

// Call implements gds.Cluster. A server of a release without analytics refuses, and so is never chosen.
func (h *Host) Call(ctx context.Context, server string, req gds.Request) (reply gds.Reply, err error) {
	payload, err := json.Marshal(req)
	if err == nil {
		err = h.deps.RPC.Call(ctx, server, peer.Request{Op: opService, Payload: payload}, &reply)
	}
	return reply, err
}

// Register adds the operations that other servers call.
func (h *Host) Register(ops peer.Operations) {
	ops.Handle(opService, peerauth.Members, func(_ context.Context, req peer.Request) (any, error) {
		var inner gds.Request
		if err := json.Unmarshal(req.Payload, &inner); err != nil {
			return nil, fmt.Errorf("decode analytics request: %w", err)
		}
		return h.Service.Handle(inner)
	})
	ops.Handle(opAwait, peerauth.Members, func(ctx context.Context, req peer.Request) (any, error) {
		index, _ := binary.Uvarint(req.Payload)
		r := h.deps.Replicas.Get(req.Database)
		if r == nil {
			return false, nil
		}
		ctx, cancel := context.WithTimeout(ctx, peer.CallTimeout)
		defer cancel()
		return true, h.deps.Replicas.WaitApplied(ctx, r.Store, index)
	})
}

// AwaitReplicas waits until the live replicas of a database have applied an index, each for at most peer.CallTimeout.
// The GDS clients pass no bookmarks between calls, and their next query may go to any replica.
func (h *Host) AwaitReplicas(ctx context.Context, d *catalog.Database, index uint64) {
	req := peer.Request{Op: opAwait, Database: d.ID, Payload: binary.AppendUvarint(nil, index)}
	var group sync.WaitGroup
	for _, server := range h.Peers() {
		if slices.Contains(d.Voters, server) || slices.Contains(d.Readers, server) {
			group.Go(func() {
				if err := h.deps.RPC.Call(ctx, server, req, new(bool)); err != nil {
					h.deps.Log.Info("a replica has not confirmed a write-back", "server", h.Name(server), "error", err)
				}
			})
		}
	}
	group.Wait()
}

// eligible returns the servers that may hold new graphs of a database.
func (h *Host) eligible(d *catalog.Database) ([]string, error) {
	switch {
	case d.Secondaries > 0:
		return d.Readers, nil
	case h.deps.SecondariesOnly:
		return nil, status.New(status.ProcedureCallFailed, "50N42", "Database '%s' has no secondaries, and "+
			"gds.secondaries_only forbids analytics on primaries. Add one with ALTER DATABASE … SET TOPOLOGY.", d.Name)
	}
	return d.Voters, nil
}

// MayProject refuses a projection on this server that routing could not see coming.
func (h *Host) MayProject(d *catalog.Database) error {
	servers, err := h.eligible(d)
	if err == nil && !slices.Contains(servers, h.Self()) {
		return status.New(status.ProcedureCallFailed, "50N42", "Graphs of database '%s' are projected on its secondaries. "+
			"Call gds.graph.project in a statement of its own, not from another procedure.", d.Name)
	}
	return err
}

// Route chooses the server for a statement with gds.* calls.
func (h *Host) Route(ctx context.Context, d *catalog.Database, caller gds.Caller, needs gds.Needs) (string, error) {
	servers, err := h.eligible(d)
	if err != nil {
		return "", err
	}
	state, _ := h.deps.Catalog.State()
	topology := h.deps.Members.Topology()
	var candidates []gds.Candidate
	for _, m := range topology.Alive() {
		if !slices.Contains(servers, m.ID) || state.Servers[m.ID] == nil {
			continue
		}
		c := gds.Candidate{Server: m.ID, Tagged: slices.Contains(state.Servers[m.ID].Tags, tag), Distance: farAway}
		switch rtt, known := topology.RTT(h.Self(), m.ID); {
		case replica.IsBehind(m, d.ID):
		case m.ID == h.Self():
			c.Distance = 0
		case m.Region == topology.Region(): // all equal, so that users are spread over them
			c.Distance = time.Nanosecond
		case known:
			c.Distance = time.Microsecond + rtt
		}
		candidates = append(candidates, c)
	}
	return h.Service.Route(ctx, caller, needs, candidates)
}
