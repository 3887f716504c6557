// Package eval compiles expressions, and holds what all operators of one run of a statement share.
//
// A Compiler resolves names to the slots of one flat Frame for each row, so that reading a variable is an array access,
// and turns expressions into closures (expression.go). Rows are pushed: an operator changes the frame in place and calls
// the next Sink, so that only operators that keep rows allocate for each.
//
// Beside rows there are chunks (chunk.go): rows that share a frame and differ in some entities or values, held as arrays.
// An expression may also be compiled to a Vector, which computes it for a whole chunk (vector.go). Profiled statements
// use rows only, and so do those that write, but for what they read before they aggregate or sort.
//
// A Run reads the Graph (graph.go, run.go), counts the memory that operators keep (keep.go), and gives them temporary
// files for what does not fit (overflow.go). It belongs to one goroutine at a time; the package starts none.
//
// Packages match, project and exec build on this one. It must not import them: patterns and subqueries within
// expressions are compiled through Compiler.Searching.
package eval
