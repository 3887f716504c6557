// Package observe holds the counters and histograms of a server, the spans of a transaction's waits, and the trace
// context that travels between servers. Gauges of current state are collected by package node. It starts no
// goroutines.
package observe
