// Package apoc holds procedures and functions of the APOC library that
// applications and tools commonly call, by their names and signatures there.
//
// A function is declared by its signature, from which its arguments get their
// types and defaults (argument.go). Where the library leaves a matter to Java or
// to a Java library, the same is done here: patterns of dates and numbers,
// String.format, lenient JSON and JSONPath, and the order of hash sets. The
// libraries that Go has for these follow other rules.
//
// Most of a procedure is Cypher: it puts names and options into a statement and
// runs that in the transaction of the call (exec.ProcedureContext.Query), so
// that what it reads is validated and what it writes is logged like any other
// statement. The options of all config maps are declared in options.go and
// checked before a body runs. Files and URLs are opened through exec, background
// jobs run in a Scheduler of the server, and the package has no goroutines.
package apoc
