package apoc

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/graph"
)

// groupingProcedures summarise nodes as virtual ones.
func groupingProcedures() []*exec.Procedure {
	return []*exec.Procedure{
		typed(procedure("DEFAULT", "apoc.nodes.group(labels :: LIST<STRING>, groupByProperties :: LIST<STRING>, "+
			"aggregations = [{*=count}, {*=count}] :: LIST<MAP>, config = {} :: MAP) :: "+
			"(nodes :: LIST<NODE>, relationships :: LIST<RELATIONSHIP>, node :: NODE, relationship :: RELATIONSHIP)",
			"Groups nodes by label and properties into virtual nodes, with aggregates of them and their relationships.", groupNodes),
			"labels", "groupByProperties"),
		typed(procedure("DEFAULT", "apoc.nodes.collapse(nodes :: LIST<NODE>, config = {} :: MAP) :: (from :: NODE, rel :: RELATIONSHIP, to :: NODE)",
			"Merges nodes into a virtual one, with virtual relationships to their neighbours.", collapseNodes)),
	}
}

// aggregation is one function of one property, such as sum_age.
type aggregation struct{ function, property string }

func aggregationsOf(m *graph.Map) (all []aggregation, err error) {
	for _, property := range m.Keys() {
		for _, function := range listOf(option(m, property)).AsList() {
			name := javaText(function)
			if !slices.Contains([]string{"count", "sum", "min", "max", "avg", "collect"}, name) {
				return nil, illegal("the aggregation '%s' is unknown; there are count, sum, min, max, avg and collect", name)
			}
			all = append(all, aggregation{name, property})
		}
	}
	return all, nil
}

type accumulator struct {
	count  int64
	number float64
	values []graph.Value
}

// entityGroup is the nodes or relationships that become one virtual entity.
type entityGroup struct {
	name         string     // label or type
	properties   *graph.Map // that it is grouped by; in the end the aggregates too
	accumulators []accumulator

	node     graph.Value    // of a group of nodes, in the end
	outgoing []*entityGroup // of a group of nodes
	end      *entityGroup   // of a group of relationships
}

func (g *entityGroup) add(c *call, aggregations []aggregation, properties *graph.Map) error {
	if g.accumulators == nil {
		g.accumulators = make([]accumulator, len(aggregations))
	}
	for i, a := range aggregations {
		v, sum := option(properties, a.property), &g.accumulators[i]
		switch {
		case a == aggregation{"count", "*"}:
		case v.IsNull():
			continue
		case a.function == "collect":
			if err := c.Keep(48 + int64(v.Size())); err != nil {
				return err
			}
			sum.values = append(sum.values, v)
		case a.function == "count":
		case !v.IsNumber():
			return illegal("%s needs numbers, but `%s` is %.60s", a.function, a.property, javaText(v))
		case a.function == "min" && sum.count > 0:
			sum.number = min(sum.number, v.Number())
		case a.function == "max" && sum.count > 0:
			sum.number = max(sum.number, v.Number())
		default:
			sum.number += v.Number()
		}
		sum.count++
	}
	return nil
}

// finish adds the aggregates to the properties, and tells whether they are within the bounds of a filter such as
// {`Person.count_*.min`: 2, `sum_age.max`: 100}.
func (g *entityGroup) finish(aggregations []aggregation, filter *graph.Map) bool {
	for i, sum := range g.accumulators {
		a, v := aggregations[i], graph.Float(sum.number)
		switch {
		case sum.count == 0:
			continue
		case a.function == "count":
			v = graph.Int(sum.count)
		case a.function == "collect":
			v = graph.List(sum.values)
		case a.function == "avg":
			v = graph.Float(sum.number / float64(sum.count))
		case sum.number == math.Trunc(sum.number) && math.Abs(sum.number) < 1<<63:
			v = graph.Int(int64(sum.number))
		}
		g.properties.Put(a.function+"_"+a.property, v)
	}
	return !slices.ContainsFunc(g.properties.Keys(), func(key string) bool {
		v := option(g.properties, key)
		least, most := option(filter, g.name+"."+key+".min", key+".min"), option(filter, g.name+"."+key+".max", key+".max")
		return v.IsNumber() && (least.IsNumber() && whole(v.Number()) < whole(least.Number()) ||
			most.IsNumber() && whole(v.Number()) > whole(most.Number()))
	})
}

