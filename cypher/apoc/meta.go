package apoc

import (
	"maps"
	"math"
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/cypher/fn"
	"graticule/graph"
)

// defaultSample is how many entities of a label or type are looked at.
const defaultSample = 1000

const metaDataColumns = "(label :: STRING, property :: STRING, count :: INTEGER, unique :: BOOLEAN, index :: BOOLEAN, existence :: BOOLEAN, type :: STRING, array :: BOOLEAN, sample :: LIST<ANY>, left :: INTEGER, right :: INTEGER, other :: LIST<STRING>, otherLabels :: LIST<STRING>, elementType :: STRING)"

// meta are apoc.meta.*.
func meta() []*exec.Procedure {
	const typeColumns = "propertyName :: STRING, propertyTypes :: LIST<STRING>, mandatory :: BOOLEAN, propertyObservations :: INTEGER, totalObservations :: INTEGER)"
	return []*exec.Procedure{
		procedure("DEFAULT", "apoc.meta.data(config = {} :: MAP) :: "+metaDataColumns,
			"Lists the properties of each label and type, and how labels are linked.", metaData),
		procedure("DEFAULT", "apoc.meta.schema(config = {} :: MAP) :: (value :: MAP)", "Describes labels, types, their properties and how they are linked, in one map.", metaSchema),
		procedure("DEFAULT", "apoc.meta.graph(config = {} :: MAP) :: (nodes :: LIST<NODE>, relationships :: LIST<RELATIONSHIP>)", "Draws the schema: a node for each label, a relationship for each way they are linked.",
			func(c *call) ([][]graph.Value, error) { return c.metaGraph(&graph.Map{}) }),
		procedure("DEFAULT", "apoc.meta.subGraph(config :: MAP) :: (nodes :: LIST<NODE>, relationships :: LIST<RELATIONSHIP>)", "Draws the schema of some labels and types.",
			func(c *call) ([][]graph.Value, error) { return c.metaGraph(c.mapping("config")) }),
		procedure("DEFAULT", "apoc.meta.stats() :: (labelCount :: INTEGER, relTypeCount :: INTEGER, propertyKeyCount :: INTEGER, nodeCount :: INTEGER, relCount :: INTEGER, labels :: MAP, relTypes :: MAP, relTypesCount :: MAP, stats :: MAP)",
			"Counts nodes by label and relationships by type.", metaStats),
		procedure("DEFAULT", "apoc.meta.nodeTypeProperties(config = {} :: MAP) :: (nodeType :: STRING, nodeLabels :: LIST<STRING>, "+typeColumns,
			"Lists the properties of nodes by their labels, with the types of their values.", nodeTypes),
		procedure("DEFAULT", "apoc.meta.relTypeProperties(config = {} :: MAP) :: (relType :: STRING, sourceNodeLabels :: LIST<STRING>, targetNodeLabels :: LIST<STRING>, "+typeColumns,
			"Lists the properties of relationships by type and labels of their ends, with the types of their values.", relTypes),
	}
}

// thing is what is known of one label or relationship type.
type thing struct {
	name         string
	relationship bool
	count        int64
	keys         []string // of properties, as first seen
	properties   map[string]*seenProperty
	ends         map[string]*ends // of a label, by the type of relationships that leave its nodes
}

type seenProperty struct {
	kind  string // of the first value
	array bool
}

// ends is what relationships of one type look like that leave nodes of one label.
type ends struct {
	labels             []string // at the other ends
	nodes, left, right int64    // that have them; how many leave those, and come to them
	many               bool     // one node has several
}

// metaType gives APOC's name of a value's type.
func metaType(v graph.Value) string {
	switch v.Kind() {
	case graph.KindNull:
		return "NULL"
	case graph.KindBool:
		return "BOOLEAN"
	case graph.KindInt:
		return "INTEGER"
	case graph.KindFloat:
		return "FLOAT"
	case graph.KindString:
		return "STRING"
	case graph.KindList:
		return "LIST"
	case graph.KindMap:
		return "MAP"
	case graph.KindNode:
		return "NODE"
	case graph.KindRel:
		return "RELATIONSHIP"
	case graph.KindPath:
		return "PATH"
	case graph.KindPoint:
		return "POINT"
	case graph.KindDate:
		return "DATE"
	case graph.KindLocalTime:
		return "LOCAL_TIME"
	case graph.KindTime:
		return "TIME"
	case graph.KindLocalDateTime:
		return "LOCAL_DATE_TIME"
	case graph.KindDateTime:
		return "DATE_TIME"
	case graph.KindDuration:
		return "DURATION"
	case graph.KindVector:
		return "VECTOR"
	case graph.KindUUID:
		return "UUID"
	}
	return "ANY"
}

