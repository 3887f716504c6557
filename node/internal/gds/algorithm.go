package gds

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"graticule/analytics"
	"graticule/analytics/projection"
	"graticule/graph"
)

// mode says what becomes of a result.
type mode string

const (
	stream mode = "stream" // rows for the client
	stats  mode = "stats"  // only the summary
	mutate mode = "mutate" // stored in the graph
	write  mode = "write"  // stored in the database
)

func (m mode) stores() bool { return m == mutate || m == write }

// output is the kind of a result.
type output uint8

const (
	nodeValues   output = iota // a node property
	similarPairs               // relationships with a property that the user names
	costPairs                  // relationships with the property totalCost
	plainPairs                 // relationships without a property
)

const timingColumns = "postProcessingMillis preProcessingMillis computeMillis configuration"

// algorithm describes an algorithm for all modes.
type algorithm struct {
	name, description string
	modes             []mode // nil for all
	output            output
	rows              string // the columns of stream
	// summary has the columns of the other modes. MILLIS and WRITTEN stand for those that depend on the mode.
	summary    string
	summaries  map[mode]string // of modes that differ from summary
	modeless   bool            // its one mode is not part of its name
	weighted   bool            // it takes relationshipWeightProperty
	undirected bool            // it refuses directed relationships
	sequential bool            // it takes one thread
	// configure reads the algorithm's own keys.
	configure func(cfg *config, m mode) task
}

// task is a configured algorithm.
type task struct {
	memory footprint
	run    func(in *input) (result, error)
}

// footprint is the memory that a task allocates.
type footprint struct {
	perNode, perNodeAndWorker, perRelationship int
	pairsPerNode                               int // of the result, up to the number of nodes
	graphs                                     int // copies of the graph
}

func (f footprint) bytes(nodes, relationships int64, workers int, weighted bool) int64 {
	const perPair = 80 // while it is computed, summarised and built into relationships
	n, m, width := float64(nodes), float64(relationships), 4.0
	if weighted {
		width += 8
	}
	total := n*float64(f.perNode+workers*f.perNodeAndWorker) + m*float64(f.perRelationship) +
		n*min(n, float64(f.pairsPerNode))*perPair + float64(f.graphs)*(n*float64(8+8*workers)+m*width)
	return int64(min(total, 1<<60))
}

// input is what a task runs on.
type input struct {
	*projection.View
	job *analytics.Job
}

// nodes returns the numbers of the nodes that a key names.
func (in *input) nodes(key string, ids ...int64) ([]analytics.Node, error) {
	out := make([]analytics.Node, len(ids))
	for i, id := range ids {
		var found bool
		if out[i], found = in.IDs.Find(id); !found {
			return nil, invalid("%s nodes do not exist in the in-memory graph: [%d]", key, id)
		}
	}
	return out, nil
}

func (in *input) id(u analytics.Node) graph.Value { return graph.Int(in.IDs[u]) }

// integers returns a node property of integers; nil for no name.
func (in *input) integers(name string) (projection.Ints, error) {
	if name == "" {
		return nil, nil
	}
	column, err := in.Column(name)
	if ints, ok := column.(projection.Ints); ok || err != nil || len(in.IDs) == 0 {
		return ints, err
	}
	return nil, invalid("Node property `%s` must be of type Integer but is of type %s.", name, column.Type())
}

// numbers returns a node property of integers or floats; nil for no name.
func (in *input) numbers(name string) (projection.Floats, error) {
	if name == "" {
		return nil, nil
	}
	column, err := in.Column(name)
	if ints, ok := column.(projection.Ints); ok {
		return ints.Floats(), nil
	}
	if floats, ok := column.(projection.Floats); ok || err != nil {
		return floats, err
	}
	return nil, invalid("Node property `%s` must be a number but is of type %s.", name, column.Type())
}

// result is what a task has computed: a column or pairs, as the algorithm's output says.
type result struct {
	column projection.Column
	pairs  []analytics.Pair
	edges  *analytics.Edges // instead of plainPairs that can only be added to the graph

	// These may be nil.
	summary    func() fields
	omits      func(u analytics.Node) bool  // nodes that are neither streamed nor written
	stream     func(c *call) error          // sends the rows, if they are more than the column or the pairs
	properties func(pair int, m *graph.Map) // adds more properties of a relationship that is written
}

func (r *result) omitted(u int) bool { return r.omits != nil && r.omits(analytics.Node(u)) }

