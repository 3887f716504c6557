package exec

import (
	"graticule/cypher/ast"
	"graticule/cypher/fn"
	"graticule/cypher/internal/eval"
	"graticule/graph"
)

func (c *compiler) delete(cl *ast.Delete) func(r *eval.Run, f eval.Frame) error {
	for _, e := range cl.Exprs {
		switch x := e.(type) {
		case *ast.LabelPredicate:
			c.Fail(x, "InvalidDelete", "DELETE doesn't support removing labels from a node. Try REMOVE.")
		case *ast.Literal:
			if !x.Value.IsNull() {
				c.Fail(x, "InvalidArgumentType", "Type mismatch: expected Node, Path or Relationship")
			}
		case *ast.Binary, *ast.Comparison:
			c.Fail(x, "InvalidArgumentType", "Type mismatch: expected Node, Path or Relationship")
		}
	}
	targets, detach := c.Exprs(cl.Exprs), cl.Detach
	return func(r *eval.Run, f eval.Frame) error {
		var nodes []graph.NodeID
		for _, t := range targets {
			v, err := t(r, f)
			if err != nil {
				return err
			}
			if err := deleteValue(r, v, &nodes); err != nil {
				return err
			}
		}
		for _, n := range nodes {
			if err := deleteNode(r, n, detach); err != nil {
				return err
			}
		}
		return nil
	}
}

func deleteValue(r *eval.Run, v graph.Value, nodes *[]graph.NodeID) error {
	switch v.Kind() {
	case graph.KindNull:
		return nil
	case graph.KindNode:
		*nodes = append(*nodes, v.NodeID())
		return nil
	case graph.KindRel:
		if err := r.Keep(eval.RelBytes); err != nil {
			return err
		}
		gone, err := r.Graph.DeleteRel(v.RelID())
		if gone {
			executionOf(r).counters.RelsDeleted++
		}
		return err
	case graph.KindPath:
		for _, x := range v.AsPath().Rels {
			if err := deleteValue(r, x, nodes); err != nil {
				return err
			}
		}
		for _, x := range v.AsPath().Nodes {
			*nodes = append(*nodes, x.NodeID())
		}
		return nil
	}
	return fn.NotOfType(v, "NODE, RELATIONSHIP or PATH", "Expected a Node, Relationship or Path, but got a %v", v.Kind())
}

func deleteNode(r *eval.Run, id graph.NodeID, detach bool) error {
	if detach {
		var rels []graph.RelID
		err := r.ExpandAll(id, graph.Both, nil, func(a *graph.Adjacency) error {
			rels = append(rels, a.Rel...)
			return nil
		})
		if err != nil {
			return err
		}
		for _, rel := range rels {
			if err := r.Keep(eval.RelBytes); err != nil {
				return err
			}
			gone, err := r.Graph.DeleteRel(rel)
			if err != nil {
				return err
			}
			if gone {
				executionOf(r).counters.RelsDeleted++
			}
		}
	}
	if err := r.Keep(eval.NodeBytes); err != nil {
		return err
	}
	gone, err := r.Graph.DeleteNode(id)
	if gone {
		executionOf(r).counters.NodesDeleted++
	}
	return err
}
