package plan

import (
	"testing"

	"graticule/graph"
)

// twoIndexes has 1,000 nodes and two indexes with two nodes for each value.
type twoIndexes struct{ Statistics }

func (twoIndexes) Nodes(string) float64           { return 1000 }
func (twoIndexes) PerValue(graph.IndexID) float64 { return 2 }

func (twoIndexes) Indexes() (all []graph.Index) {
	for _, key := range []string{"a", "b"} {
		all = append(all, graph.Index{Type: graph.IndexRange, Online: true, Labels: []string{"L"}, Properties: []string{key}})
	}
	return all
}

func TestIndexesEstimateTheBranchesOfADisjunction(t *testing.T) {
	either := Condition{Kind: Either, Key: KeyEither, Either: []Condition{{Kind: Equal, Key: "a"}, {Kind: Equal, Key: "b"}}}
	if share := Share(&Node{Must: []string{"L"}, Conditions: []Condition{either}}, twoIndexes{}); share > 0.005 {
		t.Errorf("a = x OR b = y is expected of %v of the nodes, want 0.004", share)
	}
}
