package apoc

import (
	"regexp"

	"graticule/cypher/exec"
	"graticule/graph"
)

// refactoring are apoc.refactor.*.
func refactoring() []*exec.Procedure {
	const rebuilt = ") :: (input :: INTEGER, output :: RELATIONSHIP, error :: STRING)"
	return []*exec.Procedure{
		procedure("WRITE", "apoc.refactor.mergeNodes(nodes :: LIST<NODE>, config = {} :: MAP) :: (node :: NODE)",
			"Merges nodes into the first, with their relationships.", mergeNodes),
		procedure("WRITE", "apoc.refactor.mergeRelationships(rels :: LIST<RELATIONSHIP>, config = {} :: MAP) :: (rel :: RELATIONSHIP)", "Merges relationships that have the same ends into the first.", mergeRelationships),
		procedure("WRITE", "apoc.refactor.setType(rel :: RELATIONSHIP, newType :: STRING"+rebuilt, "Gives a relationship another type.",
			func(c *call) ([][]graph.Value, error) {
				switch name := c.arg("newType"); {
				case name.IsNull():
					return c.rebuild("null", "A relationship type cannot have a null name")
				case name.AsString() == "":
					return c.rebuild("null", "Invalid type name ''.")
				}
				return c.rebuild("CREATE (a)-[x:"+quote(c.text("newType"))+"]->(b)", "")
			}),
		procedure("WRITE", "apoc.refactor.invert(rel :: RELATIONSHIP"+rebuilt, "Turns a relationship round.",
			func(c *call) ([][]graph.Value, error) { return c.rebuild("CREATE (b)-[x:$(type(r))]->(a)", "") }),
		procedure("WRITE", "apoc.refactor.to(rel :: RELATIONSHIP, endNode :: NODE"+rebuilt, "Lets a relationship end at another node.",
			func(c *call) ([][]graph.Value, error) {
				return c.redirect("endNode", "CREATE (a)-[x:$(type(r))]->(to)")
			}),
		procedure("WRITE", "apoc.refactor.from(rel :: RELATIONSHIP, newNode :: NODE"+rebuilt, "Lets a relationship begin at another node.",
			func(c *call) ([][]graph.Value, error) {
				return c.redirect("newNode", "CREATE (to)-[x:$(type(r))]->(b)")
			}),
	}
}

// redirect is rebuild with the node of an argument as `to`; without one nothing happens.
func (c *call) redirect(node, create string) ([][]graph.Value, error) {
	if c.arg(node).IsNull() {
		return nil, nil
	}
	return c.rebuild("WITH *, $"+node+" AS to "+create, "")
}

// rebuild puts what create makes of relationship r from a to b in the place of r, or
// only reports what is wrong.
func (c *call) rebuild(create, wrong string) ([][]graph.Value, error) {
	if c.arg("rel").IsNull() {
		return nil, nil
	}
	if wrong != "" {
		return [][]graph.Value{{graph.Int(int64(c.arg("rel").RelID())), graph.Null, graph.String(wrong)}}, nil
	}
	rows, err := c.Query("CYPHER 5 WITH $rel AS r WITH r, startNode(r) AS a, endNode(r) AS b, properties(r) AS p, id(r) AS input "+create+" SET x = p DELETE r RETURN input, x, null",
		params("rel", c.arg("rel"), "endNode", c.arg("endNode"), "newNode", c.arg("newNode")))
	if err != nil {
		return nil, err
	}
	return rows.Values, nil
}

