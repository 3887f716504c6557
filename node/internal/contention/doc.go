// Package contention keeps transactions from starving under optimistic concurrency control.
//
// Next is the retry policy: a pure function from a failed attempt to the next action. testdata/policy lists its answers.
//
// A Contender follows one transaction through its attempts. After enough conflicts it reserves the footprint at the
// leader (commit.Reservation), and if the footprint keeps moving, the whole graph. Retries carries a Contender from a
// transaction that failed to the one in which the driver tries again.
//
// Each reservation has one goroutine, which renews it and releases it at the end.
package contention
