// Package sim plays random schedules of faults, commands and clients at whole clusters, and judges every answer.
//
// The servers are the real ones, on the machines of package simhost, in one testing/synctest bubble. A schedule is text:
//
//	world servers=3 primaries=3 features=archive,triggers
//	crash for=8s server=leader then=1s
//	restore-beside until=now then=0s
//
// The first line is the world (setup.go). Each other line is a step, followed by a pause. A fault ends by itself after
// `for`, so later steps overlap it. Clients run all the while. At the end all faults are healed and the checks run.
//
// # Adding to it
//
// A step, a client, a feature or a check is one file that calls addStep, addClient, addFeature or addCheck; step_crash.go
// is a short example. A step lists the values of its arguments, and does nothing where it does not apply, so that any
// subset of a schedule is one too. Steps run one after the other. They use:
//
//   - world.fault, to undo something later; world.settle, to heal and wait until all is well
//   - site.system and site.insist for commands, world.command for the command line, database.run for statements
//   - database.beginReplacement before whatever may lose commits by right, and world.derive for a restored database
//   - world.fail, with a kind by which a shrunk schedule is known to show the same fault
//
// # The model
//
// Each database has a few lists. A write appends its unique id to one, creates a node with it, and may read another.
// Every id therefore has one predecessor for ever, through restores and promotions too (history.go). Between two
// replacements of a database its transactions are strictly serializable (serializable.go). What a replacement may lose is
// stated by its step (database.go).
//
// # Running
//
// `make sim SEED=1 RUNS=100` draws schedules; `make sim SCHEDULE=file LOG=1` plays one and prints the servers' logs.
// With RUNS=10 it counts how often the file fails, and with SHRINK=true it shrinks it.
//
// `make test` plays the files in testdata. Each run is a child process, so a panic or a standing clock costs one
// run. The clock stands when a goroutine waits for a mutex whose holder waits for time; the child then prints the stacks.
package sim