// survey looks at the graph: its types, then its labels.
func (c *call) survey() (all []*thing, err error) {
	g, sample := c.Graph, c.sample()
	for _, name := range g.TypeNames() {
		id, _ := g.Type(name)
		if n, _ := g.RelCount(graph.AnyLabel, id, graph.AnyLabel); n > 0 {
			all = append(all, &thing{name: name, relationship: true, count: n})
		}
	}
	for _, name := range g.LabelNames() {
		id, _ := g.Label(name)
		if n := g.NodeCount(id); n > 0 {
			all = append(all, &thing{name: name, count: n, ends: map[string]*ends{}})
		}
	}
	for _, t := range all {
		of := "MATCH (x:" + quote(t.name) + ") WITH x LIMIT $sample "
		if t.relationship {
			of = "MATCH ()-[x:" + quote(t.name) + "]->() WITH x LIMIT $sample "
		}
		rows, err := c.Query(of+"RETURN properties(x)", sample)
		if err != nil {
			return nil, err
		}
		t.properties = map[string]*seenProperty{}
		for _, row := range rows.Values {
			t.see(row[0].AsMap())
		}
		if t.relationship {
			continue
		}
		rows, err = c.Query(of+"MATCH (x)-[r]->(y) UNWIND CASE labels(y) WHEN [] THEN [null] ELSE labels(y) END AS l WITH x, type(r) AS t, count(DISTINCT r) AS out, collect(DISTINCT l) AS ls "+
			"RETURN t, count(*), sum(out), sum(COUNT { (x)<-[i]-() WHERE type(i) = t }), max(out) > 1, collect(ls)", sample)
		if err != nil {
			return nil, err
		}
		for _, row := range rows.Values {
			e := &ends{nodes: row[1].AsInt(), left: row[2].AsInt(), right: row[3].AsInt(), many: row[4].IsTrue()}
			for _, ls := range row[5].AsList() {
				e.labels = append(e.labels, texts(ls)...)
			}
			slices.Sort(e.labels)
			e.labels = slices.Compact(e.labels)
			t.ends[row[0].AsString()] = e
		}
	}
	return all, nil
}

// sample gives the parameter that bounds how many entities of a label or type are looked at.
func (c *call) sample() *graph.Map {
	sample := number(c.mapping("config"), "sample", defaultSample)
	if sample <= 0 {
		sample = math.MaxInt64
	}
	return params("sample", graph.Int(sample))
}

func (t *thing) see(m *graph.Map) {
	for i := range m.Len() {
		k, v := m.At(i)
		p := t.properties[k]
		if p == nil {
			p = &seenProperty{kind: metaType(v)}
			t.properties[k] = p
			t.keys = append(t.keys, k)
		}
		p.array = p.array || v.Kind() == graph.KindList
	}
}

// constrained tells of a property: whether it is unique, indexed and must exist.
func (c *call) constrained(label, key string, relationship bool) (unique, indexed, existence bool) {
	for _, x := range c.Graph.Constraints() {
		if x.Label != label || x.Relationship != relationship || !slices.Contains(x.Properties, key) {
			continue
		}
		kind := string(x.Type)
		unique = unique || strings.Contains(kind, "UNIQUENESS") || strings.Contains(kind, "KEY")
		existence = existence || strings.Contains(kind, "EXISTENCE") || strings.Contains(kind, "KEY")
	}
	for _, x := range c.Graph.Indexes() {
		indexed = indexed || x.Relationship == relationship && slices.Contains(x.Labels, label) && slices.Contains(x.Properties, key)
	}
	return unique, indexed, existence
}

func elementType(relationship bool) graph.Value {
	if relationship {
		return graph.String("relationship")
	}
	return graph.String("node")
}

func metaData(c *call) ([][]graph.Value, error) {
	all, err := c.survey()
	if err != nil {
		return nil, err
	}
	return c.metaRows(all), nil
}