// mergeNodes merges nodes onto the first: labels, properties by rule, relationships.
func mergeNodes(c *call) ([][]graph.Value, error) {
	var nodes []graph.Value
	seen := map[graph.NodeID]bool{}
	for _, n := range c.arg("nodes").AsListOrNil() {
		// Groups of duplicates overlap: a node that is gone is skipped, unless it is the one to merge into.
		if n.Kind() == graph.KindNode && !seen[n.NodeID()] && (nodes == nil || !c.Graph.NodeDeleted(n.NodeID())) {
			seen[n.NodeID()] = true
			nodes = append(nodes, graph.NodeRef(n.NodeID()))
		}
	}
	if len(nodes) == 0 {
		return nil, nil
	}
	config := c.mapping("config")
	rules, err := newRules(config)
	if err != nil {
		return nil, err
	}
	target := nodes[0]
	rows, err := c.Query("UNWIND $nodes AS n RETURN properties(n), labels(n), [(n)-[r]->(n) | r]", params("nodes", graph.List(nodes)))
	if err != nil {
		return nil, err
	}
	all := make([]*graph.Map, len(rows.Values))
	var names []string
	for i, row := range rows.Values {
		all[i] = row[0].AsMap()
		names = append(names, texts(row[1])...)
	}
	// Relationships first: a node that still has some cannot be deleted.
	loops := truth(config, "produceSelfRel", true)
	for _, n := range nodes[1:] {
		if err := c.moveRelationships(n, target, loops); err != nil {
			return nil, err
		}
	}
	if _, err := c.Query("UNWIND $gone AS n DETACH DELETE n", params("gone", graph.List(nodes[1:]))); err != nil {
		return nil, err
	}
	text := "WITH $n AS n SET n = $props"
	if len(names) > 0 {
		text += " SET n" + labels(names)
	}
	if _, err := c.Query(text, params("n", target, "props", graph.MapOf(rules.merge(all)))); err != nil {
		return nil, err
	}
	if truth(config, "mergeRels", false) && len(nodes) > 1 {
		kept := graph.List(nil)
		if truth(config, "preserveExistingSelfRels", true) {
			kept = rows.Values[0][2]
		}
		if err := c.mergeParallel(target, kept, loops); err != nil {
			return nil, err
		}
	}
	return [][]graph.Value{{target}}, nil
}

// moveRelationships makes the relationships of one node those of another. Without
// loops those are deleted that begin and end at the first.
func (c *call) moveRelationships(from, to graph.Value, loops bool) error {
	rows, err := c.Query("WITH $from AS n MATCH (n)-[r]-() WITH DISTINCT r RETURN r, type(r), startNode(r), endNode(r), properties(r)", params("from", from))
	if err != nil {
		return err
	}
	moved := func(v graph.Value) graph.Value {
		if v.NodeID() == from.NodeID() {
			return to
		}
		return v
	}
	for _, row := range rows.Values {
		text := "WITH $r AS r DELETE r"
		if loops || row[2].NodeID() != row[3].NodeID() {
			text = "WITH $r AS r, $a AS a, $b AS b DELETE r CREATE (a)-[x:" + quote(row[1].AsString()) + "]->(b) SET x = $props"
		}
		if _, err := c.Query(text, params("r", row[0], "a", moved(row[2]), "b", moved(row[3]), "props", row[4])); err != nil {
			return err
		}
	}
	return nil
}

// mergeParallel merges relationships of a node that have the same type, direction and
// other end, into the newest. Without loops it deletes those that begin and end there.
func (c *call) mergeParallel(n, kept graph.Value, loops bool) error {
	rows, err := c.Query("CYPHER 5 WITH $n AS n MATCH (n)-[r]-() WHERE NOT r IN $kept WITH DISTINCT r ORDER BY id(r) DESC WITH type(r) AS t, startNode(r) AS a, endNode(r) AS b, collect(r) AS rs WHERE size(rs) > 1 OR a = b RETURN rs, a = b", params("n", n, "kept", kept))
	if err != nil {
		return err
	}
	rules, err := relationshipRules(c.mapping("config"))
	for _, row := range rows.Values {
		if err != nil {
			break
		}
		if row[1].IsTrue() && !loops {
			_, err = c.Query("UNWIND $rs AS r DELETE r", params("rs", row[0]))
		} else {
			err = c.mergeInto(row[0].AsList(), rules)
		}
	}
	return err
}

// mergeInto merges relationships into the first.
func (c *call) mergeInto(rels []graph.Value, rules propertyRules) error {
	rows, err := c.Query("UNWIND $rs AS r RETURN properties(r)", params("rs", graph.List(rels)))
	if err != nil {
		return err
	}
	all := make([]*graph.Map, len(rows.Values))
	for i, row := range rows.Values {
		all[i] = row[0].AsMap()
	}
	_, err = c.Query("WITH $r AS r SET r = $props WITH r UNWIND $gone AS g DELETE g", params("r", rels[0], "props", graph.MapOf(rules.merge(all)), "gone", graph.List(rels[1:])))
	return err
}

