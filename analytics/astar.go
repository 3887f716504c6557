package analytics

import "math"

// earthRadius is in nautical miles.
const earthRadius = 6371 / 1.852

// AStar finds a path guided by the great-circle distance to the target (Hart, Nilsson and Raphael, 1968). It is a
// shortest one if no weight is below the distance between its ends in nautical miles. Coordinates are in degrees.
func AStar(j *Job, g *Graph, source, target Node, latitude, longitude []float64) *PathTree {
	const radians = math.Pi / 180
	s := newPathSearch(j, g)
	cosTarget := math.Cos(latitude[target] * radians)
	s.estimate = func(u Node) float64 {
		north := math.Sin((latitude[target] - latitude[u]) * radians / 2)
		east := math.Sin((longitude[target] - longitude[u]) * radians / 2)
		haversine := north*north + east*east*cosTarget*math.Cos(latitude[u]*radians)
		if haversine > 0 {
			return 2 * earthRadius * math.Asin(math.Sqrt(min(haversine, 1)))
		}
		return 0 // also for a node without coordinates
	}
	s.run(source, 0, []Node{target})
	return &s.PathTree
}
