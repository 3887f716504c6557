package eval

import (
	"context"
	"slices"
	"time"

	"graticule/cypher/fn"
	"graticule/graph"
	"graticule/internal/spill"
	"graticule/status"
)

// Run is the state of one execution. It belongs to one goroutine.
type Run struct {
	Ctx        context.Context
	Graph      Graph
	Params     *graph.Map
	Base       Frame  // the row that the query at hand runs from
	CSVFile    string // that LOAD CSV reads from, "" outside
	CSVLine    int64  // number of its last record
	Context    fn.Context
	schema     []graph.Index
	free       []*expander
	Weight     int64 // how many rows the one on its way stands for
	Writes     bool  // the statement may write
	Helps      bool  // it helps another run
	gaveWay    time.Time
	Memory     Account
	LimitBytes int64                                          // of the account, for messages
	Share      int64                                          // bytes that one operator may hold before it goes on in files
	Disk       *spill.Disk                                    // nil: no rows are written
	Scheduler  interface{ Checkpoint(keptBytes int64) error } // may be nil
	Kept       int64                                          // bytes of the account that are rows of this run
	Holder     *int64                                         // where the steps being built count what they hold; nil: until the run ends
	files      []*spill.File                                  // for rows that did not fit
	Done       <-chan struct{}                                // of ctx
	Profile    map[any]*OpProfile                             // by *op and *operator; nil unless profiling
	working    *OpProfile                                     // of the step or stage at work, while profiling
	Within     int                                            // patterns and subqueries of expressions that are being solved
	NodeArg    [1]graph.NodeID
	relArg     [1]graph.RelID
	endsArg    [1]graph.RelEnds
	DegreeArg  [1]int64
	BoolArg    [1]bool
	valueArg   [1]graph.Value
	tables     []*valueTable   // of lists that no row changes
	keys       []graph.KeyID   // of properties that are read by name, each one more; 0: not known yet
	lists      [][]graph.Value // buffers of borrowed lists, numbered as keys
	args       []graph.Value   // of the function calls under way, a stack
	labelSets  graph.LabelSets
	labelsOf   []graph.LabelID // those that labelWords and labelList name
	labelWords []string
	labelList  graph.Value   // null until it is asked for
	keysOf     []graph.KeyID // those that keyList names
	keyList    graph.Value
	props      []graph.Property
	ticks      int
	checks     int
	Width      int    // slots of a frame
	Number     uint64 // counts the executions that have had this Run; steps that outlive one look their names up again

	// What the packages above keep for the run: a *match.State, and the execution of package exec.
	Patterns, Owner any
}

// Alive gives the cause when the run was cancelled; cheap enough for inner loops.
func (r *Run) Alive() error {
	if r.ticks++; r.ticks&15 != 0 {
		return nil
	}
	return r.Check()
}

// Check gives the cause when the run was cancelled.
func (r *Run) Check() error {
	if r.Helps {
		r.giveWay()
	} else if r.checks++; r.checks&7 == 0 && r.Scheduler != nil {
		if err := r.Scheduler.Checkpoint(r.Memory.Used()); err != nil {
			return err
		}
	}
	select {
	case <-r.Done:
		return context.Cause(r.Ctx)
	default:
		return nil
	}
}

func (r *Run) KeyID(name string) (graph.KeyID, bool) { return r.Graph.Key(name) }

// keyAt is key for the i-th property of a plan, which looks a known name up once.
func (r *Run) keyAt(i int, name string) (graph.KeyID, bool) {
	for len(r.keys) <= i {
		r.keys = append(r.keys, 0)
	}
	if r.keys[i] != 0 {
		return r.keys[i] - 1, true
	}
	k, ok := r.KeyID(name)
	if ok {
		r.keys[i] = k + 1
	}
	return k, ok
}

func (r *Run) LabelIDs(names []string) ([]graph.LabelID, bool) {
	out := make([]graph.LabelID, len(names))
	for i, n := range names {
		id, ok := r.Graph.Label(n)
		if !ok {
			return nil, false
		}
		out[i] = id
	}
	return out, true
}

// TypeIDs gives the tokens of the names that exist; ok=false when names were given and none exists.
func (r *Run) TypeIDs(names []string) ([]graph.TypeID, bool) {
	var out []graph.TypeID
	for _, n := range names {
		if id, ok := r.Graph.Type(n); ok {
			out = append(out, id)
		}
	}
	return out, len(names) == 0 || len(out) > 0
}

func (r *Run) Indexes() []graph.Index {
	if r.schema == nil {
		r.schema = r.Graph.Indexes()
	}
	return r.schema
}

