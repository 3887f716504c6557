package analytics

// DFS returns nodes in depth-first order, last neighbour first. A node belongs to the first visited node that has it
// as a neighbour, and its depth counts from there.
func DFS(j *Job, g *Graph, t Traversal) []Node {
	type entry struct{ node, depth Node }
	seen, target := t.marks(g.Nodes())
	order := make([]Node, 0, g.Nodes())
	for stack := append(make([]entry, 0, g.Nodes()), entry{t.Source, 0}); len(stack) > 0; {
		j.tick(len(order))
		top := stack[len(stack)-1]
		stack, order = stack[:len(stack)-1], append(order, top.node)
		if target[top.node] {
			break
		}
		if int(top.depth) == t.MaxDepth {
			continue
		}
		for _, v := range g.Neighbours(top.node) {
			if !seen[v] {
				seen[v], stack = true, append(stack, entry{v, top.depth + 1})
			}
		}
	}
	return order
}
