// Package admission makes heavy statements take turns, so that overload means waiting instead of refusals, and light
// statements, Raft and probes still find a processor.
//
// Every statement has a Ticket, and starts as light: it takes no lock here and never waits. It becomes heavy once the
// query engine's checkpoints show enough work or memory, or from its start if its last runs were heavy. A heavy
// statement needs one of the Controller's slots, and a claim on its memory budget. Databases take turns; within one,
// statements start in order of arrival. Background work takes turns as one more database.
//
// Waiting cannot deadlock. A statement that holds locks or a reservation never waits. A slot is a lease, lost by a
// holder that is blocked or has used up its time slice. And a statement that lacks only memory starts anyway after
// memoryTimeout.
//
// Controller.mu is a leaf lock. One timer runs while statements wait.
package admission
