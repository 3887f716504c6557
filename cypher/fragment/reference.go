package fragment

import (
	"strings"

	"graticule/cypher/ast"
)

// Lookup is the way in which USE names a graph.
type Lookup int

const (
	// Direct is a name in the text.
	Direct Lookup = iota
	// ByName is graph.byName.
	ByName
	// ByElementID is graph.byElementId.
	ByElementID
)

// Reference is the argument of USE.
type Reference struct {
	Lookup Lookup
	Name   string   // if Direct
	Key    ast.Expr // otherwise
	Text   string   // as written
}

func (c *cutter) reference(use *ast.Use) Reference {
	ref := Reference{Text: use.Graph.At().Text(c.stmt.Source)}
	switch g := use.Graph.(type) {
	case *ast.Variable:
		ref.Name = g.Name
		return ref
	case *ast.Call:
		ref.Lookup = map[string]Lookup{"graph.byname": ByName, "graph.byelementid": ByElementID}[functionName(g)]
		if ref.Lookup != Direct && len(g.Args) == 1 {
			ref.Key = g.Args[0]
			c.outerExpression(ref.Key)
			return ref
		}
	}
	c.refuse(use.Graph, badReference())
	return ref
}

// same reports whether two references are known to name one graph.
func (r Reference) same(other Reference) bool {
	if r.Lookup == Direct && other.Lookup == Direct {
		return strings.EqualFold(r.Name, other.Name)
	}
	return r.Text == other.Text
}

func functionName(call *ast.Call) string { return strings.ToLower(call.Name.Value) }
