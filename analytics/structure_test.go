package analytics

import (
	"slices"
	"testing"
)

func TestContains(t *testing.T) {
	sorted := []Node{1, 3, 3, 4, 8, 9, 12, None - 1}
	for n := 1; n <= len(sorted); n++ {
		for _, v := range append(identity(14), None-1, None) {
			if got := contains(sorted[:n], v); got != slices.Contains(sorted[:n], v) {
				t.Errorf("%d in %v: %v", v, sorted[:n], got)
			}
		}
	}
}

func TestSubtreeTakesTheBetterOfGrowingAndPruning(t *testing.T) {
	var j Job
	err := j.Run(t.Context(), func() error {
		edges := Edges{Properties: make([][]float64, 1)}
		for u, weight := range []float64{5, 9, 1, 2, 7} { // a path from 0 to 5
			edges.Add(Node(u), Node(u+1), weight)
		}
		g := Build(&j, 7, edges, Undirected)
		for _, c := range []struct {
			root     Node
			k        int
			heaviest bool
			want     []Node
		}{
			{0, 3, false, []Node{2, 3, 4}}, {0, 3, true, []Node{0, 1, 2}}, {5, 1, false, []Node{5}},
			{3, 99, false, identity(6)}, {6, 2, false, []Node{6}},
		} {
			tree := SpanningTree(&j, g, c.root, c.heaviest)
			if got := Subtree(&j, g.Nodes(), c.root, tree, c.k, c.heaviest); !slices.Equal(got, c.want) {
				t.Errorf("%+v: got %v", c, got)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
