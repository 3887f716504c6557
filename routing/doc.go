// Package routing holds the pure decisions of where requests go: bookmarks, policies, the routing table that drivers
// get, and the replica that runs a transaction routed by a server. No goroutine, no clock, no I/O.
package routing
