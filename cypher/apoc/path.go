package apoc

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/graph"
)

// paths are apoc.path.*.
func paths() []*exec.Procedure {
	const config = "(startNode :: ANY, config :: MAP) :: "
	return []*exec.Procedure{
		procedure("DEFAULT", "apoc.path.expand(startNode :: ANY, relFilter :: STRING, labelFilter :: STRING, minDepth :: INTEGER, maxDepth :: INTEGER) :: (path :: PATH)",
			"Finds paths from a node by filters of relationships and labels, between two lengths.",
			func(c *call) ([][]graph.Value, error) {
				return c.expand(params("relationshipFilter", c.arg("relFilter"), "labelFilter", c.arg("labelFilter"), "minLevel", c.arg("minDepth"), "maxLevel", c.arg("maxDepth")), "", trail.path)
			}),
		procedure("DEFAULT", "apoc.path.expandConfig"+config+"(path :: PATH)", "Finds paths from nodes as its config describes them.",
			func(c *call) ([][]graph.Value, error) { return c.expand(c.mapping("config"), "", trail.path) }),
		procedure("DEFAULT", "apoc.path.spanningTree"+config+"(path :: PATH)", "Finds one path from the start to each node that can be reached.",
			func(c *call) ([][]graph.Value, error) {
				return c.expand(c.mapping("config"), "spanningTree", trail.path)
			}),
		procedure("DEFAULT", "apoc.path.subgraphNodes"+config+"(node :: NODE)", "Finds the nodes that can be reached.",
			func(c *call) ([][]graph.Value, error) {
				return c.expand(c.mapping("config"), "subgraphNodes", trail.last)
			}),
		procedure("DEFAULT", "apoc.path.subgraphAll"+config+"(nodes :: LIST<NODE>, relationships :: LIST<RELATIONSHIP>)", "Finds the nodes that can be reached and all relationships between them.", subgraph),
	}
}

// expand walks through the graph and gives a row for each trail found: with optional
// a null when there is none. The procedures named by tree reach each node once.
func (c *call) expand(config *graph.Map, tree string, show func(trail) graph.Value) ([][]graph.Value, error) {
	found, err := c.walk(config, tree)
	if err != nil {
		return nil, err
	}
	rows := make([][]graph.Value, len(found))
	for i, t := range found {
		rows[i] = []graph.Value{show(t)}
	}
	if len(rows) == 0 && truth(config, "optional", false) {
		rows = [][]graph.Value{{graph.Null}}
	}
	return rows, nil
}

// subgraph gives the nodes that a walk reaches and all relationships between them.
func subgraph(c *call) ([][]graph.Value, error) {
	found, err := c.walk(c.mapping("config"), "subgraphAll")
	if err != nil {
		return nil, err
	}
	reached := make(map[graph.NodeID]bool, len(found))
	nodes, rels := make([]graph.Value, len(found)), []graph.Value{}
	for i, t := range found {
		reached[t.end()], nodes[i] = true, t.last()
	}
	for _, t := range found {
		next, err := c.around(t.end(), hop{dir: graph.Outgoing})
		if err != nil {
			return nil, err
		}
		for _, e := range next {
			if reached[e.node] {
				rels = append(rels, graph.RelRef(e.rel))
			}
		}
	}
	return [][]graph.Value{{graph.List(nodes), graph.List(rels)}}, nil
}

// expansion is one walk through the graph as a config describes it.
type expansion struct {
	*call
	minLevel, maxLevel, limit            int64
	depthFirst, filterStart              bool
	ahead                                int // 1 when the steps begin at the neighbours of the start
	uniqueness                           string
	steps                                [][]hop      // of the relationship filter, repeated
	labels                               []labelGroup // of the label filter, repeated
	endsOnly                             bool         // some label group names the nodes that are results
	endNodes, stopNodes, onlyNodes, skip map[graph.NodeID]bool
	visited                              map[visit]bool
}