func (a algorithm) procedures() (out []procedure) {
	effects := map[mode]string{
		stream: " Returns the result.", stats: " Returns a summary.",
		mutate: " Adds the result to the graph.", write: " Writes the result to the database.",
	}
	for _, m := range []mode{stream, stats, mutate, write} {
		if a.modes != nil && !slices.Contains(a.modes, m) {
			continue
		}
		name := "gds." + a.name + "." + string(m)
		if a.modeless {
			name = "gds." + a.name
		}
		out = append(out, procedure{
			name: name, description: a.description + effects[m], writes: m == write,
			inputs: "graphName :: STRING, " + configInput, columns: a.columns(m),
			run: func(c *call) error { return a.request(c, m).execute() },
		}, procedure{
			name: name + ".estimate", description: "Estimates the memory of " + name + ".",
			inputs: estimateInputs, columns: estimateColumns,
			run: func(c *call) error { return a.request(c, m).estimate() },
		})
	}
	return out
}

func (a algorithm) columns(m mode) string {
	millis, written := string(m)+"Millis", "relationshipsWritten"
	switch {
	case m == stream:
		return a.rows
	case m == stats && a.output == similarPairs:
		millis, written = "", "similarityPairs"
	case m == stats:
		millis, written = "", ""
	case a.output == nodeValues:
		written = "nodePropertiesWritten"
	}
	return strings.Replace(strings.Replace(cmp.Or(a.summaries[m], a.summary), "MILLIS", millis, 1), "WRITTEN", written, 1)
}

// request is one call of an algorithm in a mode.
type request struct {
	*call
	algorithm     algorithm
	mode          mode
	cfg           *config
	task          task
	options       jobOptions
	labels, types []string
	user, weight  string
	property, typ string // under which the result is stored
}

func (a algorithm) request(c *call, m mode) *request {
	cfg := newConfig(c.args[1])
	r := &request{call: c, algorithm: a, mode: m, cfg: cfg, options: cfg.job("concurrency"), user: cfg.name("username")}
	r.labels, r.types = cfg.names("nodeLabels", projection.Any), cfg.names("relationshipTypes", projection.Any)
	if a.weighted {
		r.weight = cfg.name("relationshipWeightProperty")
	}
	if m == write {
		cfg.writeBack(r.options)
	}
	if m.stores() && a.output != nodeValues {
		r.typ = cfg.name(cfg.require(string(m) + "RelationshipType"))
	}
	if a.output == costPairs {
		r.property = "totalCost"
	} else if m.stores() && a.output != plainPairs {
		r.property = cfg.name(cfg.require(string(m) + "Property"))
	}
	if a.sequential {
		r.options.workers = 1
	}
	r.task = a.configure(cfg, m)
	return r
}

// selection checks the request against its graph.
func (r *request) selection() (g *namedGraph, s projection.Selection, err error) {
	if err := r.cfg.done(); err != nil {
		return nil, s, err
	}
	g, p, err := r.open(r.user)
	if err != nil {
		return nil, s, err
	}
	s, err = p.Select(r.labels, r.types, r.weight)
	return g, s, err
}

func (r *request) memory(s projection.Selection) projection.Estimate {
	nodes, relationships := s.Size()
	f, e := r.task.memory, projection.Estimate{Nodes: int64(nodes), Relationships: int64(relationships)}
	f.graphs += s.Copies()
	e.Bytes = f.bytes(e.Nodes, e.Relationships, r.workers(r.options), r.weight != "")
	e.Peak = e.Bytes
	return e
}

func (r *request) estimate() error {
	if r.args[0].Kind() != graph.KindMap {
		_, s, err := r.selection()
		if err != nil {
			return err
		}
		return r.emitEstimate(r.memory(s))
	}
	cfg := newConfig(r.args[0])
	e, err := r.estimateProjection(cfg, cfg.get("nodeProjection"), cfg.get("relationshipProjection"))
	if err := cmp.Or(err, r.cfg.done()); err != nil {
		return err
	}
	e.Bytes += r.task.memory.bytes(e.Nodes, e.Relationships, r.workers(r.options), r.weight != "")
	e.Peak = max(e.Peak, e.Bytes)
	return r.emitEstimate(e)
}

