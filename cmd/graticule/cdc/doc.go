// Package cdc is the command that prints a database's change events as JSON lines.
//
// It is an ordinary Bolt client: it polls db.cdc.query (follow.go), after an optional snapshot (snapshot.go). The cursor
// file is replaced only after the lines before it are written, so a crash repeats events and never skips one.
package cdc
