// Package proxy runs a client's transaction on another server. The gateway, which holds the client's connection, opens
// one stream per transaction to the executor, which holds a replica. docs/format/proxy.md specifies the frames.
//
// The package moves statements, rows and errors; package session decides where they go. It keeps two invariants:
//
//   - Once a request that may commit has been sent, losing the stream is an unknown outcome, which drivers do not retry.
//   - Both ends always drain the stream, and back-pressure uses credits. Unread bytes would use up the flow-control
//     window of the QUIC connection, which Raft shares.
//
// Each end of a stream has one reader goroutine and a heartbeat timer; both end with the stream.
package proxy
