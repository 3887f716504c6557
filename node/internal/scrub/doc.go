// Package scrub reads the files of a server's replicas in the background, so that damage in data that nobody asks for
// is found while a sound copy exists. It decides when and how fast; each store verifies and repairs its own files.
//
// Run is the only goroutine, that of its caller. It takes one replica at a time, so the limits hold for the server.
package scrub
