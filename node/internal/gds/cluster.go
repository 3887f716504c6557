package gds

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"graticule/graph"
	"graticule/internal/packstream"
)

// The server that holds a graph is the only authority on it. Other servers remember where they last heard of it. That
// saves asking everybody, and lets them tell a graph that was lost with its server from one that never existed.

// Cluster reaches the services of other servers.
type Cluster interface {
	Self() string
	// Peers returns the ids of the other servers that seem to be alive.
	Peers() []string
	// Name returns what users call a server.
	Name(server string) string
	// Call passes a request to Service.Handle of a server.
	Call(ctx context.Context, server string, req Request) (Reply, error)
}

// peerTimeout is how long a server may take to answer before it counts as unreachable.
const peerTimeout = 3 * time.Second

// locationsMax is how many graphs of other servers are remembered.
const locationsMax = 100 * graphsMax

const (
	opFind     = "find"     // Query → Held, Heard, Pending
	opAnnounce = "announce" // Graphs
	opDrop     = "drop"     // Graphs → Rows
	opList     = "list"     // Query → Held, Rows
	opJobs     = "jobs"     // Query, whose name is a job id → Rows
)

// Request is a message between the services of two servers.
type Request struct {
	Op     string     `json:"op"`
	Query  query      `json:"query,omitzero"`
	Graphs []Location `json:"graphs,omitempty"`
}

// Reply answers a Request.
type Reply struct {
	Held    []Location `json:"held,omitempty"`
	Heard   []Location `json:"heard,omitempty"`
	Pending bool       `json:"pending,omitempty"`
	Rows    [][]byte   `json:"rows,omitempty"` // PackStream maps
}

func (r *Reply) add(row fields) {
	options := packstream.Options{UTC: true, Vectors: true, Servers: true}
	r.Rows = append(r.Rows, options.Append(nil, value(row)))
}

func decodeRow(row []byte) (*graph.Map, error) {
	d := packstream.Decoder{B: row, UTC: true, Vectors: true, Servers: true}
	m := d.Map()
	return m, d.Err
}

// Handle answers another server, or this one.
func (s *Service) Handle(req Request) (reply Reply, err error) {
	switch req.Op {
	case opFind:
		reply = s.find(req.Query)
	case opAnnounce:
		s.learn(req.Graphs...)
	case opDrop:
		for _, g := range s.drop(req.Graphs) {
			reply.add(s.describe(&g))
		}
	case opList:
		for _, g := range s.matching(req.Query) {
			reply.Held = append(reply.Held, g.Location)
			reply.add(s.describe(&g).with(fields{"degreeDistribution": degreeDistribution(g.data)}))
		}
	case opJobs:
		for _, j := range s.scheduler.list() {
			if req.Query.sees(j.caller.Owner) && (req.Query.Name == "" || req.Query.Name == j.ID) {
				reply.add(s.describeJob(j))
			}
		}
	default:
		err = fmt.Errorf("unknown analytics request %q", req.Op)
	}
	return reply, err
}

// matching returns copies of the graphs of this server that match.
func (s *Service) matching(q query) (out []namedGraph) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.graphs {
		if q.matches(g.Location) {
			out = append(out, *g)
		}
	}
	return out
}

func (s *Service) find(q query) (reply Reply) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, g := range s.graphs {
		if q.matches(g.Location) {
			reply.Held = append(reply.Held, g.Location)
		}
	}
	for _, l := range s.locations {
		if q.matches(l) {
			reply.Heard = append(reply.Heard, l)
		}
	}
	reply.Pending = s.pending[GraphKey{q.Owner, q.Name}]
	return reply
}

// learn notes where graphs are. A name that was projected again while this server was cut off replaces its graph.
func (s *Service) learn(locations ...Location) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range locations {
		g := s.graphs[l.GraphKey]
		if l.Server == s.cfg.Cluster.Self() || g != nil && !l.Created.After(g.Created) {
			continue
		}
		if g != nil {
			s.remove(g)
		}
		if !s.locations[l.GraphKey].Created.After(l.Created) && len(s.locations) < locationsMax {
			s.locations[l.GraphKey] = l
		}
	}
}

