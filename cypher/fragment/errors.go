package fragment

import "graticule/status"

func graphAccess() *status.Error {
	const text = "Graph access operations are not supported on composite databases."
	return status.New(status.UnsupportedOperation, "42NA1", text+" Name a constituent with USE.").Explained(text)
}

func schemaAccess() *status.Error {
	const text = "Schema operations are not supported on composite databases."
	return status.New(status.UnsupportedOperation, "42NA3", text+" Name a constituent with USE.").Explained(text)
}

func noProfile() *status.Error {
	return status.New(status.SemanticError, "42N06", "'PROFILE' is not supported on composite databases.")
}

func nestedUse(outer, inner Reference) *status.Error {
	return status.New(status.SyntaxError, "", "Nested subqueries must use the same graph as their parent query.\n"+
		"Attempted to access graph %s", inner.Text).
		With("42001", status.Because("42N74", "Failed to access %s and %s. Child USE clauses must target the same graph "+
			"as their parent query. Run in separate (sub)queries instead.", inner.Text, outer.Text))
}

func misplacedUse() *status.Error {
	const text = "USE clause must be either the first clause in a (sub-)query or preceded by an importing WITH clause " +
		"in a sub-query."
	return status.New(status.SyntaxError, "", text).With("42001", status.Because("42N73", text))
}

func badReference() *status.Error {
	return status.New(status.SyntaxError, "42001", "USE takes the name of a graph, graph.byName(name) or "+
		"graph.byElementId(elementId).")
}
