package gds

import (
	"context"
	"fmt"
	"slices"
	"time"

	"graticule/analytics/projection"
	"graticule/graph"
)

// graphsMax is how many graphs one server holds.
const graphsMax = 1000

// GraphKey identifies a graph in the cluster.
type GraphKey struct {
	Owner
	Name string `json:"name"`
}

// Location says where a graph is.
type Location struct {
	GraphKey
	User    string    `json:"user"`
	Server  string    `json:"server"`
	Created time.Time `json:"created"`
}

// namedGraph is a graph of this server.
type namedGraph struct {
	Location
	database      string
	configuration graph.Value

	// Guarded by Service.mu.
	data     *projection.Projection
	bytes    int64
	modified time.Time
	users    int // the catalog and calls; its memory counts until the last is done
}

// query selects graphs for a caller.
type query struct {
	Caller
	Name string `json:"name,omitempty"` // "" for all
	Of   string `json:"of,omitempty"`   // the name of their user; "" for any
}

func (q query) matches(l Location) bool {
	return q.sees(l.Owner) && (q.Name == "" || q.Name == l.Name) && (q.Of == "" || q.Of == l.User) &&
		(q.DatabaseID == "" || q.DatabaseID == l.DatabaseID)
}

// pick returns the graph that the caller means among those that match: their own before another user's, and the newest.
func (q query) pick(found []Location) (Location, error) {
	foreign := func(l Location) bool { return l.UserID != q.UserID }
	if own := slices.DeleteFunc(slices.Clone(found), foreign); len(own) > 0 {
		found = own
	}
	newest := slices.MaxFunc(found, func(a, b Location) int { return a.Created.Compare(b.Created) })
	if q.Name != "" && slices.ContainsFunc(found, func(l Location) bool { return l.UserID != newest.UserID }) {
		return newest, invalid("Several users have a graph named `%s`. Choose one with `username`.", q.Name)
	}
	return newest, nil
}

// open returns the graph that the first argument names, and its content now. user is "" or the name of its owner.
func (c *call) open(user string) (*namedGraph, *projection.Projection, error) {
	name, err := graphName(c.args[0])
	if err != nil {
		return nil, nil, err
	}
	s := c.service
	at, err := s.locate(c.Context, query{c.caller, name, user})
	if err != nil {
		return nil, nil, err
	}
	if at.Server != s.cfg.Cluster.Self() {
		return nil, nil, invalid("Graph `%s` is held by server %s, and this statement runs on another. Give its name as a "+
			"literal or a parameter, in a statement of its own.", name, s.cfg.Cluster.Name(at.Server))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	g := s.graphs[at.GraphKey]
	if g == nil {
		return nil, nil, notFound(name, c.caller.Database)
	}
	if c.writes && g.data.Synthetic {
		return nil, nil, invalid("Graph `%s` does not support the `write` mode: it was generated, or projected from "+
			"integers instead of nodes, so its ids need not be those of the database.", name)
	}
	g.users++
	c.cleanups = append(c.cleanups, func(error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.release(g)
	})
	return g, g.data, nil
}

const graphNotFound = "org.neo4j.gds.core.loading.GraphNotFoundException"

func notFound(name, database string) error {
	return &failure{graphNotFound, fmt.Sprintf(
		"Graph with name `%s` does not exist on database `%s`. It might exist on another database.", name, database)}
}

// release ends one use of a graph. The caller holds mu.
func (s *Service) release(g *namedGraph) {
	if g.users--; g.users == 0 {
		s.scheduler.free(g.bytes)
	}
}

// remove takes a graph out of the catalog. The caller holds mu.
func (s *Service) remove(g *namedGraph) {
	delete(s.graphs, g.GraphKey)
	s.release(g)
}

// claim reserves a name until the call ends. It marks the name here before it asks the other servers, so of two
// claims at once at least one sees the other.
func (c *call) claim(name string) error {
	s, key := c.service, GraphKey{c.caller.Owner, name}
	taken := invalid("A graph with name '%s' already exists.", name)
	s.mu.Lock()
	switch {
	case s.graphs[key] != nil || s.pending[key]:
		s.mu.Unlock()
		return taken
	case len(s.graphs)+len(s.pending) >= graphsMax:
		s.mu.Unlock()
		return invalid("A server holds at most %d graphs. Drop one with gds.graph.drop.", graphsMax)
	}
	s.pending[key] = true
	s.mu.Unlock()
	c.cleanups = append(c.cleanups, func(error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.pending, key)
	})
	own := query{Caller: Caller{Owner: key.Owner}, Name: name}
	for _, reply := range s.ask(c.Context, s.cfg.Cluster.Peers(), Request{Op: opFind, Query: own}) {
		if len(reply.Held) > 0 || reply.Pending {
			return taken
		}
	}
	return nil
}

// publish adds the graph of a claimed name, and returns the columns that all projections have.
func (c *call) publish(name string, data *projection.Projection, configuration fields) (fields, error) {
	s, now := c.service, time.Now()
	g := &namedGraph{
		Location: Location{GraphKey{c.caller.Owner, name}, c.caller.User, s.cfg.Cluster.Self(), now},
		database: c.caller.Database, configuration: value(configuration),
		data: data, bytes: data.Bytes(), modified: now, users: 1,
	}
	if err := s.scheduler.transfer(c.job, g.bytes); err != nil {
		return nil, err
	}
	s.mu.Lock()
	s.graphs[g.GraphKey] = g
	delete(s.locations, g.GraphKey)
	s.mu.Unlock()
	s.ask(context.WithoutCancel(c.Context), s.cfg.Cluster.Peers(), Request{Op: opAnnounce, Graphs: []Location{g.Location}})
	return fields{
		"graphName": name, "nodeCount": len(data.IDs), "relationshipCount": data.RelationshipCount(),
		"projectMillis": now.Sub(c.job.began),
	}, nil
}

// mutate replaces the content of a graph by a changed clone of its newest content.
func (c *call) mutate(g *namedGraph, change func(*projection.Projection) error) error {
	s := c.service
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.graphs[g.GraphKey] != g {
		return notFound(g.Name, g.database)
	}
	data := g.data.Clone()
	if err := change(data); err != nil {
		return err
	}
	bytes := data.Bytes()
	if err := s.scheduler.transfer(c.job, bytes-g.bytes); err != nil {
		return err
	}
	g.data, g.bytes, g.modified = data, bytes, time.Now()
	return nil
}

func checkNewProperty(p *projection.Projection, name string) error {
	if _, taken := p.Properties[name]; taken {
		return invalid("Node property `%s` already exists in the in-memory graph.", name)
	}
	return nil
}

func checkNewType(p *projection.Projection, name string) error {
	if _, taken := p.Relationships[name]; taken {
		return invalid("Relationship type `%s` already exists in the in-memory graph.", name)
	}
	return nil
}

func (c *call) addRelationships(g *namedGraph, typ string, r projection.Relationships) error {
	return c.mutate(g, func(p *projection.Projection) error {
		if err := checkNewType(p, typ); err != nil {
			return err
		}
		r.Computed = true
		p.Relationships[typ] = r
		return nil
	})
}
