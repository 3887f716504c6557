// Package activity records what transactions do: traces, latency metrics, statement statistics, the query log, and the
// list behind SHOW TRANSACTIONS and the console.
//
// The statement pipeline reports each step to a Transaction and its Statements. The goroutine that runs a transaction
// writes them. Others find them through the Tracker once they are listed, and read only what is immutable or atomic.
package activity
