// Package peer is RPC between servers: one JSON request and one reply on a QUIC stream (docs/format/messages.md), and
// the dialer of Raft connections. Packages register the operations they own, each with the callers it admits. Every
// request is served on the goroutine of its stream.
package peer
