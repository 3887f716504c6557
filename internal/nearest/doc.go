// Package nearest asks a vector index for the nearest entities that pass a filter. It joins the query engine and the
// privilege checks, which have filters, to the store, which chooses how to apply them. It has no state or goroutines.
package nearest
