package node

import (
	"maps"
	"reflect"
	"slices"
)

// PeerOperations lists the registered operations for the access tests.
func PeerOperations() []string { return slices.Sorted(maps.Keys(new(Node).peerOperations())) }

// HTTPRoutes lists the patterns of the registered routes for the access tests.
func (n *Node) HTTPRoutes() (patterns []string) {
	for _, route := range n.http.Routes() {
		patterns = append(patterns, route.Pattern)
	}
	return patterns
}

// ProcedureNames lists the registered procedures for the access tests, also those that SHOW PROCEDURES hides, with the
// number of arguments that each requires.
func (n *Node) ProcedureNames() map[string]int {
	all := map[string]int{}
	for i := reflect.ValueOf(n.sessions.Engine).Elem().FieldByName("lib").FieldByName("Procedures").MapRange(); i.Next(); {
		p := i.Value().Elem()
		all[p.FieldByName("Name").String()] = p.FieldByName("Inputs").Len() - int(p.FieldByName("Optional").Int())
	}
	return all
}
