// Package failures decides when a replication error that is retried deserves a warning.
package failures