func (r *Run) hasLabel(v graph.Value, name string) (bool, error) {
	switch v.Kind() {
	case graph.KindNode:
		if n := v.AsNode(); n != nil {
			for _, l := range n.Labels {
				if l == name {
					return true, nil
				}
			}
			return false, nil
		}
		id, ok := r.Graph.Label(name)
		if !ok {
			return false, nil
		}
		r.NodeArg[0] = v.NodeID()
		err := r.Graph.HasLabel(r.NodeArg[:], id, r.BoolArg[:])
		return r.BoolArg[0], err
	case graph.KindRel:
		if v.IsVirtual() {
			return v.AsRel().Type == name, nil
		}
		ends, err := r.RelEnds(v.RelID())
		return ends.Exists && r.Graph.TypeName(ends.Type) == name, err
	}
	return false, fn.NotOfType(v, "NODE or RELATIONSHIP", "Expected %s to be a Node or Relationship", fn.Inspect(v))
}

func (r *Run) RelEnds(id graph.RelID) (graph.RelEnds, error) {
	r.relArg[0] = id
	err := r.Graph.RelEnds(r.relArg[:], r.endsArg[:])
	return r.endsArg[0], err
}

// Node gives a node's content, nil when it is gone. It implements fn.Entities.
func (r *Run) Node(id graph.NodeID) *graph.Node {
	labels, ok := r.labelNames(id)
	if !ok {
		return nil
	}
	var err error
	if r.props, err = r.Graph.NodeProperties(id, r.props[:0]); err != nil {
		return nil
	}
	return &graph.Node{ID: id, Labels: labels, Properties: r.propMap(r.props)}
}

// Relationship gives a relationship's content, nil when it is gone.
func (r *Run) Relationship(id graph.RelID) *graph.Relationship {
	ends, err := r.RelEnds(id)
	if err != nil || !ends.Exists {
		return nil
	}
	if r.props, err = r.Graph.RelProperties(id, r.props[:0]); err != nil {
		return nil
	}
	return &graph.Relationship{ID: id, Start: ends.Start, End: ends.End, Type: r.Graph.TypeName(ends.Type), Properties: r.propMap(r.props)}
}

// Labels gives a node's labels, and the same list for nodes in a row that have the same.
func (r *Run) Labels(id graph.NodeID) (graph.Value, bool) {
	names, ok := r.labelNames(id)
	if !ok {
		return graph.Null, false
	}
	if r.labelList.IsNull() {
		r.labelList = graph.Strings(names)
	}
	return r.labelList, true
}

// labelNames gives the names of a node's labels, which nobody may change.
func (r *Run) labelNames(id graph.NodeID) (names []string, ok bool) {
	r.NodeArg[0] = id
	if r.Graph.NodesExist(r.NodeArg[:], r.BoolArg[:]) != nil || !r.BoolArg[0] {
		return nil, false
	}
	r.labelSets.Reset()
	if r.Graph.NodeLabels(r.NodeArg[:], &r.labelSets) != nil {
		return nil, false
	}
	if r.labelWords == nil || !slices.Equal(r.labelSets.Label, r.labelsOf) {
		r.labelWords, r.labelList = make([]string, len(r.labelSets.Label)), graph.Null
		for i, l := range r.labelSets.Label {
			r.labelWords[i] = r.Graph.LabelName(l)
		}
		r.labelsOf = append(r.labelsOf[:0], r.labelSets.Label...)
	}
	return r.labelWords, true
}

// Keys gives the names of a node's properties, and the same list for nodes in a row
// that have the same.
func (r *Run) Keys(id graph.NodeID) graph.Value {
	var err error
	if r.props, err = r.Graph.NodeProperties(id, r.props[:0]); err != nil {
		r.props = r.props[:0]
	}
	same := func(p graph.Property, k graph.KeyID) bool { return p.Key == k }
	if r.keyList.IsNull() || !slices.EqualFunc(r.props, r.keysOf, same) {
		names := make([]graph.Value, len(r.props))
		r.keysOf = r.keysOf[:0]
		for i, p := range r.props {
			names[i], r.keysOf = graph.String(r.Graph.KeyName(p.Key)), append(r.keysOf, p.Key)
		}
		r.keyList = graph.List(names)
	}
	return r.keyList
}

// Ends gives the nodes that a relationship joins; ok=false when it is gone.
func (r *Run) Ends(id graph.RelID) (start, end graph.NodeID, ok bool) {
	ends, err := r.RelEnds(id)
	return ends.Start, ends.End, err == nil && ends.Exists
}

// RelationshipType gives the name of a relationship's type, also when the
// transaction has deleted it.
func (r *Run) RelationshipType(id graph.RelID) string {
	ends, err := r.RelEnds(id)
	if err != nil || !ends.Exists && !ends.Deleted {
		return ""
	}
	return r.Graph.TypeName(ends.Type)
}