func (s *Service) drop(locations []Location) (dropped []namedGraph) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, l := range locations {
		delete(s.locations, l.GraphKey)
		if g := s.graphs[l.GraphKey]; g != nil {
			dropped = append(dropped, *g)
			s.remove(g)
		}
	}
	return dropped
}

// Maintain forgets the graphs of users and databases that no longer exist and drops those of databases that this
// server no longer hosts. It announces the others, for servers that have started or were cut off since.
func (s *Service) Maintain(ctx context.Context, state func(Owner) (exists, hosted bool)) {
	var held []Location
	s.mu.Lock()
	maps.DeleteFunc(s.locations, func(key GraphKey, _ Location) bool {
		exists, _ := state(key.Owner)
		return !exists
	})
	for _, g := range s.graphs {
		if exists, hosted := state(g.Owner); exists && hosted {
			held = append(held, g.Location)
		} else {
			s.remove(g)
		}
	}
	s.mu.Unlock()
	if len(held) > 0 {
		s.ask(ctx, s.cfg.Cluster.Peers(), Request{Op: opAnnounce, Graphs: held})
	}
}

// ask sends a request to servers at once, and returns the replies of those that answer.
func (s *Service) ask(ctx context.Context, servers []string, req Request) map[string]Reply {
	ctx, cancel := context.WithTimeout(ctx, peerTimeout)
	defer cancel()
	replies, errs := make([]Reply, len(servers)), make([]error, len(servers))
	var group sync.WaitGroup
	for i, server := range servers {
		if server == s.cfg.Cluster.Self() {
			replies[i], errs[i] = s.Handle(req)
		} else {
			group.Go(func() { replies[i], errs[i] = s.cfg.Cluster.Call(ctx, server, req) })
		}
	}
	group.Wait()
	out := map[string]Reply{}
	for i, server := range servers {
		if errs[i] == nil {
			out[server] = replies[i]
		}
	}
	return out
}

func (s *Service) everyone() []string { return append(s.cfg.Cluster.Peers(), s.cfg.Cluster.Self()) }

// locate finds the graph of a name. For one that was lost it returns the last location together with the error.
func (s *Service) locate(ctx context.Context, q query) (Location, error) {
	own := func(l Location) bool { return l.UserID == q.UserID }
	all, req := s.find(q), Request{Op: opFind, Query: q}
	if len(all.Held) > 0 && len(all.Heard) == 0 || slices.ContainsFunc(all.Held, own) {
		return q.pick(all.Held)
	}
	var likely, others []string
	for _, server := range s.cfg.Cluster.Peers() {
		if slices.ContainsFunc(all.Heard, func(l Location) bool { return l.Server == server }) {
			likely = append(likely, server)
		} else {
			others = append(others, server)
		}
	}
	for _, servers := range [][]string{likely, others} {
		for _, reply := range s.ask(ctx, servers, req) {
			all.Held, all.Heard = append(all.Held, reply.Held...), append(all.Heard, reply.Heard...)
		}
		// An administrator whose own graph is lost must not get another user's of the same name.
		if slices.ContainsFunc(all.Held, own) || len(all.Held) > 0 && !slices.ContainsFunc(all.Heard, own) {
			s.learn(all.Held...)
			return q.pick(all.Held)
		}
	}
	if ctx.Err() != nil {
		return Location{}, context.Cause(ctx)
	}
	if len(all.Heard) == 0 {
		return Location{}, notFound(q.Name, q.Database)
	}
	last, _ := q.pick(all.Heard) // whichever is meant, it is lost
	return last, &failure{graphNotFound, fmt.Sprintf(
		"Graph with name `%s` does not exist on database `%s` any more: it was in the memory of server %s, which is "+
			"unreachable, has restarted or no longer hosts the database. Project it again with gds.graph.project, "+
			"under the same name if you like.", q.Name, q.Database, s.cfg.Cluster.Name(last.Server))}
}
