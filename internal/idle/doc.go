// Package idle provides timeouts that measure silence instead of total time, so that a transfer of any size succeeds
// while bytes keep moving, and keeps the polls of an idle process in step. It starts no goroutines.
package idle
