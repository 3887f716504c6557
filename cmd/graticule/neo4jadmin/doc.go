// Package neo4jadmin answers the command lines of neo4j-admin. Those with an equivalent run it, and the others fail and
// name what to do instead, so that a job in which the program's name was replaced never succeeds without effect.
package neo4jadmin
