package bind

import (
	"graticule/cypher/ast"
	"graticule/status"
)

// checkGraphFunction refuses a graph reference that is not the argument of USE.
func (b *binder) checkGraphFunction(e *ast.Call, name string) {
	if name == "graph.byname" || name == "graph.byelementid" {
		cause := status.Because("42N75", "A call to the graph function %s() is only allowed as the top-level argument "+
			"of a USE clause.", e.Name.Value)
		b.failBecause(e, "UnknownFunction", cause, "`%s` is only allowed at the first position of a USE clause.", e.Name.Value)
	}
}
