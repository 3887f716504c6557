// Package cdc is the command that prints the change events of a database as JSON lines.
//
// It is an ordinary Bolt client. A follower finds its first position (start.go), prints an optional snapshot
// (snapshot.go), and polls db.cdc.query (follow.go). A composite database has one follower for each of its constituents,
// each on a goroutine of its own (composite.go). They share the output and the cursor file under one mutex (output.go).
// The cursor file is replaced only after the lines before it are written, so a crash repeats events and never skips one.
package cdc
