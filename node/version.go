package node

import "graticule/node/internal/local"

// Version is this build's version; Neo4jVersion is the Neo4j version whose
// protocol and language it speaks, as drivers and tools ask for it.
const (
	Version      = local.Version
	Neo4jVersion = local.Neo4jVersion
)