func mergeRelationships(c *call) ([][]graph.Value, error) {
	rows, err := c.Query("UNWIND $rels AS r WITH DISTINCT r RETURN r, startNode(r), endNode(r)", params("rels", c.arg("rels")))
	if err != nil || len(rows.Values) == 0 {
		return nil, err
	}
	var rels []graph.Value
	for _, row := range rows.Values {
		if first := rows.Values[0]; row[1].NodeID() != first[1].NodeID() || row[2].NodeID() != first[2].NodeID() {
			return nil, failed("All Relationships must have the same start and end nodes.")
		}
		rels = append(rels, row[0])
	}
	rules, err := relationshipRules(c.mapping("config"))
	if err == nil {
		err = c.mergeInto(rels, rules)
	}
	return [][]graph.Value{{rels[0]}}, err
}

// propertyRules say for properties by name which values of several entities stay.
type propertyRules struct {
	rules     []propertyRule
	otherwise string
	lists     bool // one combined value is a list too
}

type propertyRule struct {
	name *regexp.Regexp
	rule string
}

// newRules reads the properties of a config: one rule for all, or rules by patterns of
// names, of which exact names go first.
func newRules(config *graph.Map) (propertyRules, error) {
	out := propertyRules{otherwise: "overwrite", lists: truth(config, "singleElementAsArray", false)}
	v := option(config, "properties")
	if v.Kind() == graph.KindString {
		out.otherwise = v.AsString()
		return out, nil
	}
	m := mapOr(v)
	for _, exact := range []bool{true, false} {
		for i := range m.Len() {
			name, rule := m.At(i)
			if name == ".*" { // goes last, wherever it stands
				out.otherwise = texts0(rule, "")
				continue
			}
			if (regexp.QuoteMeta(name) == name) != exact {
				continue
			}
			pattern, err := regexp.Compile("^(?:" + name + ")$")
			if err != nil {
				return out, illegal("the property name %s is no regular expression: %v", name, err)
			}
			out.rules = append(out.rules, propertyRule{pattern, texts0(rule, "")})
		}
	}
	return out, nil
}

// relationshipRules are newRules, but combine all when there are none.
func relationshipRules(config *graph.Map) (propertyRules, error) {
	out, err := newRules(config)
	if option(config, "properties").IsNull() {
		out.otherwise = "combine"
	}
	return out, err
}

func (r *propertyRules) of(name string) string {
	for _, x := range r.rules {
		if x.name.MatchString(name) {
			return x.rule
		}
	}
	return r.otherwise
}

// merge gives the properties of the merged entity: those of the first, and what the
// rules make of the others. A rule that is none leaves a property as it is.
func (r *propertyRules) merge(all []*graph.Map) *graph.Map {
	out := &graph.Map{}
	for i := range all[0].Len() {
		out.Put(all[0].At(i))
	}
	for _, m := range all[1:] {
		for i := range m.Len() {
			k, v := m.At(i)
			old, there := out.Get(k)
			switch r.of(k) {
			case "overwrite", "override":
				out.Put(k, v)
			case "discard":
				if !there {
					out.Put(k, v)
				}
			case "combine":
				if there {
					v = combined(old, v, r.lists)
				}
				out.Put(k, v)
			}
		}
	}
	return out
}

// combined gives the distinct values of two properties: one as it is unless lists are
// asked for, several as a list of one type.
func combined(a, b graph.Value, lists bool) graph.Value {
	list := func(v graph.Value) []graph.Value {
		if v.Kind() == graph.KindList {
			return v.AsList()
		}
		return []graph.Value{v}
	}
	var out []graph.Value
	mixed := false
	for _, v := range append(append([]graph.Value{}, list(a)...), list(b)...) {
		known := false
		for _, o := range out {
			known = known || graph.Compare(o, v) == 0
		}
		if !known {
			mixed = mixed || len(out) > 0 && out[0].Kind() != v.Kind()
			out = append(out, v)
		}
	}
	if len(out) == 1 && !lists {
		return out[0]
	}
	if mixed {
		for i := range out {
			out[i] = graph.String(textOf(out[i]))
		}
	}
	return graph.List(out)
}
