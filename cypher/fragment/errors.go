package fragment

import (
	"slices"
	"strings"

	"graticule/status"
)

func needsUse(gql, text string) *status.Error {
	return status.New(status.UnsupportedOperation, gql, "%s Name a constituent with USE.", text).Explained(text)
}

func graphAccess() *status.Error {
	return needsUse("42NA1", "Graph access operations are not supported on composite databases.")
}

func schemaAccess() *status.Error {
	return needsUse("42NA3", "Schema operations are not supported on composite databases.")
}

// procedureAccess refuses a procedure, named in lower case, by what it would need of a database.
func procedureAccess(name string) *status.Error {
	among := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	}
	switch {
	case among("gds."):
		return needsUse("42NA0", "Query contains operations that must be executed on the constituent.")
	case among("db.cdc.", "cdc.", "db.checkpoint", "db.clearquerycaches", "db.prepareforreplanning"):
		return needsUse("42NA2", "Database operations are not supported on composite databases.")
	case among("db.awaitindex", "db.resample", "db.index.vector.create", "apoc.schema."):
		return schemaAccess()
	case among("apoc.periodic."):
		return needsUse("42NA4", "Transaction operations are not supported on composite databases.")
	}
	return graphAccess()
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
