// Command faults checks the guarantees of docs/consistency.md on real server processes, through the official Go driver.
// It runs from the repository's root; docs/fault-testing.md describes the scenarios.
//
// Servers reach each other through a UDP relay in this process (network.go), so partitions, loss, latency and slow
// links need no privileges. Clients record a history (history.go), which e2e/anomalies.py judges, while faults are drawn
// from a seed (nemesis.go).
package main
