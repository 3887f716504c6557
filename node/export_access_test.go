package node

import (
	"maps"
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