func (c *call) metaRows(all []*thing) (out [][]graph.Value) {
	leaving := func(label, property string, e *ends, relationship bool) {
		out = append(out, []graph.Value{graph.String(label), graph.String(property), graph.Int(e.nodes), graph.False, graph.False, graph.False, graph.String("RELATIONSHIP"), graph.Bool(e.many),
			graph.Null, graph.Int(e.left / e.nodes), graph.Int(e.right / e.nodes), graph.Strings(e.labels), graph.List(nil), elementType(relationship)})
	}
	for _, t := range all {
		for _, other := range all {
			if e := other.ends[t.name]; t.relationship && e != nil {
				leaving(t.name, other.name, e, true)
			}
		}
		for _, typ := range slices.Sorted(maps.Keys(t.ends)) {
			leaving(t.name, typ, t.ends[typ], false)
		}
		for _, key := range t.keys {
			p := t.properties[key]
			unique, index, existence := c.constrained(t.name, key, t.relationship)
			out = append(out, []graph.Value{graph.String(t.name), graph.String(key), graph.Int(0), graph.Bool(unique), graph.Bool(index), graph.Bool(existence), graph.String(p.kind), graph.Bool(p.array),
				graph.Null, graph.Int(0), graph.Int(0), graph.List(nil), graph.List(nil), elementType(t.relationship)})
		}
	}
	return out
}

func metaSchema(c *call) ([][]graph.Value, error) {
	all, err := c.survey()
	if err != nil {
		return nil, err
	}
	out, properties := &graph.Map{}, map[string]graph.Value{} // of types
	for _, t := range all {
		shown := &graph.Map{}
		for _, key := range t.keys {
			p := t.properties[key]
			unique, index, existence := c.constrained(t.name, key, t.relationship)
			info := params("type", graph.String(p.kind), "existence", graph.Bool(existence), "indexed", graph.Bool(index))
			if t.relationship {
				info.Put("array", graph.Bool(p.array))
			} else {
				info.Put("unique", graph.Bool(unique))
			}
			shown.Put(key, graph.MapOf(info))
		}
		entry := params("type", elementType(t.relationship), "count", graph.Int(t.count), "properties", graph.MapOf(shown))
		if t.relationship {
			properties[t.name] = graph.MapOf(shown)
		} else {
			entry.Put("labels", graph.List(nil))
			entry.Put("relationships", graph.MapOf(relationshipsOf(t, all, properties)))
		}
		if id, isLabel := c.Graph.Label(t.name); t.relationship && isLabel && c.Graph.NodeCount(id) > 0 {
			out.Put(t.name+" (RELATIONSHIP)", graph.MapOf(entry))
		} else {
			out.Put(t.name, graph.MapOf(entry))
		}
	}
	return [][]graph.Value{{graph.MapOf(out)}}, nil
}

// relationshipsOf describes the relationships of a label by type: those that leave its
// nodes, else those that come to them.
func relationshipsOf(t *thing, all []*thing, properties map[string]graph.Value) *graph.Map {
	out := &graph.Map{}
	put := func(typ, direction string, count int64, labels []string) {
		out.Put(typ, graph.MapOf(params("direction", graph.String(direction), "count", graph.Int(count), "labels", graph.Strings(labels), "properties", properties[typ])))
	}
	for _, typ := range slices.Sorted(maps.Keys(properties)) {
		if e := t.ends[typ]; e != nil {
			put(typ, "out", e.right, e.labels)
			continue
		}
		var from []string
		count := int64(0)
		for _, other := range all {
			if e := other.ends[typ]; e != nil && slices.Contains(e.labels, t.name) {
				if from = append(from, other.name); len(from) == 1 {
					count = e.left
				}
			}
		}
		if from != nil {
			put(typ, "in", count, from)
		}
	}
	return out
}

// wanted makes a filter of names from the entries of a config.
func wanted(config *graph.Map, include, exclude []string) func(name string) bool {
	first := func(options []string) (names []string) {
		for i := 0; len(names) == 0 && i < len(options); i++ {
			names = texts(option(config, options[i]))
		}
		return names
	}
	only, not := first(include), first(exclude)
	return func(name string) bool {
		return (len(only) == 0 || slices.Contains(only, name)) && !slices.Contains(not, name)
	}
}

