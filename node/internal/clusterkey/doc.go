// Package clusterkey chooses the keys with which a server authenticates on the cluster port: those of the configured
// secrets, one derived from the initial password, or the public built-in key. docs/security.md has the rules.
//
// The transport calls into a Ring during handshakes, from any goroutine. The package's locks are never nested.
package clusterkey
