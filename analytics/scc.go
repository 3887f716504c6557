package analytics

// SCC returns for each node a representative of its strongly connected component (Tarjan, 1972), without recursion.
func SCC(j *Job, g *Graph) []Node {
	type frame struct {
		node, low Node
		next      int // in Targets
	}
	n := g.Nodes()
	component := make([]Node, n)
	index := make([]Node, n) // 0 before the visit; None once the node has its component, which lowers no link
	calls, open, visited := make([]frame, 0, n), make([]Node, 0, n), Node(0)
	enter := func(u Node) {
		visited++
		j.tick(int(visited))
		index[u], open, calls = visited, append(open, u), append(calls, frame{u, visited, g.Offsets[u]})
	}
	for root := range Node(n) {
		if index[root] == 0 {
			enter(root)
		}
		for len(calls) > 0 {
			f := &calls[len(calls)-1]
			u, low, next, end := f.node, f.low, f.next, g.Offsets[f.node+1]
			for ; next < end && index[g.Targets[next]] != 0; next++ {
				low = min(low, index[g.Targets[next]])
			}
			if next < end {
				f.low, f.next = low, next+1
				enter(g.Targets[next])
				continue
			}
			if calls = calls[:len(calls)-1]; low < index[u] {
				caller := &calls[len(calls)-1]
				caller.low = min(caller.low, low)
				continue
			}
			for v := None; v != u; open = open[:len(open)-1] {
				v = open[len(open)-1]
				component[v], index[v] = u, None
			}
		}
	}
	return component
}
