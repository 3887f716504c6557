// Package admin executes SHOW and administration commands and the cluster procedures. A command is planned on one
// state of the catalog and submitted with that state's position; if the catalog has changed meanwhile, it is planned
// again. Everything runs on the goroutine of the Caller.
package admin
