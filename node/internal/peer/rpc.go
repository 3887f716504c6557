package peer

import (
	"graticule/node/internal/local"
)

// RPC calls other servers and serves their calls.
type RPC struct {
	Deps

	Ops Operations
}

// Deps is what an RPC needs from the rest of the server. It is set once, before first use.
type Deps struct {
	*local.Resources
}