// visit is a node or a relationship that was met, at a level if that matters.
type visit struct {
	node  graph.NodeID
	rel   graph.RelID
	level int
}

// hop is one of the ways on from a node: "" means any type.
type hop struct {
	typ string
	dir graph.Direction
}

// labelGroup says by labels where a walk may go and end.
type labelGroup struct{ allow, deny, end, stop []string }

// trail is a path being made: nodes and the relationships between them.
type trail struct {
	nodes []graph.NodeID
	rels  []graph.RelID
}

func (t trail) end() graph.NodeID { return t.nodes[len(t.nodes)-1] }
func (t trail) last() graph.Value { return graph.NodeRef(t.end()) }

func (t trail) path() graph.Value {
	p := &graph.Path{}
	for _, n := range t.nodes {
		p.Nodes = append(p.Nodes, graph.NodeRef(n))
	}
	for _, r := range t.rels {
		p.Rels = append(p.Rels, graph.RelRef(r))
	}
	return graph.PathOf(p)
}

// newExpansion reads a config. Node filters bound a walk at its start only on wish.
func (c *call) newExpansion(config *graph.Map, tree string) (*expansion, error) {
	x := &expansion{call: c, uniqueness: strings.ToUpper(texts0(option(config, "uniqueness"), "")), visited: map[visit]bool{}}
	x.minLevel, x.maxLevel, x.limit = number(config, "minLevel", -1), number(config, "maxLevel", -1), number(config, "limit", -1)
	if tree != "" {
		x.uniqueness = "NODE_GLOBAL"
		if x.minLevel > 1 {
			return nil, illegal("minLevel can only be 0 or 1 in %s()", tree)
		}
	}
	if x.maxLevel < 0 {
		x.maxLevel = math.MaxInt64
	}
	x.depthFirst, x.filterStart = !truth(config, "bfs", true), truth(config, "filterStartNode", false)
	if !truth(config, "beginSequenceAtStart", true) {
		x.ahead = 1
	}
	x.readFilters(config)
	var errs [4]error
	x.endNodes, errs[0] = c.nodeSet(config, "endNodes")
	x.stopNodes, errs[1] = c.nodeSet(config, "terminatorNodes")
	x.onlyNodes, errs[2] = c.nodeSet(config, "allowlistNodes", "whitelistNodes")
	x.skip, errs[3] = c.nodeSet(config, "denylistNodes", "blacklistNodes")
	return x, cmp.Or(errs[:]...)
}

// readFilters takes the steps from sequence, which has labels and relationships by
// turns, else from the two filters.
func (x *expansion) readFilters(config *graph.Map) {
	rels, labels := strings.Split(texts0(option(config, "relationshipFilter"), ""), ","), strings.Split(texts0(option(config, "labelFilter"), ""), ",")
	if sequence := texts0(option(config, "sequence"), ""); sequence != "" {
		rels, labels = nil, nil
		for i, part := range strings.Split(sequence, ",") {
			if i%2 == x.ahead {
				labels = append(labels, part)
			} else {
				rels = append(rels, part)
			}
		}
	}
	for _, part := range rels {
		x.steps = append(x.steps, parseHops(part))
	}
	for _, part := range labels {
		g := parseLabels(part)
		x.labels, x.endsOnly = append(x.labels, g), x.endsOnly || len(g.end)+len(g.stop) > 0
	}
}

// nodeSet reads the first of some options that lists nodes, their ids or their element ids; nil when none does.
func (c *call) nodeSet(config *graph.Map, names ...string) (map[graph.NodeID]bool, error) {
	for _, name := range names {
		given := slices.DeleteFunc(slices.Clone(listOf(option(config, name)).AsList()), graph.Value.IsNull)
		if len(given) == 0 {
			continue
		}
		nodes, err := c.entities(graph.List(given), graph.KindNode)
		out := make(map[graph.NodeID]bool, len(nodes))
		for _, n := range nodes {
			out[n.NodeID()] = true
		}
		return out, err
	}
	return nil, nil
}

