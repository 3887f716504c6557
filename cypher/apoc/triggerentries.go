package apoc

import (
	"slices"

	"graticule/cypher/fn"
	"graticule/graph"
)

// TriggerFunctions returns the functions that read the parameters of a trigger. They belong to APOC Extended, not to
// its core, and so are not among Functions.
func TriggerFunctions() []*fn.Function {
	return []*fn.Function{
		ofNulls("apoc.trigger.nodesByLabel(labelEntries :: ANY, label :: STRING) :: LIST<ANY>",
			"The nodes with a label, from `$assignedLabels`, `$removedLabels` or the entries of node properties.", nodesByLabel),
		ofNulls("apoc.trigger.propertiesByKey(propertyEntries :: MAP, key :: STRING) :: LIST<ANY>",
			"The entries of one key, from the assigned or removed properties.",
			func(_ *fn.Context, a []graph.Value) (graph.Value, error) {
				return graph.List(entriesOf(a[0], a[1])), nil
			}),
		function("apoc.trigger.toNode(node :: NODE, removedLabels :: MAP, removedNodeProperties :: MAP) :: NODE",
			"A virtual node with the labels and properties that were removed from a node.",
			func(c *fn.Context, a []graph.Value) (graph.Value, error) {
				var labels []string
				eachEntry(c, a[1], func(label string, node graph.Value) {
					if graph.Equal(node, a[0]).IsTrue() {
						labels = append(labels, label)
					}
				})
				return virtualNode(labels, removedFrom(c, a[0], "node", a[2])), nil
			}),
		function("apoc.trigger.toRelationship(rel :: RELATIONSHIP, removedRelationshipProperties :: MAP) :: RELATIONSHIP",
			"A virtual relationship with the properties that were removed from a relationship.",
			func(c *fn.Context, a []graph.Value) (graph.Value, error) {
				start, end := relEnds(c, a[0])
				return virtualRel(start, relType(c, a[0]), removedFrom(c, a[0], "relationship", a[1]), end), nil
			}),
	}
}

// field returns an entry of a map, and null for anything else.
func field(m graph.Value, key string) graph.Value {
	if m.Kind() != graph.KindMap {
		return graph.Null
	}
	return option(m.AsMap(), key)
}

func entriesOf(byName, name graph.Value) []graph.Value {
	if name.IsNull() {
		return nil
	}
	return field(byName, name.AsString()).AsListOrNil()
}

// eachEntry walks a map of lists.
func eachEntry(c *fn.Context, byName graph.Value, visit func(name string, entry graph.Value)) {
	for i := 0; byName.Kind() == graph.KindMap && i < byName.AsMap().Len(); i++ {
		name, entries := byName.AsMap().At(i)
		for _, entry := range entries.AsListOrNil() {
			c.Work(1)
			visit(name, entry)
		}
	}
}

func nodesByLabel(c *fn.Context, a []graph.Value) (graph.Value, error) {
	if nodes := entriesOf(a[0], a[1]); len(nodes) > 0 && nodes[0].Kind() == graph.KindNode {
		return graph.List(nodes), nil
	}
	var nodes []graph.Value
	seen := map[graph.NodeID]bool{}
	eachEntry(c, a[0], func(_ string, entry graph.Value) {
		node := field(entry, "node")
		if node.Kind() != graph.KindNode || seen[node.NodeID()] {
			return
		}
		if seen[node.NodeID()] = true; a[1].IsNull() || slices.Contains(nodeLabels(c, node), a[1].AsString()) {
			nodes = append(nodes, node)
		}
	})
	return graph.List(nodes), nil
}

// removedFrom collects the old values of an entity, which entries have under the key kind.
func removedFrom(c *fn.Context, entity graph.Value, kind string, removed graph.Value) *graph.Map {
	properties := graph.NewMap(0)
	eachEntry(c, removed, func(key string, entry graph.Value) {
		if graph.Equal(field(entry, kind), entity).IsTrue() {
			properties.Put(key, field(entry, "old"))
		}
	})
	return properties
}
