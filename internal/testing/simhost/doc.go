// Package simhost has the machines on which whole servers run inside a testing/synctest bubble: a network in memory, a
// disk that knows what was synced, a wall clock, and an S3 server.
//
// A Network holds Machines. Each start of a server is a Process, whose Host goes into the server's configuration.
// Killing a Process cuts it off from everything; its goroutines then end as its context is cancelled, unseen.
//
// Everything blocks on channels and timers only, so the bubble's clock can advance. Network.mu is a leaf lock. Files are
// real, because servers write the small ones past the seam.
package simhost
