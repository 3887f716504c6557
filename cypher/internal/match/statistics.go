package match

import (
	"fmt"

	"graticule/cypher/internal/eval"
	"graticule/cypher/plan"
	"graticule/graph"
)

// planning lends a run to the planners of one pattern. A plan is cached, and with it whatever its steps refer to, so r is
// cleared once the plan is made: it would keep the run's parameters, its writes and its version of the whole graph.
type planning struct{ r *eval.Run }

// statistics answers a planner from the graph of a run, and notes what was
// asked: the plan is good as long as the answers stay about the same.
type statistics struct {
	*planning
	nodes   map[string]int64
	rels    map[string]int64
	degrees map[string]float64
	samples map[string][]graph.NodeID // by label
}

var _ plan.Statistics = (*statistics)(nil)

func newStatistics(r *eval.Run) *statistics {
	return &statistics{&planning{r}, map[string]int64{}, map[string]int64{}, map[string]float64{}, nil}
}

func (s *statistics) Nodes(label string) float64 {
	return asked(s.nodes, label, func(l string) int64 { return nodesOf(s.r, l) })
}

func (s *statistics) Rels(typ string) float64 {
	return asked(s.rels, typ, func(t string) int64 { return relsOf(s.r, t) })
}

// asked gives the count of a name, and keeps it.
func asked(known map[string]int64, name string, count func(string) int64) float64 {
	n, ok := known[name]
	if !ok {
		n = count(name)
		known[name] = n
	}
	return float64(n)
}

// nodesOf gives how many nodes have a label, "" for all.
func nodesOf(r *eval.Run, label string) int64 {
	if label == "" {
		return r.Graph.EstimateNodes(graph.AnyLabel)
	}
	if id, ok := r.Graph.Label(label); ok {
		return r.Graph.EstimateNodes(id)
	}
	return 0
}

// relsOf gives how many relationships are of a type, "" for all.
func relsOf(r *eval.Run, typ string) int64 {
	if typ == "" {
		return r.Graph.EstimateRels(graph.AnyType)
	}
	if id, ok := r.Graph.Type(typ); ok {
		return r.Graph.EstimateRels(id)
	}
	return 0
}

func (s *statistics) Degree(label string, dir graph.Direction, types []string) float64 {
	key := fmt.Sprint(dir, label, types)
	if d, ok := s.degrees[key]; ok {
		return d
	}
	d := 0.0
	if ids, ok := s.r.TypeIDs(types); ok {
		id, known := graph.AnyLabel, true
		if label != "" {
			id, known = s.r.Graph.Label(label)
		}
		if known {
			d = s.r.Graph.EstimateDegree(id, dir, ids)
		}
	}
	s.degrees[key] = d
	return d
}

// A sample of degrees has about sampledNodes, spread over the first sampledAmong of their label.
const (
	sampledNodes = 256
	sampledAmong = 1 << 16
)

// Degrees implements plan.Sampler, in a transaction that only reads: in another the sample would count as read.
func (s *statistics) Degrees(label string, dir graph.Direction, types []string) []float64 {
	id, known := s.r.Graph.Label(label)
	ids, exist := s.r.TypeIDs(types)
	count, reads := s.r.Graph.FixedNodes(id)
	if !known || !exist || !reads {
		return nil
	}
	if s.samples == nil {
		s.samples = map[string][]graph.NodeID{}
	}
	if s.samples[label] == nil {
		s.samples[label] = sampleOf(s.r.Graph.ScanLabel(id), int(min(count, sampledAmong)))
	}
	degrees := make([]int64, len(s.samples[label]))
	if s.r.Graph.Degree(s.samples[label], dir, ids, degrees) != nil {
		return nil
	}
	out := make([]float64, len(degrees))
	for i, d := range degrees {
		out[i] = float64(d)
	}
	return out
}

// sampleOf takes nodes at equal distances among the first ones of a cursor. An error ends it; the run will meet that too.
func sampleOf(c graph.NodeCursor, among int) (sample []graph.NodeID) {
	defer c.Close()
	stride := make([]graph.NodeID, max(1, among/sampledNodes)|1) // odd, so as not to follow a period of the data
	for seen := 0; seen < among; seen += len(stride) {
		n, err := c.Next(stride)
		if err != nil || n == 0 {
			break
		}
		sample = append(sample, stride[n/2])
	}
	return sample
}

func (s *statistics) Indexes() []graph.Index { return s.r.Indexes() }

func (s *statistics) PerValue(index graph.IndexID) float64 {
	return s.r.Graph.EstimatePerValue(index)
}

func (s *statistics) Entries(index graph.IndexID, q graph.RangeQuery) (float64, bool) {
	n, ok := s.r.Graph.EstimateEntries(index, q)
	return float64(n), ok
}

func (s *statistics) Share(label, key string, q graph.RangeQuery) (float64, bool) {
	k, ok := s.r.KeyID(key)
	if !ok {
		return 0, false
	}
	id := graph.AnyLabel
	if label != "" {
		if id, ok = s.r.Graph.Label(label); !ok {
			return 0, false
		}
	}
	return s.r.Graph.EstimateShare(id, k, q)
}

// near tells whether a count is still about what it was.
func near(a, b int64) bool { return a <= b+b/2+64 && b <= a+a/2+64 }

// hold tells whether the counts that were asked for are still about the same.
func (s *statistics) hold(r *eval.Run) bool {
	for label, n := range s.nodes {
		if !near(n, nodesOf(r, label)) {
			return false
		}
	}
	for typ, n := range s.rels {
		if !near(n, relsOf(r, typ)) {
			return false
		}
	}
	return true
}