// links counts relationships by type with the labels at their start and end; "" stands
// for any.
type links map[link]int64

type link struct{ from, typ, to string }

// links looks at all relationships.
func (c *call) links() (links, error) {
	rows, err := c.Query("MATCH (a)-[r]->(b) RETURN type(r), labels(a), labels(b), count(*)", nil)
	if err != nil {
		return nil, err
	}
	out := links{}
	for _, row := range rows.Values {
		out.add(texts(row[1]), row[0].AsString(), texts(row[2]), row[3].AsInt())
	}
	return out, nil
}

func (n links) add(starts []string, typ string, ends []string, count int64) {
	for _, from := range append(starts, "") {
		for _, to := range append(ends, "") {
			n[link{from, typ, to}] += count
		}
	}
}

// used gives the wanted labels that nodes have, by name.
func (c *call) used(want func(name string) bool) (names []string) {
	for _, name := range slices.Sorted(slices.Values(c.Graph.LabelNames())) {
		if id, ok := c.Graph.Label(name); ok && want(name) && c.Graph.NodeCount(id) > 0 {
			names = append(names, name)
		}
	}
	return names
}

func (c *call) labelCount(name string) graph.Value {
	id, _ := c.Graph.Label(name)
	return graph.Int(c.Graph.NodeCount(id))
}

// metaGraph gives a node for each label and a relationship for each label, type and
// label; none of them is in the graph, so their ids are negative.
func (c *call) metaGraph(config *graph.Map) ([][]graph.Value, error) {
	names := c.used(wanted(config, []string{"labels", "includeLabels"}, []string{"excludes", "excludeLabels"}))
	typ := wanted(config, []string{"rels", "includeRels"}, []string{"excludeRels"})
	n, err := c.links()
	if err != nil {
		return nil, err
	}
	return drawSchema(names, c.labelCount, c.Graph.TypeNames(), n, func(l link) bool { return n[l] > 0 && typ(l.typ) }), nil
}

func metaStats(c *call) ([][]graph.Value, error) {
	n, err := c.links()
	if err != nil {
		return nil, err
	}
	byLabel, byPattern, byType := &graph.Map{}, &graph.Map{}, &graph.Map{}
	for _, name := range c.used(func(string) bool { return true }) {
		byLabel.Put(name, c.labelCount(name))
	}
	count := func(pattern string, l link) {
		if n[l] > 0 {
			byPattern.Put(pattern, graph.Int(n[l]))
		}
	}
	total := int64(0)
	for _, t := range c.Graph.TypeNames() {
		all := n[link{"", t, ""}]
		if total += all; all == 0 {
			continue
		}
		byType.Put(t, graph.Int(all))
		count("()-[:"+t+"]->()", link{"", t, ""})
		for _, label := range byLabel.Keys() {
			count("(:"+label+")-[:"+t+"]->()", link{label, t, ""})
			count("()-[:"+t+"]->(:"+label+")", link{"", t, label})
		}
	}
	row := []graph.Value{graph.Int(int64(byLabel.Len())), graph.Int(int64(byType.Len())), graph.Int(int64(len(c.Graph.KeyNames()))), graph.Int(c.Graph.NodeCount(graph.AnyLabel)), graph.Int(total),
		graph.MapOf(byLabel), graph.MapOf(byPattern), graph.MapOf(byType)}
	stats := params("labelCount", row[0], "relTypeCount", row[1], "propertyKeyCount", row[2], "nodeCount", row[3], "relCount", row[4], "labels", row[5], "relTypes", row[6])
	return [][]graph.Value{append(row, graph.MapOf(stats))}, nil
}

// observed gathers what is seen of the properties of entities that look alike.
type observed struct {
	columns    []graph.Value
	total      int64
	keys       []string
	properties map[string]map[string]int64 // how many values of each type
	exists     map[string]bool             // whether a constraint asks for the property
}

