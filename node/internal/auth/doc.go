// Package auth checks passwords, locks out repeated failures, and resolves what a user may do. Grants belong to one
// state of the catalog and are rebuilt when it changes. It starts no goroutines.
package auth
