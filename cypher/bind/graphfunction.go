package bind

import (
	"graticule/cypher/ast"
	"graticule/status"
)

// checkGraphFunction explains why a function of composite databases is not known where it is called.
func (b *binder) checkGraphFunction(e *ast.Call, name string) {
	switch name {
	case "graph.names", "graph.propertiesbyname":
		cause := status.Because("42N72", "Calling graph functions is only supported on composite databases. "+
			"Use the name directly or connect to a composite database with the desired constituents.")
		b.failBecause(e, "UnknownFunction", cause, "Calling %s() is only supported on composite databases.", e.Name.Value)
	case "graph.byname", "graph.byelementid":
		cause := status.Because("42N75", "A call to the graph function %s() is only allowed as the top-level argument "+
			"of a USE clause.", e.Name.Value)
		b.failBecause(e, "UnknownFunction", cause, "`%s` is only allowed at the first position of a USE clause.", e.Name.Value)
	}
}
