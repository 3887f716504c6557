package analytics

// Traversal configures BFS and DFS.
type Traversal struct {
	Source   Node
	Targets  []Node // the traversal ends at the first of these that it visits
	MaxDepth int    // negative means no limit
}

func (t Traversal) marks(n int) (seen, target []bool) {
	seen, target = make([]bool, n), make([]bool, n)
	seen[t.Source] = true
	for _, u := range t.Targets {
		target[u] = true
	}
	return seen, target
}

// BFS returns nodes in breadth-first order.
func BFS(j *Job, g *Graph, t Traversal) []Node {
	seen, target := t.marks(g.Nodes())
	order := append(make([]Node, 0, g.Nodes()), t.Source)
	if target[t.Source] {
		return order
	}
	for i, depth := 0, 0; i < len(order) && depth != t.MaxDepth; depth++ {
		for end := len(order); i < end && len(order) < len(seen); i++ {
			j.tick(i)
			for _, v := range g.Neighbours(order[i]) {
				if seen[v] {
					continue
				}
				if seen[v], order = true, append(order, v); target[v] {
					return order
				}
			}
		}
		if len(order) == len(seen) {
			break
		}
	}
	return order
}
