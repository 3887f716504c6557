package exec

import "graticule/cypher/internal/eval"

// Graph is what a statement asks of one transaction on one database; graphstore.Tx implements it. The methods of its
// parts are described in cypher/internal/eval/graph.go. A Graph belongs to one goroutine at a time.
type Graph interface{ eval.Graph }

// Estimator answers a planner's questions. Its answers do not count as read.
type Estimator interface{ eval.Estimator }

// Tokens turns names into tokens and back.
type Tokens interface{ eval.Tokens }

// Reader reads the graph.
type Reader interface{ eval.Reader }

// Writer changes the graph within the transaction.
type Writer interface{ eval.Writer }

// Searcher asks full-text and vector indexes.
type Searcher interface{ eval.Searcher }

// Schema reads and changes indexes and constraints.
type Schema interface{ eval.Schema }
