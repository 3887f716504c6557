// Package logical is the plan of a whole statement between its syntax and its execution.
//
// Build turns a bound query into a tree. A Query is the union of Pipelines, a Pipeline is a list of Operators that rows
// flow through, and operators and subquery expressions hold further queries. Expressions and patterns stay syntax.
// The tree says which rows result; package plan chooses join orders and access paths when the graph is known.
//
// The tree answers the questions of package rewrite: which variables are visible (scope.go), which ones an operator
// mentions (mentions.go), whether an expression is deterministic or may fail (expression.go), and what an operator
// reads and writes in the graph (effects.go). Statement.String prints it.
//
// A tree is never changed: Statement.Transform makes a new one that shares what stays. The package does no I/O and
// starts no goroutine.
package logical