// parseHops reads "A>|<B|C|>|<".
func parseHops(text string) []hop {
	var out []hop
	for _, t := range strings.Split(text, "|") {
		t = strings.TrimSpace(t)
		typ, in := strings.CutPrefix(t, "<")
		typ, away := strings.CutSuffix(typ, ">")
		h := hop{typ: typ, dir: graph.Both}
		switch {
		case in && !away:
			h.dir = graph.Incoming
		case away && !in:
			h.dir = graph.Outgoing
		}
		out = append(out, h)
	}
	return out
}

// parseLabels reads "+A|-B|/C|>D|E:F".
func parseLabels(text string) (g labelGroup) {
	for _, l := range strings.Split(text, "|") {
		switch l = strings.TrimSpace(l); {
		case l == "":
		case l[0] == '-':
			g.deny = append(g.deny, l[1:])
		case l[0] == '>':
			g.end = append(g.end, l[1:])
		case l[0] == '/':
			g.stop = append(g.stop, l[1:])
		default:
			g.allow = append(g.allow, strings.TrimPrefix(l, "+"))
		}
	}
	return g
}

// labelsOf gives the names of a node's labels.
func (c *call) labelsOf(n graph.NodeID) ([]string, error) {
	var sets graph.LabelSets
	if err := c.Graph.NodeLabels([]graph.NodeID{n}, &sets); err != nil {
		return nil, err
	}
	var out []string
	for _, l := range sets.Label {
		out = append(out, c.Graph.LabelName(l))
	}
	return out, nil
}

func matches(filter, labels []string) bool {
	return slices.ContainsFunc(filter, func(f string) bool {
		if f == "*" {
			return true
		}
		for _, l := range strings.Split(f, ":") {
			if !slices.Contains(labels, l) {
				return false
			}
		}
		return true
	})
}

// judge tells whether a trail is a result and whether it goes on.
func (x *expansion) judge(t trail) (include, expand bool, err error) {
	level := len(t.rels)
	include, expand = int64(level) >= x.minLevel, int64(level) < x.maxLevel
	if level == 0 && !x.filterStart {
		return include && !x.endsOnly && x.endNodes == nil && x.stopNodes == nil, expand, nil
	}
	byNode, onByNode := x.judgeNode(t.end(), include)
	if !byNode && !onByNode || len(x.labels) == 0 || level < x.ahead {
		return include && byNode, expand && onByNode, nil
	}
	names, err := x.labelsOf(t.end())
	byLabel, onByLabel := x.labels[(level-x.ahead)%len(x.labels)].judge(names, include, x.endsOnly)
	return include && byNode && byLabel, expand && onByNode && onByLabel, err
}

// judgeNode goes by the lists of nodes; a node ends a walk only deep enough.
func (x *expansion) judgeNode(n graph.NodeID, deep bool) (include, expand bool) {
	end, stop := x.endNodes[n], x.stopNodes[n]
	if x.skip[n] || x.onlyNodes != nil && !x.onlyNodes[n] && !end && !stop {
		return false, false
	}
	return end || stop || x.endNodes == nil && x.stopNodes == nil, !stop || !deep
}

// judge goes by labels; those at which a walk stops do so only deep enough.
func (g labelGroup) judge(names []string, deep, endsOnly bool) (include, expand bool) {
	switch {
	case matches(g.deny, names):
		return false, false
	case matches(g.stop, names):
		return true, !deep
	case matches(g.end, names):
		return true, true
	}
	allowed := len(g.allow) == 0 || matches(g.allow, names)
	return allowed && !endsOnly, allowed
}

