// Package diagnose is `graticule diagnose`. It asks every server over HTTP, each in a goroutine of its own, so it works
// without a quorum and across a partition. collect.go and server.go gather, package diagnosis judges, archive.go writes.
package diagnose
