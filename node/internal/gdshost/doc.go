// Package gdshost connects package gds to a server: to its peers, the placement of databases, metrics and traces.
// Host.Run is its one goroutine.
package gdshost