// grouping is one call of apoc.nodes.group.
type grouping struct {
	*call
	config          *graph.Map
	ofNodes, ofRels []aggregation
	groups          []*entityGroup
	groupsOf        map[graph.NodeID][]*entityGroup // one for each of a node's labels
}

func groupNodes(c *call) ([][]graph.Value, error) {
	given := c.arg("aggregations").AsListOrNil()
	if len(given) == 0 {
		count := graph.MapOf(params("*", graph.String("count")))
		given = []graph.Value{count, count}
	}
	given = append(slices.Clone(given), graph.Null)
	ofNodes, err1 := aggregationsOf(mapOr(given[0]))
	ofRels, err2 := aggregationsOf(mapOr(given[1]))
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	g := &grouping{call: c, config: c.mapping("config"), ofNodes: ofNodes, ofRels: ofRels, groupsOf: map[graph.NodeID][]*entityGroup{}}
	names := uniqueNames(c.names("labels"))
	if slices.Contains(names, "*") {
		names = c.Graph.LabelNames()
	}
	if err := checked(names...); err != nil || len(names) == 0 {
		return nil, err
	}
	for _, label := range names {
		if err := g.addNodes(label); err != nil {
			return nil, err
		}
	}
	if err := g.addRelationships(names); err != nil {
		return nil, err
	}
	return g.rows(), nil
}

func (g *grouping) addNodes(label string) error {
	keys, byKey := g.names("groupByProperties"), map[string]*entityGroup{}
	return g.eachRow("MATCH (n:"+quote(label)+") RETURN n, properties(n)", nil, func(row []graph.Value) error {
		values := graph.NewMap(len(keys))
		for _, k := range keys {
			values.Put(k, option(row[1].AsMap(), k))
		}
		identity, size := key(g.Functions(), graph.MapOf(values)), 64
		if byKey[identity] == nil {
			byKey[identity] = &entityGroup{name: label, properties: values}
			g.groups, size = append(g.groups, byKey[identity]), 4*entityBytes+2*len(identity)
		}
		g.groupsOf[row[0].NodeID()] = append(g.groupsOf[row[0].NodeID()], byKey[identity])
		return cmp.Or(g.Keep(int64(size)), byKey[identity].add(g.call, g.ofNodes, row[1].AsMap()))
	})
}

func (g *grouping) addRelationships(names []string) error {
	type identity struct {
		start, end *entityGroup
		typ        string
	}
	byKey, loops := map[identity]*entityGroup{}, truth(g.config, "selfRels", true)
	wantedType := wanted(g.config, []string{"includeRels"}, []string{"excludeRels"})
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = quote(name)
	}
	text := "MATCH (a:" + strings.Join(quoted, "|") + ")-[r]->(b) RETURN a, type(r), b, properties(r)"
	return g.eachRow(text, nil, func(row []graph.Value) (err error) {
		for _, start := range g.groupsOf[row[0].NodeID()] {
			for _, end := range g.groupsOf[row[2].NodeID()] {
				id := identity{start, end, row[1].AsString()}
				if err != nil || start == end && !loops || !wantedType(id.typ) {
					continue
				}
				if byKey[id] == nil {
					byKey[id] = &entityGroup{name: id.typ, properties: &graph.Map{}, end: end}
					start.outgoing, err = append(start.outgoing, byKey[id]), g.Keep(4*entityBytes)
				}
				err = cmp.Or(err, byKey[id].add(g.call, g.ofRels, row[3].AsMap()))
			}
		}
		return err
	})
}

