package analytics

import (
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// TestGraphalytics runs the kernels whose definitions agree with ours on the validation graphs of LDBC Graphalytics.
func TestGraphalytics(t *testing.T) {
	dir := os.Getenv("GRAPHALYTICS_DIR")
	if dir == "" {
		t.Skip("GRAPHALYTICS_DIR does not name a folder with the validation graphs of ldbc/ldbc_graphalytics")
	}
	for _, name := range strings.Fields("pr/dir pr/undir bfs/dir bfs/undir sssp/dir sssp/undir wcc/dir wcc/undir lcc/undir") {
		t.Run(name, func(t *testing.T) {
			var ids, want []float64
			for _, row := range readNumbers(t, filepath.Join(dir, name+"-output")) {
				ids, want = append(ids, row[0]), append(want, row[1])
			}
			got := compute(t, 2, func(j *Job) []float64 {
				return runKernel(j, filepath.Dir(name), readGraph(t, j, filepath.Join(dir, name), ids), want)
			})
			for u := range want {
				if agree := math.Abs(got[u]/want[u]-1) <= 1e-4 || got[u] == want[u] || min(got[u], want[u]) > 1e18; !agree {
					t.Errorf("node %v has %v, want %v", ids[u], got[u], want[u])
				}
			}
		})
	}
}

func runKernel(j *Job, kernel string, g *Graph, want []float64) []float64 {
	got := filled(g.Nodes(), math.Inf(1))
	switch kernel {
	case "pr":
		scores, _ := PageRank(j, g, RankConfig{Damping: 0.85, MaxIterations: 200})
		for u, x := range scores {
			got[u] = x / dot(scores, filled(len(scores), 1.0))
		}
	case "wcc": // the label of a component is free: take that of its first node, if no earlier component has it
		for u, first := range WCC(j, g, 0) {
			if slices.Index(want, want[first]) == int(first) {
				got[u] = want[first]
			}
		}
	case "lcc":
		return ClusteringCoefficients(j, g, only(Triangles(j, g, math.MaxInt)))
	default:
		tree := Dijkstra(j, g, Node(slices.Index(want, 0)), nil)
		for _, u := range tree.Reached {
			got[u] = tree.Cost(u)
		}
	}
	return got
}

func readGraph(t *testing.T, j *Job, name string, ids []float64) *Graph {
	node := func(id float64) Node { return Node(slices.Index(ids, id)) }
	var e Edges
	if filepath.Base(filepath.Dir(name)) == "sssp" {
		e.Properties = make([][]float64, 1)
		for _, row := range readNumbers(t, name+"-input.e") {
			e.Add(node(row[0]), node(row[1]), row[2])
		}
	} else {
		for _, row := range readNumbers(t, name+"-input") {
			for _, id := range row[1:] {
				e.Add(node(row[0]), node(id))
			}
		}
	}
	if filepath.Base(name) == "undir" {
		return Build(j, len(ids), e, Undirected).simple(j)
	}
	return Build(j, len(ids), e, Natural)
}

func readNumbers(t *testing.T, file string) (rows [][]float64) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(strings.TrimSpace(string(text))) {
		var row []float64
		for _, field := range strings.Fields(line) {
			x, err := strconv.ParseFloat(field, 64)
			if err != nil {
				t.Fatal(err)
			}
			row = append(row, x)
		}
		rows = append(rows, row)
	}
	return rows
}
