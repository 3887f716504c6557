// Package observe holds the counters and histograms of a server, the spans of a transaction's waits, and the trace
// context that travels between servers. Gauges of current state are collected by package node.
//
// LinkMonitor keeps the loss, round trip and throughput of the links to the other servers, dials each advertised address
// now and then, and logs why one cannot be reached. Its Run starts one goroutine for each check; nothing else starts any.
package observe
