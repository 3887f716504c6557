// Package failure maps the errors of storage, consensus and peers to the Neo4j status that a client receives. It is
// the only place that decides whether a driver may retry.
package failure
