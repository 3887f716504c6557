package analytics

import (
	"math"
	"slices"
)

// SpanningTree returns the lightest or heaviest tree that spans the component of root in an undirected graph (Prim,
// 1957). Each pair leads from parent to child with the weight, and comes after the pair of the parent. A relationship
// whose weight is NaN is not used.
func SpanningTree(j *Job, g *Graph, root Node, heaviest bool) (tree []Pair) {
	sign := 1.0
	if heaviest {
		sign = -1
	}
	// A node's key is its best link to the tree so far, and -Inf once it is in the tree.
	key, parent := filled(g.Nodes(), math.Inf(1)), make([]Node, g.Nodes())
	var open queue
	open.push(root, 0)
	for step := 0; len(open) > 0; step++ {
		j.tick(step)
		u := open.pop()
		if math.IsInf(key[u], -1) {
			continue
		}
		if u != root {
			tree = append(tree, Pair{parent[u], u, sign * key[u]})
		}
		key[u] = math.Inf(-1)
		weights := g.weights(u)
		for i, v := range g.Neighbours(u) {
			if w := max(sign*weights.at(i), -math.MaxFloat64); w < key[v] {
				key[v], parent[v] = w, u
				open.push(v, w)
			}
		}
	}
	return tree
}

// Subtree picks k connected nodes from a SpanningTree of a graph of n nodes. Finding the best is NP-hard in the graph,
// so it takes the better of the first k and of what is left after cutting the worst leaves.
func Subtree(j *Job, n int, root Node, tree []Pair, k int, heaviest bool) []Node {
	sign := 1.0
	if heaviest {
		sign = -1
	}
	k = min(k, len(tree)+1)
	grown, grownCost, cost := []Node{root}, 0.0, 0.0
	degree, links := make([]int32, n), make([]int, n) // links is the XOR of the places in tree of a node's pairs
	for i, p := range tree {
		if cost += sign * p.Similarity; i < k-1 {
			grown, grownCost = append(grown, p.Target), cost
		}
		for _, u := range []Node{p.Source, p.Target} {
			degree[u], links[u] = degree[u]+1, links[u]^i
		}
	}
	var leaves queue
	offer := func(u Node) {
		if degree[u] == 1 {
			leaves.push(u, -sign*tree[links[u]].Similarity)
		}
	}
	for u := range Node(n) {
		offer(u)
	}
	for left := len(tree) + 1; left > k; left-- {
		j.tick(left)
		u := leaves.pop()
		p := tree[links[u]]
		other := p.Source ^ p.Target ^ u
		degree[u], degree[other], links[other], cost = 0, degree[other]-1, links[other]^links[u], cost-sign*p.Similarity
		offer(other)
	}
	if k == 1 || grownCost <= cost {
		slices.Sort(grown)
		return grown
	}
	return Matching(j, n, func(u int) bool { return degree[u] > 0 })
}
