// Package controller does the work of the system database's leader: it initializes a new cluster, raises the format
// level, replaces the replicas and votes of lost servers, and completes deallocations. What to move is decided by pure
// functions in package catalog; this package gathers their input and commits their result.
//
// Three goroutines run on every server: Run, which is idle unless the server leads; WatchServers, which feeds the
// failure detector under its mutex; and PublishEvents.
package controller
