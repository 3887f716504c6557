package analytics

// Cuts finds in an undirected graph the bridges and marks the articulation points: the
// relationships and nodes without which a component falls apart (Hopcroft and Tarjan, 1973).
func Cuts(j *Job, g *Graph) (bridges []Pair, points []bool) {
	type frame struct {
		node, low Node // low is the earliest time that its subtree links to
		next      int  // in g.Targets
		metParent bool // a second relationship to the parent makes a cycle
	}
	n := g.Nodes()
	entered, clock := make([]Node, n), Node(0)
	points = make([]bool, n)
	var stack []frame
	enter := func(u Node) {
		j.tick(int(clock))
		clock++
		entered[u], stack = clock, append(stack, frame{node: u, low: clock, next: g.Offsets[u]})
	}
	for root := range Node(n) {
		if entered[root] != 0 {
			continue
		}
		subtrees := 0
		for enter(root); len(stack) > 0; {
			f, parent := &stack[len(stack)-1], None
			if len(stack) > 1 {
				parent = stack[len(stack)-2].node
			}
			child := None
			for end := g.Offsets[f.node+1]; f.next < end && child == None; f.next++ {
				switch v := g.Targets[f.next]; {
				case entered[v] == 0:
					child = v
				case v == parent && !f.metParent:
					f.metParent = true
				default:
					f.low = min(f.low, entered[v])
				}
			}
			if child != None {
				enter(child)
				continue
			}
			if stack = stack[:len(stack)-1]; parent == None {
				break
			}
			above := &stack[len(stack)-1]
			if above.low = min(above.low, f.low); f.low > entered[parent] {
				bridges = append(bridges, Pair{Source: parent, Target: f.node})
			}
			if parent == root {
				subtrees++
			}
			points[parent] = points[parent] || f.low >= entered[parent]
		}
		points[root] = subtrees > 1
	}
	return bridges, points
}
