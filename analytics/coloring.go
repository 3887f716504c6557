package analytics

// Color gives each node the smallest colour that no earlier neighbour has, in either direction, and returns how many
// colours that takes.
func Color(j *Job, g *Graph) (colors []int64, count int) {
	n, back := g.Nodes(), g.reversed(j)
	own := filled(n, Node(0)) // the colour plus one
	takenFor := []Node{None}  // by such a number: the last node that had a neighbour with it
	colors = make([]int64, n)
	for u := range Node(n) {
		j.tick(int(u))
		for _, v := range g.Neighbours(u) {
			takenFor[own[v]] = u
		}
		if back != g {
			for _, v := range back.Neighbours(u) {
				takenFor[own[v]] = u
			}
		}
		c := 1
		for c < len(takenFor) && takenFor[c] == u {
			c++
		}
		if c == len(takenFor) {
			takenFor = append(takenFor, None)
		}
		own[u], colors[u] = Node(c), int64(c-1)
	}
	return colors, len(takenFor) - 1
}
