// Package session implements bolt.Backend for Bolt and HTTP clients: logins, routing tables, and auto-commit and
// explicit transactions with their bookmarks, strict reads and reruns after conflicts.
//
// A transaction runs on its connection's goroutine. Contended auto-commit statements are handed to the goroutine of
// their replica's lane, which commits them in batches.
package session
