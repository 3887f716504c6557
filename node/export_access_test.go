package node

import (
	"maps"
	"slices"
)

// PeerOperations lists the registered operations for the access tests.
func PeerOperations() []string { return slices.Sorted(maps.Keys(new(Node).peerOperations())) }
