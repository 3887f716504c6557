// Package worktime measures how long something takes, for tests that bound it and must pass on a busy machine.
//
// It counts the CPU time of the whole process, so such a test must not run in parallel with others.
package worktime
