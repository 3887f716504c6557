package exec

import (
	"graticule/cypher/internal/eval"
	"graticule/graph"
	"graticule/status"
)

// noMap is the error of null where properties are wanted.
func noMap(message string) error {
	e := status.New(status.TypeError, "", "%s", message)
	return e.With("22G03", status.Because("22N01", "Expected the value NO_VALUE to be of type MAP, but was of type NULL."))
}

// notAnEnd is the error of a new relationship to what is null or no node.
func notAnEnd(r *eval.Run, v graph.Value, rel, node string) error {
	if !v.IsNull() {
		return eval.NotANode(v)
	}
	e := status.New(status.ExecutionFailed, "50N42", "Failed to create relationship `%s`, node `%s` is missing. If you prefer to simply ignore rows where a relationship node is missing, set 'dbms.cypher.lenient_create_relationship = true' in neo4j.conf", rel, node)
	if r.Context.Version == 25 {
		e.Code = status.ArgumentError
		e = e.With("22G03", status.Because("22N01", "Expected the value NULL to be of type NODE, but was of type NOTHING."))
	}
	e.Detail = "InvalidArgumentValue"
	return e
}
