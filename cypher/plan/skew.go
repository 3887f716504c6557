package plan

import "graticule/graph"

// Mean degrees suggest that a country has few people. But a row that comes to a country from one of its people is
// likely to find a large one. The rows through a node are the mean product of its degrees, not the product of the means.

// Sampler is implemented by Statistics that can tell how degrees differ between nodes.
type Sampler interface {
	// Degrees returns the degrees of a sample of the nodes with a label, the same nodes each time; nil if it cannot.
	Degrees(label string, dir graph.Direction, types []string) []float64
}

const (
	skewedCost  = 100_000 // of a plan, from which on samples are worth their time
	skewedLegs  = 16      // relationships of one node that are told apart
	leastMoment = 0.05    // a sample may miss the nodes that have all of several kinds
)

// nodeSkew is a sample of the degrees of one node of the pattern.
type nodeSkew struct {
	elements []int            // its relationships
	degrees  [][]float64      // for each of them and each node of the sample, as multiples of the mean
	moments  map[uint]float64 // mean products of degrees, by sets of relationships
}

// sample fills p.skews, and tells whether any node has several relationships with samples.
func (p *planner) sample(sampler Sampler) (some bool) {
	p.skews = make([]nodeSkew, len(p.nodes))
	for j, x := range p.q.Rels {
		if x.Kind != Free || x.Variable || x.From == x.To {
			continue
		}
		for side, i := range [2]int{x.From, x.To} {
			s, dir := &p.skews[i], [2]graph.Direction{x.Direction, x.Direction.Reverse()}[side]
			if p.nodes[i].label == "" || len(s.elements) == skewedLegs {
				continue
			}
			if degrees := relative(sampler.Degrees(p.nodes[i].label, dir, x.Types)); degrees != nil {
				s.elements, s.degrees = append(s.elements, len(p.nodes)+j), append(s.degrees, degrees)
				s.moments, some = map[uint]float64{0: 1}, some || len(s.elements) > 1
			}
		}
	}
	return some
}

// relative divides degrees by their mean; nil if that is 0.
func relative(degrees []float64) (out []float64) {
	sum := 0.0
	for _, d := range degrees {
		sum += d
	}
	for i := 0; i < len(degrees) && sum > 0; i++ {
		out = append(out, degrees[i]*float64(len(degrees))/sum)
	}
	return out
}

func (s *nodeSkew) moment(legs uint) float64 {
	if m, known := s.moments[legs]; known {
		return m
	}
	sum := 0.0
	for k := range s.degrees[0] {
		product := 1.0
		for i, degrees := range s.degrees {
			if legs&(1<<i) != 0 {
				product *= degrees[k]
			}
		}
		sum += product
	}
	s.moments[legs] = max(leastMoment, sum/float64(len(s.degrees[0])))
	return s.moments[legs]
}

// skew returns by how much the degree of a node for relationship e exceeds the mean, in the rows of s. Relationships of
// t that come before e count as solved too.
func (p *planner) skew(node, e int, s, t set) float64 {
	if p.skews == nil {
		return 1
	}
	at := &p.skews[node]
	var solved, added uint
	for i, other := range at.elements {
		if other == e {
			added = 1 << i
		} else if s.has(other) || other < e && t.has(other) {
			solved |= 1 << i
		}
	}
	if solved == 0 || added == 0 {
		return 1
	}
	return at.moment(solved|added) / at.moment(solved)
}
