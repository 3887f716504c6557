package apoc

import (
	"cmp"
	"slices"

	"graticule/cypher/exec"
	"graticule/graph"
)

// restructuring are the procedures that move values between properties and entities.
func restructuring() []*exec.Procedure {
	categorizing := typed(procedure("WRITE", "apoc.refactor.categorize(sourceKey :: STRING, type :: STRING, outgoing :: BOOLEAN, "+
		"label :: STRING, targetKey :: STRING, copiedKeys :: LIST<STRING>, batchSize :: INTEGER)",
		"Replaces a property of all nodes with a relationship to a node for its value, in batches.", categorize),
		"sourceKey", "type", "outgoing", "label", "targetKey", "copiedKeys", "batchSize")
	categorizing.Batches = true
	return []*exec.Procedure{
		categorizing,
		typed(procedure("WRITE", "apoc.refactor.normalizeAsBoolean(entity :: ANY, propertyKey :: STRING, trueValues :: LIST<ANY>, falseValues :: LIST<ANY>)",
			"Makes a property true or false by the list that has its value, and removes it if none has.", normalizeAsBoolean),
			"propertyKey", "trueValues", "falseValues"),
		typed(procedure("WRITE", "apoc.refactor.deleteAndReconnect(path :: PATH, nodes :: LIST<NODE>, config = {} :: MAP) :: "+
			"(nodes :: LIST<NODE>, relationships :: LIST<RELATIONSHIP>)",
			"Deletes nodes of a path and links their neighbours on it.", deleteAndReconnect), "path", "nodes"),
		typed(procedure("WRITE", "apoc.refactor.cloneSubgraphFromPaths(paths :: LIST<PATH>, config = {} :: MAP) :: "+
			"(input :: INTEGER, output :: NODE, error :: STRING)",
			"Copies the nodes and relationships of paths.", func(c *call) ([][]graph.Value, error) {
				s := &entitySet{c: c}
				if err := s.add(c.arg("paths")); err != nil {
					return nil, err
				}
				c.args["nodes"], c.args["rels"] = graph.List(s.nodes), graph.List(s.rels)
				return cloneSubgraph(c)
			})),
		typed(procedure("WRITE", "apoc.convert.setJsonProperty(node :: NODE, key :: STRING, value :: ANY)",
			"Stores a value as JSON in a property.", func(c *call) ([][]graph.Value, error) {
				w := jsonWriter{c: c.Functions()}
				if err := w.value(c.arg("value")); err != nil {
					return nil, err
				}
				return nil, c.setProperty(c.arg("node"), c.text("key"), graph.String(string(w.out)))
			}), "node", "key"),
	}
}

func (c *call) setProperty(entity graph.Value, key string, v graph.Value) error {
	err := checked(key)
	if err == nil {
		_, err = c.Query("WITH $entity AS e SET e += $change", params("entity", entity, "change", graph.MapOf(params(key, v))))
	}
	return err
}

func normalizeAsBoolean(c *call) ([][]graph.Value, error) {
	entity := c.arg("entity")
	if entity.Kind() != graph.KindNode && entity.Kind() != graph.KindRel {
		return nil, nil
	}
	properties, err := c.Functions().Properties(entity)
	v := option(properties, c.text("propertyKey"))
	among := func(list string) bool {
		return slices.ContainsFunc(c.arg(list).AsList(), func(x graph.Value) bool { return x.Kind() == v.Kind() && graph.Equal(x, v).IsTrue() })
	}
	isTrue, isFalse := among("trueValues"), among("falseValues")
	switch {
	case err != nil || v.IsNull() || isTrue && isFalse:
		return nil, err
	case isTrue || isFalse:
		return nil, c.setProperty(entity, c.text("propertyKey"), graph.Bool(isTrue))
	}
	return nil, c.setProperty(entity, c.text("propertyKey"), graph.Null)
}

