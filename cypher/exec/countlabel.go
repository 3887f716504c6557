package exec

import (
	"cmp"

	"graticule/cypher/internal/pathcount"
	"graticule/graph"
)

// A label at the end of a pattern often says nothing new: every FRIEND leads to a User. Then the degree is the count,
// and no neighbour needs to be read. That holds if the nodes of the label have all relationships of the types.

// leafLabel is the only condition of a branch.
type leafLabel struct {
	id  graph.LabelID
	due int64 // neighbours to read before the test is worth its pass over the label
}

// onlyLabel returns the label of a branch that could otherwise be counted by degree; nil for any other.
func (c *countPlan) onlyLabel(r *run, b pathcount.Branch) *leafLabel {
	if !c.plainLeaf(b) {
		return nil
	}
	name := ""
	for _, i := range b.Child.Nodes {
		if i >= len(c.p.nodes) {
			continue
		}
		switch n := c.p.nodes[i]; {
		case len(n.props)+len(c.preds[n.slot]) > 0:
			return nil
		case n.test == nil:
		case n.plainLabel() == "" || name != "" && name != n.plainLabel():
			return nil
		default:
			name = n.plainLabel()
		}
	}
	id, known := r.graph.Label(name)
	if !known {
		return nil
	}
	return &leafLabel{id, r.graph.EstimateNodes(id) / 8}
}

// alwaysReaches tells whether every relationship of the edge leads to a node with the label.
func (e *edgeReader) alwaysReaches(label graph.LabelID) (_ bool, err error) {
	types, directions := e.types, []graph.Direction{e.Direction.Reverse()}
	if len(types) == 0 {
		types = []graph.TypeID{graph.AnyType}
	}
	if e.Direction == graph.Both {
		directions = []graph.Direction{graph.Outgoing, graph.Incoming}
	}
	ends := int64(0)
	for _, typ := range types {
		n, exact := e.r.graph.RelCount(graph.AnyLabel, typ, graph.AnyLabel)
		if !exact {
			return false, nil
		}
		ends += n * int64(len(directions))
	}
	cursor, nodes, degrees := e.r.graph.ScanLabel(label), make([]graph.NodeID, chunkRows), make([]int64, chunkRows)
	defer func() { err = cmp.Or(err, cursor.Close()) }()
	for {
		n, err := cursor.Next(nodes)
		if err := cmp.Or(err, e.r.alive()); n == 0 || err != nil {
			return ends == 0, err
		}
		for _, direction := range directions {
			if err := e.r.graph.Degree(nodes[:n], direction, e.types, degrees[:n]); err != nil {
				return false, err
			}
			for _, degree := range degrees[:n] {
				ends -= degree
			}
		}
	}
}
