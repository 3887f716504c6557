// Package jobs runs the background statements of apoc.periodic.submit, repeat and countdown.
//
// A job belongs to one server and one database, and is kept in memory only. Each run is an auto-commit transaction in
// a session of the user who submitted it, so current privileges, timeouts, memory limits and TERMINATE TRANSACTIONS
// apply as they do to a client.
//
// Each job has one goroutine, which ends with the job or with Scheduler.Close. Scheduler.mu is never held during a run.
package jobs
