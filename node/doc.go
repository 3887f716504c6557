// Package node is one server as a struct: New with a Config, Run until its context ends. Run is a list of steps in
// start order; shutdown is its reverse.
//
// This package holds configuration, listeners and wiring. The work is done by the components under internal/, each of
// which declares the interfaces it needs. docs/ARCHITECTURE.md describes the main ones, internal/testing/layering has
// the import order of all, and wiring.go connects them.
//
// All goroutines are in one group that Run waits for. Node.mu serializes changes of settings.
package node