// rows has a row for each relationship of a group. The first of them lists all.
func (g *grouping) rows() (rows [][]graph.Value) {
	filter := mapOption(g.config, "filter")
	shown := slices.DeleteFunc(slices.Clone(g.groups), func(x *entityGroup) bool {
		within := x.finish(g.ofNodes, filter)
		x.node = virtualNode([]string{x.name}, x.properties)
		return !within
	})
	for _, x := range limited(shown, g.config, "limitNodes") {
		var rels []graph.Value
		for _, r := range x.outgoing {
			if r.finish(g.ofRels, filter) {
				rels = append(rels, virtualRel(x.node, r.name, r.properties, r.end.node))
			}
		}
		if rels = limited(rels, g.config, "relsPerNode"); len(rels) == 0 && truth(g.config, "orphans", true) {
			rows = append(rows, []graph.Value{listValue(x.node), listValue(), x.node, graph.Null})
		}
		for i, r := range rels {
			all := listValue(r)
			if i == 0 {
				all = graph.List(rels)
			}
			rows = append(rows, []graph.Value{listValue(x.node), all, x.node, r})
		}
	}
	return limited(rows, g.config, "limitRels")
}

// limited returns as many of the first values as an option allows.
func limited[T any](values []T, config *graph.Map, name string) []T {
	if limit := number(config, name, -1); limit >= 0 && limit < int64(len(values)) {
		return values[:limit]
	}
	return values
}

func collapseNodes(c *call) ([][]graph.Value, error) {
	members, config, f := &entitySet{c: c}, c.mapping("config"), c.Functions()
	rules, err := newRules(config)
	if err = cmp.Or(err, members.add(c.arg("nodes"))); err != nil || members.met == 0 {
		return nil, err
	}
	if members.met == 1 {
		return oneRow(members.nodes[0], graph.Null, graph.Null), nil
	}
	var names []string
	var all []*graph.Map
	for _, n := range members.nodes {
		properties, _ := f.Properties(n) // never fails for a node
		names, all = append(names, nodeLabels(f, n)...), append(all, properties)
	}
	if truth(config, "collapsedLabel", false) {
		names = append(names, "Collapsed")
	}
	properties := rules.merge(all)
	if truth(config, "countMerge", true) {
		properties.Put("count", graph.Int(int64(len(all))))
	}
	collapsed := virtualNode(names, properties)
	rows, err := c.collapseRelationships(members, collapsed)
	if len(rows) == 0 {
		rows = oneRow(collapsed, graph.Null, graph.Null)
	}
	return rows, err
}

// collapseRelationships meets a relationship between two members at both ends, as APOC does.
func (c *call) collapseRelationships(members *entitySet, collapsed graph.Value) (rows [][]graph.Value, err error) {
	config, f := c.mapping("config"), c.Functions()
	rules, err := relationshipRules(config)
	if err != nil {
		return nil, err
	}
	moved := func(n graph.Value) graph.Value {
		if members.seen[keyOfEntity(n)] {
			return collapsed
		}
		return n
	}
	merged := map[string]*graph.Relationship{}
	const text = "UNWIND $nodes AS n MATCH (n)-[r]-() RETURN startNode(r), type(r), endNode(r), properties(r)"
	err = c.eachRow(text, params("nodes", graph.List(members.nodes)), func(row []graph.Value) error {
		start, end, properties := moved(row[0]), moved(row[2]), row[3].AsMap()
		identity := key(f, listValue(start, row[1], end))
		switch r := merged[identity]; {
		case start == end && !truth(config, "selfRel", false):
		case r != nil && truth(config, "mergeRelsVirtual", true):
			if truth(config, "countMerge", true) {
				r.Properties = with(r.Properties, "count", graph.Int(number(r.Properties, "count", 0)+1))
			}
			r.Properties = rules.merge([]*graph.Map{r.Properties, properties})
		default:
			rel := virtualRel(start, row[1].AsString(), properties, end)
			merged[identity], rows = rel.AsRel(), append(rows, []graph.Value{start, rel, end})
		}
		return c.Keep(2*entityBytes + int64(row[3].Size()))
	})
	return rows, err
}
