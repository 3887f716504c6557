package difftest

import (
	"math"
	"math/rand/v2"
	"sync/atomic"

	"graticule/cypher/cyphertest"
	"graticule/cypher/exec"
	"graticule/graph"
	"graticule/internal/testing/cases"
)

// Plain gives the engine as an oracle for itself: each clause waits for all rows of the
// one before, and plans are made by wild guesses instead of estimates. Whatever plan is
// made, and whatever a plan leaves out, the answers must be the same. It plays some
// hundred statements a second, and finds no misunderstanding of the language. The guesses
// come from the seed, and from the number of the statement.
func Plain(seed uint64) *cases.Engine {
	var statements atomic.Uint64
	return &cases.Engine{Opened: func(db *cyphertest.Database) {
		db.Engine.Stepwise()
		db.Over = func(g exec.Graph) exec.Graph { return &guesses{g, seed, statements.Add(1)} }
	}}
}

// guesses is a graph whose estimates are anything from a thousandth to a thousand times
// the truth, or more: the same for the same question of a statement.
type guesses struct {
	exec.Graph
	seed, statement uint64
}

// What is asked for, as the first part of a question.
const (
	nodes = iota
	rels
	degree
	perValue
	entries
	share
)

// factor gives a number between 0.001 and 1000 for a question.
func (g *guesses) factor(question ...uint64) float64 {
	sum := g.statement
	for _, q := range question {
		sum = sum*1_000_003 + q
	}
	return math.Pow(10, 6*rand.New(rand.NewPCG(g.seed, sum)).Float64()-3)
}

func (g *guesses) EstimateNodes(label graph.LabelID) int64 {
	return int64(float64(g.Graph.EstimateNodes(label)+1) * g.factor(nodes, uint64(label)))
}

func (g *guesses) EstimateRels(typ graph.TypeID) int64 {
	return int64(float64(g.Graph.EstimateRels(typ)+1) * g.factor(rels, uint64(typ)))
}

func (g *guesses) EstimateDegree(label graph.LabelID, dir graph.Direction, types []graph.TypeID) float64 {
	return g.factor(degree, uint64(label), uint64(dir), uint64(len(types)))
}

func (g *guesses) EstimatePerValue(index graph.IndexID) float64 {
	return g.factor(perValue, uint64(index))
}

func (g *guesses) EstimateEntries(index graph.IndexID, q graph.RangeQuery) (int64, bool) {
	n, ok := g.Graph.EstimateEntries(index, q)
	return int64(float64(n+1) * g.factor(entries, uint64(index))), ok
}

func (g *guesses) EstimateShare(label graph.LabelID, key graph.KeyID, q graph.RangeQuery) (float64, bool) {
	_, ok := g.Graph.EstimateShare(label, key, q)
	return min(g.factor(share, uint64(label), uint64(key)), 1), ok
}