// fresh tells whether the uniqueness lets a trail be, and notes that it was met.
func (x *expansion) fresh(t trail) bool {
	of, scope, _ := strings.Cut(x.uniqueness, "_")
	v := visit{level: -1}
	if scope == "LEVEL" {
		v.level = len(t.rels)
	}
	last := len(t.rels) - 1
	switch {
	case x.uniqueness == "NONE":
		return true
	case x.uniqueness == "NODE_PATH":
		return last < 0 || !slices.Contains(t.nodes[:last+1], t.end())
	case scope != "GLOBAL" && scope != "LEVEL" && scope != "RECENT":
		return last < 0 || !slices.Contains(t.rels[:last], t.rels[last])
	case of == "NODE":
		v.node = t.end()
	case last < 0:
		return true
	default:
		v.rel = t.rels[last]
	}
	met := x.visited[v]
	x.visited[v] = true
	return !met
}

// What a trail takes together with the PATH that is made of it, in bytes.
const (
	trailBytes = 320
	stepBytes  = 64
)

// walk gives the trails that are results, in the order they are found.
func (c *call) walk(config *graph.Map, tree string) (found []trail, err error) {
	x, err := c.newExpansion(config, tree)
	if err != nil {
		return nil, err
	}
	starts, err := c.Query(nodesOf+" RETURN n", params("nodes", c.arg("startNode")))
	if err != nil {
		return nil, err
	}
	var open []trail
	for _, row := range starts.Values {
		open = append(open, trail{nodes: []graph.NodeID{row[0].NodeID()}})
	}
	for len(open) > 0 && (x.limit < 0 || int64(len(found)) < x.limit) {
		if c.Context.Err() != nil {
			return nil, context.Cause(c.Context)
		}
		t := open[0]
		open = open[1:]
		if !x.fresh(t) {
			continue
		}
		include, expand, err := x.judge(t)
		if err != nil {
			return nil, err
		}
		if include {
			found = append(found, t)
		}
		if !expand {
			continue
		}
		next, err := x.longer(t)
		if err == nil {
			err = c.Keep(int64(len(next)) * (trailBytes + stepBytes*int64(len(t.rels)+1)))
		}
		if err != nil {
			return nil, err
		}
		if x.depthFirst {
			open = append(next, open...)
		} else {
			open = append(open, next...)
		}
	}
	return found, nil
}

// longer gives the trails that have one relationship more, and do not go straight back.
func (x *expansion) longer(t trail) (out []trail, err error) {
	seen := map[graph.RelID]bool{}
	if len(t.rels) > 0 {
		seen[t.rels[len(t.rels)-1]] = true
	}
	for _, h := range x.steps[len(t.rels)%len(x.steps)] {
		next, err := x.around(t.end(), h)
		if err != nil {
			return nil, err
		}
		for _, e := range next {
			if !seen[e.rel] {
				seen[e.rel] = true
				out = append(out, trail{nodes: append(slices.Clone(t.nodes), e.node), rels: append(slices.Clone(t.rels), e.rel)})
			}
		}
	}
	return out, nil
}

// edge is a relationship with the node at its other end.
type edge struct {
	rel  graph.RelID
	node graph.NodeID
}

// around gives the relationships of a node, the newest first.
func (c *call) around(n graph.NodeID, h hop) ([]edge, error) {
	request := graph.ExpandRequest{Sources: []graph.NodeID{n}, Direction: h.dir}
	if h.typ != "" {
		id, ok := c.Graph.Type(h.typ)
		if !ok {
			return nil, nil
		}
		request.Types = []graph.TypeID{id}
	}
	var out []edge
	for !request.Done() {
		var next graph.Adjacency
		next.Reset()
		if err := c.Graph.Expand(&request, &next); err != nil {
			return nil, err
		}
		for i, r := range next.Rel {
			out = append(out, edge{r, next.Neighbour[i]})
		}
	}
	slices.SortFunc(out, func(a, b edge) int { return cmp.Compare(b.rel, a.rel) })
	return slices.Compact(out), nil
}