// observe counts the properties of the entities a statement gives for each wanted label
// of nodes, so one with two labels counts twice.
func (c *call) observe(text string, relationship bool, columns func(row []graph.Value) (owner string, shown []graph.Value)) ([][]graph.Value, error) {
	config := c.mapping("config")
	label, typ := wanted(config, []string{"labels", "includeLabels"}, []string{"excludes", "excludeLabels"}), wanted(config, []string{"rels", "includeRels"}, []string{"excludeRels"})
	var all []*observed
	kinds := map[string]*observed{}
	for _, name := range c.Graph.LabelNames() {
		if !label(name) {
			continue
		}
		rows, err := c.Query("MATCH (n:"+quote(name)+") WITH n LIMIT $sample "+text, c.sample())
		if err != nil {
			return nil, err
		}
		for _, row := range rows.Values {
			owner, shown := columns(row)
			if relationship && !typ(owner) || !relationship && len(row[2].AsList()) > 0 && !slices.ContainsFunc(texts(row[2]), typ) {
				continue
			}
			key := fn.Literal(graph.List(shown))
			o := kinds[key]
			if o == nil {
				o = &observed{columns: shown, properties: map[string]map[string]int64{}, exists: map[string]bool{}}
				kinds[key], all = o, append(all, o)
			}
			o.total++
			m := row[0].AsMap()
			for i := range m.Len() {
				k, v := m.At(i)
				if o.properties[k] == nil {
					o.properties[k], o.keys = map[string]int64{}, append(o.keys, k)
				}
				o.properties[k][javaType(v)]++
				if _, _, exists := c.constrained(owner, k, relationship); exists {
					o.exists[k] = true
				}
			}
		}
	}
	var out [][]graph.Value
	for _, o := range all {
		for _, k := range o.keys {
			n := int64(0)
			for _, x := range o.properties[k] {
				n += x
			}
			out = append(out, append(slices.Clone(o.columns), graph.String(k), graph.Strings(slices.Sorted(maps.Keys(o.properties[k]))), graph.Bool(o.exists[k]), graph.Int(n), graph.Int(o.total)))
		}
		if len(o.properties) == 0 {
			out = append(out, append(slices.Clone(o.columns), graph.Null, graph.Null, graph.False, graph.Int(0), graph.Int(o.total)))
		}
	}
	return out, nil
}

var vectorClasses = map[string]string{
	"INTEGER8": "Int8", "INTEGER16": "Int16", "INTEGER32": "Int32", "INTEGER": "Int64", "FLOAT32": "Float32", "FLOAT": "Float64",
}

// javaType gives the name of a type as schema procedures of Neo4j 5 have it.
func javaType(v graph.Value) string {
	name := map[string]string{"INTEGER": "Long", "FLOAT": "Double", "STRING": "String", "BOOLEAN": "Boolean", "DATE": "Date", "TIME": "Time", "LOCAL_TIME": "LocalTime", "LOCAL_DATE_TIME": "LocalDateTime", "DATE_TIME": "DateTime", "DURATION": "Duration", "POINT": "Point"}
	switch v.Kind() {
	case graph.KindList:
		if len(v.AsList()) == 0 {
			return "StringArray"
		}
		return javaType(v.AsList()[0]) + "Array"
	case graph.KindBytes:
		return "ByteArray"
	case graph.KindVector:
		return vectorClasses[v.Coordinate().TypeName()] + "Vector"
	case graph.KindUUID:
		return "UUID"
	}
	return name[metaType(v)]
}

func nodeTypes(c *call) ([][]graph.Value, error) {
	types := "[]" // by which a node is left out when it has relationships, but none that is wanted
	if !option(c.mapping("config"), "rels", "includeRels", "excludeRels").IsNull() {
		types = "COLLECT { MATCH (n)-[r]-() RETURN DISTINCT type(r) }"
	}
	return c.observe("RETURN properties(n), labels(n), "+types, false, func(row []graph.Value) (string, []graph.Value) {
		names := texts(row[1])
		slices.Sort(names)
		return names[0], []graph.Value{graph.String(labels(names)), graph.Strings(names)}
	})
}

func relTypes(c *call) ([][]graph.Value, error) {
	return c.observe("MATCH (n)-[r]->(m) RETURN properties(r), type(r), labels(n), labels(m)", true, func(row []graph.Value) (string, []graph.Value) {
		from, to := texts(row[2]), texts(row[3])
		slices.Sort(from)
		slices.Sort(to)
		return row[1].AsString(), []graph.Value{graph.String(":" + quote(row[1].AsString())), graph.Strings(from), graph.Strings(to)}
	})
}