// check refuses before the work what would fail after it.
func (r *request) check(s projection.Selection) error {
	switch {
	case r.algorithm.undirected && !s.Undirected():
		return invalid("gds.%s requires relationship projections to be UNDIRECTED. Selected relationships %s are not all "+
			"undirected.", r.algorithm.name, projection.Quote(s.Types))
	case r.mode != mutate:
		return nil
	case r.algorithm.output == nodeValues:
		return checkNewProperty(s.Projection, r.property)
	}
	return checkNewType(s.Projection, r.typ)
}

func (r *request) execute() error {
	g, s, err := r.selection()
	if err != nil {
		return err
	}
	if err := r.check(s); err != nil {
		return err
	}
	if err := r.start(r.options); err != nil {
		return err
	}
	var (
		in      input
		res     result
		written int64
		last    time.Time
	)
	row := fields{"configuration": r.cfg.echo}
	lap := func(column string) { row[column], last = time.Since(last), time.Now() }
	err = r.compute(r.memory(s).Peak, func(j *analytics.Job) (err error) {
		last = time.Now()
		in = input{s.View(j), j}
		lap("preProcessingMillis")
		if res, err = r.task.run(&in); err != nil || r.mode == stream {
			return err
		}
		if lap("computeMillis"); res.summary != nil {
			row.with(res.summary())
		}
		if lap("postProcessingMillis"); r.mode == mutate {
			written, err = r.addToGraph(g, &in, res)
		}
		return err
	})
	switch {
	case err != nil:
		return err
	case r.mode == stream:
		return r.sendRows(in.IDs, res)
	case r.mode == write:
		if written, err = r.writeToDatabase(in.IDs, res); err != nil {
			return err
		}
	}
	lap(string(r.mode) + "Millis")
	row.with(fields{"nodeCount": len(in.IDs), "nodePropertiesWritten": written, "relationshipsWritten": written})
	addOldColumns(row, r.property)
	return r.emitFields(row)
}

func (r *request) sendRows(ids projection.IDs, res result) error {
	if res.stream != nil {
		return res.stream(r.call)
	}
	for _, p := range res.pairs {
		if err := r.emit(graph.Int(ids[p.Source]), graph.Int(ids[p.Target]), graph.Float(p.Similarity)); err != nil {
			return err
		}
	}
	for u := 0; res.column != nil && u < len(ids); u++ {
		if !res.omitted(u) {
			if err := r.emit(graph.Int(ids[u]), res.column.Value(analytics.Node(u))); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *request) addToGraph(g *namedGraph, in *input, res result) (int64, error) {
	if r.algorithm.output == nodeValues {
		property := projection.Property{Column: in.Widen(res.column), Labels: in.Labels, Computed: true}
		return int64(len(in.IDs)), r.mutate(g, func(p *projection.Projection) error {
			if err := checkNewProperty(p, r.property); err != nil {
				return err
			}
			p.Properties[r.property] = property
			return nil
		})
	}
	edges := analytics.Edges{Properties: make([][]float64, 1)}
	for _, p := range res.pairs {
		edges.Add(in.Projected(p.Source), in.Projected(p.Target), p.Similarity)
	}
	if res.edges != nil {
		edges = *res.edges
		for i := 0; len(in.IDs) < len(in.Projection.IDs) && i < len(edges.Sources); i++ {
			edges.Sources[i], edges.Targets[i] = in.Projected(edges.Sources[i]), in.Projected(edges.Targets[i])
		}
	}
	spec := projection.RelationshipSpec{Properties: []projection.PropertySpec{{Name: r.property}}}
	if r.property == "" {
		spec.Properties, edges.Properties = nil, nil
	}
	built, err := spec.Build(in.job, len(in.Projection.IDs), edges)
	if err != nil {
		return 0, err
	}
	return int64(len(edges.Sources)), r.addRelationships(g, r.typ, built)
}

func (r *request) writeToDatabase(ids projection.IDs, res result) (int64, error) {
	if r.algorithm.output == nodeValues {
		return r.writeBack(len(ids), func(b *batch, u int) error {
			if res.omitted(u) {
				return nil
			}
			return b.setProperty(ids[u], r.property, res.column, analytics.Node(u))
		})
	}
	properties := graph.NewMap(3)
	return r.writeBack(len(res.pairs), func(b *batch, i int) error {
		p := res.pairs[i]
		if properties.Put(r.property, graph.Float(p.Similarity)); res.properties != nil {
			res.properties(i, properties)
		}
		return b.createRelationship(ids[p.Source], ids[p.Target], r.typ, properties)
	})
}
