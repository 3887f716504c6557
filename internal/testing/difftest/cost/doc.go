// Package cost compares the CPU time of generated statements on the engine and on a real Neo4j, to find plans that do
// needless work.
//
// graph.go makes a social graph with hubs, cycles and indexes from a seed. statement.go writes statements as
// applications do: a selective or a broad start, a walk through the schema cut into clauses and subqueries, and a small,
// fully determined result. compare.go runs each on the engine, and at Neo4j those that took long and a sample of the
// others, whose answers are compared too. cpu_linux.go reads the clocks, so the comparison needs Linux and a Neo4j on
// the same machine.
//
// Statements run one at a time. Beside each, one goroutine watches its CPU time.
package cost
