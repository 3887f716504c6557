// Package config turns what an operator writes (a neo4j.conf style file, the
// environment, command line flags) into a node.Config, and is the command
// `graticule config`. One table of settings serves all three sources; later ones
// win: file, environment, flags.
//
// Data flow: properties.go and sources.go collect the assignments. inspect.go classes
// each name as honoured (settings.go), an alias (aliases.go), irrelevant or unsupported
// (foreign.go), or unknown, and reads the values. reference.go prints the same tables
// as docs/settings.md.
//
// It has no goroutine. Beyond what it is given it reads only the files that _FILE
// variables name, and runs commands only when asked to expand them.
package config
