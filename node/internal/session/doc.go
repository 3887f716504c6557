// Package session implements bolt.Backend for Bolt and HTTP clients: logins, routing tables and transactions.
//
// Every statement takes the same steps, in pipeline.go: prepare, begin if it is an auto-commit one, authorize, choose
// the participant, admit, run and finish. Package txn has the participants and the states of a transaction, and package
// activity records them. Work for other servers enters the same pipeline, from executor.go.
//
// A session and its transactions belong to the goroutine of their connection. Between its calls, another one frees a
// transaction that has timed out or was terminated (expire.go).
package session
