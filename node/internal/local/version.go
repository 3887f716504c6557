package local

// Version is this build's version; Neo4jVersion is the Neo4j version whose
// protocol and language it speaks, as drivers and tools ask for it.
const (
	Version      = "0.4.0-dev"
	Neo4jVersion = "5.26.0"
)
