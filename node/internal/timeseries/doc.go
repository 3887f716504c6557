// Package timeseries keeps the last hours of a server's main figures in memory, for the console's charts.
//
// Run gathers the server's Prometheus metrics at a fixed interval. derive.go turns two consecutive gatherings into rates
// and percentiles without I/O, and store.go keeps them in rings whose number is limited. Nothing is written to disk.
package timeseries