func categorize(c *call) ([][]graph.Value, error) {
	label, target, size := c.text("label"), c.text("targetKey"), c.arg("batchSize").AsInt()
	if err := checked(append(c.names("copiedKeys"), label, target, c.text("type"), c.text("sourceKey"))...); err != nil {
		return nil, err
	}
	if size < 1 {
		return nil, illegal("batchSize parameter must be > 0")
	}
	if !slices.ContainsFunc(c.Graph.Constraints(), func(x graph.Constraint) bool {
		return !x.Relationship && x.OwnedIndex != "" && x.Label == label && slices.Equal(x.Properties, []string{target})
	}) {
		return nil, illegal("Before execute this procedure you must define an unique constraint for the label and the targetKey:\n"+
			"CREATE CONSTRAINT FOR (n:`%s`) REQUIRE n.`%s` IS UNIQUE", label, target)
	}
	source, link := "n."+quote(c.text("sourceKey")), "-[:"+quote(c.text("type"))+"]-"
	if c.arg("outgoing").IsTrue() {
		link += ">"
	} else {
		link = "<" + link
	}
	action := "UNWIND $nodes AS n CALL (n) { WITH n WHERE " + source + " IS NOT NULL " +
		"MERGE (c:" + quote(label) + " {" + quote(target) + ": " + source + "}) MERGE (n)" + link + "(c)"
	for _, key := range c.names("copiedKeys") {
		if own, shared := "n."+quote(key), "c."+quote(key); key != target { // it moves, unless the category has another value
			action += " FOREACH (_ IN CASE WHEN " + own + " = coalesce(" + shared + ", " + own + ") THEN [1] ELSE [] END |" +
				" SET " + shared + " = " + own + " REMOVE " + own + ")"
		}
	}
	action += " REMOVE " + source + " }"
	found, err := c.Look("MATCH (n) WHERE "+source+" IS NOT NULL RETURN n", nil)
	if err != nil {
		return nil, err
	}
	for batch := range slices.Chunk(found.Values, int(size)) {
		_, err := c.transact(func(tx exec.InnerTransaction) error {
			_, err := c.QueryIn(tx, action, params("nodes", graph.List(slices.Concat(batch...))))
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return nil, nil
}

func deleteAndReconnect(c *call) ([][]graph.Value, error) {
	strategy, err1 := choiceOption(c.mapping("config"), "relationshipSelectionStrategy", "incoming", "outgoing", "merge")
	rules, err2 := relationshipRules(c.mapping("config"))
	path, doomed := &entitySet{c: c}, &entitySet{c: c}
	if err := cmp.Or(err1, err2, path.add(c.arg("path")), doomed.add(c.arg("nodes"))); err != nil {
		return nil, err
	}
	if slices.ContainsFunc(doomed.nodes, func(n graph.Value) bool { return !path.seen[keyOfEntity(n)] }) {
		return nil, nil
	}
	for _, n := range doomed.nodes {
		var in, out graph.Value
		path.rels = slices.DeleteFunc(path.rels, func(r graph.Value) bool {
			c.Functions().Work(16)
			start, end := relEnds(c.Functions(), r)
			switch leaves, arrives := start.NodeID() == n.NodeID(), end.NodeID() == n.NodeID(); {
			case leaves == arrives:
				return leaves
			case leaves:
				out = r
			default:
				in = r
			}
			return true
		})
		if !in.IsNull() && !out.IsNull() {
			bridge, err := c.bridge(in, out, strategy, rules)
			if err != nil {
				return nil, err
			}
			path.rels = append(path.rels, bridge...)
		}
		if _, err := c.Query("WITH $n AS n DETACH DELETE n", params("n", n)); err != nil {
			return nil, err
		}
	}
	left := slices.DeleteFunc(path.nodes, func(n graph.Value) bool { return doomed.seen[keyOfEntity(n)] })
	return oneRow(graph.List(left), graph.List(path.rels)), nil
}

// bridge creates a relationship from the start of in to the end of out, like one of them or like both.
func (c *call) bridge(in, out graph.Value, strategy string, rules propertyRules) ([]graph.Value, error) {
	f := c.Functions()
	ofIn, err1 := f.Properties(in)
	ofOut, err2 := f.Properties(out)
	if err := cmp.Or(err1, err2); err != nil {
		return nil, err
	}
	typ, properties := relType(f, in), ofIn
	switch strategy {
	case "outgoing":
		typ, properties = relType(f, out), ofOut
	case "merge":
		typ, properties = typ+"_"+relType(f, out), rules.merge([]*graph.Map{ofIn, ofOut})
	}
	start, _ := relEnds(f, in)
	_, end := relEnds(f, out)
	return c.column("WITH $a AS a, $b AS b CREATE (a)-[r:"+quote(typ)+"]->(b) SET r = $properties RETURN r",
		params("a", start, "b", end, "properties", graph.MapOf(properties)))
}
