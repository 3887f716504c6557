package analytics

// Harmonic returns for each node the mean of the inverse distances from all others (Marchiori and Latora, 2000).
func Harmonic(j *Job, g *Graph) []float64 {
	sums := make([]atomicFloat, g.Nodes())
	allDistances(j, g, func(v Node, distance, sources int) { sums[v].add(float64(sources) / float64(distance)) })
	scores := make([]float64, len(sums))
	for v := range scores {
		scores[v] = sums[v].load() / float64(max(len(sums)-1, 1))
	}
	return scores
}