func (r *Run) propMap(props []graph.Property) *graph.Map {
	m := graph.NewMap(len(props))
	for _, p := range props {
		m.Put(r.Graph.KeyName(p.Key), p.Value)
	}
	return m
}

// Hydrate fills in the content of entities on their way to the client.
func (r *Run) Hydrate(v graph.Value) (graph.Value, error) {
	switch v.Kind() {
	case graph.KindNode:
		if v.AsNode() != nil {
			return v, nil
		}
		if n := r.Node(v.NodeID()); n != nil {
			return graph.NodeOf(n), r.Alive()
		}
		return graph.NodeOf(&graph.Node{ID: v.NodeID(), Properties: &graph.Map{}, Deleted: true}), nil
	case graph.KindRel:
		if v.AsRel() != nil {
			return v, nil
		}
		if x := r.Relationship(v.RelID()); x != nil {
			return graph.RelOf(x), r.Alive()
		}
		return graph.RelOf(&graph.Relationship{ID: v.RelID(), Properties: &graph.Map{}, Deleted: true}), nil
	case graph.KindList:
		l := v.AsList()
		for i := range l {
			if k := l[i].Kind(); k >= graph.KindList && k <= graph.KindPath {
				out, err := r.hydrated(l)
				return graph.List(out), err
			}
		}
	case graph.KindMap:
		if !graph.HoldsEntity(v) {
			return v, nil
		}
		m := v.AsMap()
		out := graph.NewMap(m.Len())
		for i := range m.Len() {
			k, x := m.At(i)
			x, err := r.Hydrate(x)
			if err != nil {
				return graph.Null, err
			}
			out.Put(k, x)
		}
		return graph.MapOf(out), nil
	case graph.KindPath:
		nodes, err := r.hydrated(v.AsPath().Nodes)
		if err != nil {
			return graph.Null, err
		}
		rels, err := r.hydrated(v.AsPath().Rels)
		return graph.PathOf(&graph.Path{Nodes: nodes, Rels: rels}), err
	}
	return v, nil
}

func (r *Run) hydrated(l []graph.Value) ([]graph.Value, error) {
	out := make([]graph.Value, len(l))
	for i, v := range l {
		x, err := r.Hydrate(v)
		if err != nil {
			return nil, err
		}
		out[i] = x
	}
	return out, nil
}

// EveryNodeHas tells whether testing for the label is of no use.
func (r *Run) EveryNodeHas(label graph.LabelID) bool {
	n, fixed := r.Graph.FixedNodes(label)
	all, _ := r.Graph.FixedNodes(graph.AnyLabel)
	return fixed && n == all
}

// Reference gives a value with its entities by reference, so that later
// changes of them are seen.
func Reference(v graph.Value) graph.Value {
	if v.IsVirtual() {
		return v
	}
	switch v.Kind() {
	case graph.KindNode:
		return graph.NodeRef(v.NodeID())
	case graph.KindRel:
		return graph.RelRef(v.RelID())
	case graph.KindList:
		out := make([]graph.Value, len(v.AsList()))
		for i, x := range v.AsList() {
			out[i] = Reference(x)
		}
		return graph.List(out)
	case graph.KindMap:
		out := graph.NewMap(v.AsMap().Len())
		for i := range v.AsMap().Len() {
			k, x := v.AsMap().At(i)
			out.Put(k, Reference(x))
		}
		return graph.MapOf(out)
	case graph.KindPath:
		p := v.AsPath()
		out := &graph.Path{}
		for _, n := range p.Nodes {
			out.Nodes = append(out.Nodes, Reference(n))
		}
		for _, r := range p.Rels {
			out.Rels = append(out.Rels, Reference(r))
		}
		return graph.PathOf(out)
	}
	return v
}

// Count evaluates e, which must give a number of rows; what names the place.
func (r *Run) Count(what string, e Expr, f Frame) (int64, error) {
	v, err := e(r, f)
	if err != nil {
		return 0, err
	}
	if v.Kind() != graph.KindInt || v.AsInt() < 0 {
		x := status.New(status.ArgumentError, "", "%s: Invalid input. '%s' is not a valid value. Must be a non-negative integer.", what, fn.ToText(v))
		x = x.With("22003", status.Because("22N03", "Expected 'value' to be of type INTEGER and in the range 0 to 9223372036854775807 but found %s.", fn.ToText(v))).Explained("The numeric value $value is outside the required range.")
		if x.Detail = "InvalidArgumentType"; v.Kind() == graph.KindInt {
			x.Detail = "NegativeIntegerArgument"
		}
		return 0, x
	}
	return v.AsInt(), nil
}

// ForgetGraph drops what the run remembers of its graph, which was replaced: names may have other ids now.
func (r *Run) ForgetGraph() {
	r.schema, r.free, r.keys, r.labelWords, r.keyList = nil, nil, nil, nil, graph.Null
}
