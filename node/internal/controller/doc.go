// Package controller does the work of the system database's leader: it initializes a new cluster, raises the format
// level, maintains the voters of the system database and completes deallocations. It is one goroutine on every server,
// idle while that server does not lead.
package controller
