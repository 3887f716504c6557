package apoc

import (
	"slices"
	"strings"

	"graticule/cypher/exec"
	"graticule/graph"
)

var searchOperators = []string{"exact", "starts with", "ends with", "contains", "<", ">", "=", "<>", "<=", ">=", "=~"}

// searchProcedures are apoc.search.*, which compare several properties of several labels with one value.
func searchProcedures() []*exec.Procedure {
	const nodes, reduced = "(node :: NODE)", "(id :: INTEGER, labels :: LIST<STRING>, values :: MAP)"
	search := func(name, valueType, outputs string, once bool, what string) *exec.Procedure {
		signature := "apoc.search." + name + "(labelPropertyMap :: ANY, operator :: STRING, value :: " + valueType + ") :: " + outputs
		return typed(procedure("DEFAULT", signature, "Searches the properties of labels, and returns "+what+".",
			func(c *call) ([][]graph.Value, error) {
				hits, err := c.search(once)
				rows := make([][]graph.Value, len(hits))
				for i, h := range hits {
					if rows[i] = []graph.Value{h.node}; outputs == reduced {
						rows[i] = []graph.Value{graph.Int(int64(h.node.NodeID())), graph.Strings(uniqueNames(h.labels)), graph.MapOf(h.values)}
					}
				}
				return rows, err
			}), "operator")
	}
	return []*exec.Procedure{
		search("node", "STRING", nodes, true, "each node once"),
		search("nodeAll", "STRING", nodes, false, "a node for each property that matches"),
		search("nodeReduced", "STRING", reduced, true, "the matching labels and properties of each node"),
		search("multiSearchReduced", "STRING", reduced, true, "the matching labels and properties of each node"),
		search("nodeAllReduced", "ANY", reduced, false, "each property that matches"),
	}
}

type searchHit struct {
	node   graph.Value
	labels []string
	values *graph.Map
}

// search returns a hit for each matching property, or with once for each node.
func (c *call) search(once bool) (hits []*searchHit, err error) {
	operator := strings.ToLower(strings.TrimSpace(c.text("operator")))
	if !slices.Contains(searchOperators, operator) {
		return nil, illegal("operator `%s` invalid, it must have one of the following values (case insensitive): [%s].",
			c.text("operator"), strings.Join(searchOperators, ", "))
	}
	operator = strings.Replace(operator, "exact", "=", 1)
	where := c.arg("labelPropertyMap")
	if where.Kind() == graph.KindString {
		if where, err = decoded(graph.KindMap)(c.Functions(), []graph.Value{where, graph.Null, graph.Null}); err != nil {
			return nil, err
		}
	}
	if where.Kind() != graph.KindMap {
		return nil, illegal("labelPropertyMap must be a map such as {Person: ['name', 'title'], Company: 'name'}")
	}
	byNode := map[graph.NodeID]*searchHit{}
	for _, label := range where.AsMap().Keys() {
		keys := option(where.AsMap(), label)
		if len(texts(keys)) != len(listOf(keys).AsList()) {
			return nil, failed("Invalid type for properties %s: give a name or a list of names", javaText(keys))
		}
		for _, key := range texts(keys) {
			text := "MATCH (n:" + quote(label) + ") WHERE n." + quote(key) + " " + operator + " $value RETURN n, n." + quote(key)
			err := c.eachRow(text, params("value", c.arg("value")), func(row []graph.Value) error {
				h := byNode[row[0].NodeID()]
				if h == nil || !once {
					h = &searchHit{node: row[0], values: &graph.Map{}}
					byNode[row[0].NodeID()], hits = h, append(hits, h)
				}
				h.labels = append(h.labels, label)
				h.values.Put(key, row[1])
				return c.Keep(2*entityBytes + int64(row[1].Size()))
			})
			if err != nil {
				return nil, err
			}
		}
	}
	return hits, nil
}
