// Package scale tests and measures real server processes on large graphs; see make/store.mk and docs/sizing.md.
package scale
