// Package wallclock is the one wall clock of a server, from which come the time of every log entry and the age of all
// that is deleted by time. Durations are measured with package time instead.
//
// Neither a stamp nor a deletion can be taken back, so the machine's clock is not trusted alone. It is compared with
// those of the other servers, and replaced by theirs while it is far from a majority (judge.go). Where no majority
// agrees, as on a single server, ages grow at most twice as fast as the server has seen time pass.
//
// Run is the only goroutine, besides one per question. Clock.mu is never held during I/O.
package wallclock
