// Package lag measures how far a replica is behind the committed log, in entries and in time. It starts no goroutines.
package lag
