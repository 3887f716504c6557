package gds

import (
	"cmp"
	"math"
	"strconv"
	"sync/atomic"

	"graticule/analytics"
	"graticule/graph"
)

func pathFinders() []algorithm {
	delta := shortest("allShortestPaths.delta", "Finds the cheapest path to every node by delta-stepping.", configureDelta)
	bellmanFord := shortest("bellmanFord", "Finds the cheapest path to every node, or negative cycles.", configureBellmanFord)
	delta.modes, bellmanFord.modes = nil, nil
	bellmanFord.rows = "index sourceNode targetNode totalCost nodeIds costs route isNegativeCycle"
	bellmanFord.summary = "containsNegativeCycle " + bellmanFord.summary
	bellmanFord.summaries = map[mode]string{write: "WRITTEN containsNegativeCycle MILLIS " + timingColumns}
	return []algorithm{
		delta, bellmanFord,
		shortest("shortestPath.dijkstra", "Finds the cheapest path to each target.", func(cfg *config, _ mode) pathFinder {
			targets := cfg.nodes("targetNodes")
			if len(targets) == 0 {
				targets = []int64{cfg.node("targetNode")}
			} else {
				cfg.exclusive("targetNode", "targetNodes")
			}
			return pathFinder{targets, dijkstra}
		}),
		shortest("allShortestPaths.dijkstra", "Finds the cheapest path to every node.", func(*config, mode) pathFinder {
			return pathFinder{nil, dijkstra}
		}),
		shortest("shortestPath.astar", "Finds the cheapest path, guided by coordinates.", configureAStar),
		shortest("shortestPath.yens", "Finds the k cheapest loopless paths.", configureYen),
		traversal("bfs", "Visits nodes breadth first.", analytics.BFS, stream, stats, mutate),
		traversal("dfs", "Visits nodes depth first.", analytics.DFS, stream, mutate),
	}
}

// pathFinder is a configured search for shortest paths.
type pathFinder struct {
	targets []int64
	find    func(in *input, source analytics.Node, targets []analytics.Node) (paths, error)
}

// paths are the ends and costs of paths. The paths themselves are made on demand: together they can be far larger
// than the graph.
type paths struct {
	ends   []analytics.Pair
	at     func(i int) analytics.Path
	cycles bool // there are negative cycles instead of shortest paths
}

func pathsIn(tree *analytics.PathTree, source analytics.Node) paths {
	ends := make([]analytics.Pair, len(tree.Reached))
	for i, target := range tree.Reached {
		ends[i] = analytics.Pair{Source: source, Target: target, Similarity: tree.Cost(target)}
	}
	return paths{ends: ends, at: func(i int) analytics.Path { return tree.Path(tree.Reached[i]) }}
}

func dijkstra(in *input, source analytics.Node, targets []analytics.Node) (paths, error) {
	return pathsIn(analytics.Dijkstra(in.job, in.Graph, source, targets), source), nil
}

func configureDelta(cfg *config, _ mode) pathFinder {
	delta := cfg.number("delta", 2, math.SmallestNonzeroFloat64, unbounded)
	return pathFinder{find: func(in *input, source analytics.Node, _ []analytics.Node) (paths, error) {
		if err := in.checkWeights("0 or more; gds.bellmanFord takes any", func(w float64) bool { return w < 0 }); err != nil {
			return paths{}, err
		}
		return pathsIn(analytics.DeltaStepping(in.job, in.Graph, source, delta), source), nil
	}}
}

func configureBellmanFord(cfg *config, m mode) pathFinder {
	withCycles := m == stream || m.stores() && cfg.flag(string(m)+"NegativeCycles", false)
	return pathFinder{find: func(in *input, source analytics.Node, _ []analytics.Node) (paths, error) {
		tree, cycles := analytics.BellmanFord(in.job, in.Graph, source)
		if tree != nil {
			return pathsIn(tree, source), nil
		}
		out := paths{at: func(i int) analytics.Path { return cycles[i] }, cycles: true}
		for i := 0; withCycles && i < len(cycles); i++ {
			start := cycles[i].Nodes[0]
			out.ends = append(out.ends, analytics.Pair{Source: start, Target: start, Similarity: cycles[i].Cost()})
		}
		return out, nil
	}}
}

func configureAStar(cfg *config, _ mode) pathFinder {
	latitude, longitude := cfg.name(cfg.require("latitudeProperty")), cfg.name(cfg.require("longitudeProperty"))
	find := func(in *input, source analytics.Node, targets []analytics.Node) (paths, error) {
		north, northErr := in.numbers(latitude)
		east, eastErr := in.numbers(longitude)
		if err := cmp.Or(northErr, eastErr); err != nil {
			return paths{}, err
		}
		return pathsIn(analytics.AStar(in.job, in.Graph, source, targets[0], north, east), source), nil
	}
	return pathFinder{[]int64{cfg.node("targetNode")}, find}
}

func configureYen(cfg *config, _ mode) pathFinder {
	k := cfg.positive(cfg.require("k"), 1)
	find := func(in *input, source analytics.Node, targets []analytics.Node) (paths, error) {
		found := analytics.Yen(in.job, in.Graph, source, targets[0], k)
		out := paths{at: func(i int) analytics.Path { return found[i] }}
		for _, p := range found {
			out.ends = append(out.ends, analytics.Pair{Source: source, Target: targets[0], Similarity: p.Cost()})
		}
		return out, nil
	}
	return pathFinder{[]int64{cfg.node("targetNode")}, find}
}

func shortest(name, description string, configure func(*config, mode) pathFinder) algorithm {
	return algorithm{
		name: name, description: description, modes: []mode{stream, mutate, write}, output: costPairs,
		rows: "index sourceNode targetNode totalCost nodeIds costs path", summary: "WRITTEN MILLIS " + timingColumns,
		weighted: true, sequential: true,
		configure: func(cfg *config, m mode) task {
			sourceID, finder := cfg.node("sourceNode"), configure(cfg, m)
			withIDs, withCosts := m == write && cfg.flag("writeNodeIds", false), m == write && cfg.flag("writeCosts", false)
			return task{footprint{perNode: 96}, func(in *input) (result, error) {
				source, sourceErr := in.nodes("sourceNode", sourceID)
				targets, targetErr := in.nodes("targetNode", finder.targets...)
				if err := cmp.Or(sourceErr, targetErr); err != nil {
					return result{}, err
				}
				found, err := finder.find(in, source[0], targets)
				return result{
					pairs:   found.ends,
					summary: func() fields { return fields{"containsNegativeCycle": found.cycles} },
					stream:  func(c *call) error { return found.send(c, in) },
					properties: func(i int, m *graph.Map) {
						if withIDs {
							m.Put("nodeIds", in.idList(found.at(i).Nodes))
						}
						if withCosts {
							m.Put("costs", value(found.at(i).Costs))
						}
					},
				}, err
			}}
		},
	}
}

func (found paths) send(c *call, in *input) error {
	withPath, withLists := c.Yields(c.columns[6]), c.Yields("nodeIds") || c.Yields("costs")
	for i, ends := range found.ends {
		var ids, costs, path graph.Value
		if withPath || withLists {
			p := found.at(i)
			if ids, costs = in.idList(p.Nodes), value(p.Costs); withPath {
				path = in.virtualPath(p, "PATH_"+strconv.Itoa(i))
			}
		}
		source, target := graph.Int(in.IDs[ends.Source]), graph.Int(in.IDs[ends.Target])
		row := [...]graph.Value{
			graph.Int(int64(i)), source, target, graph.Float(ends.Similarity), ids, costs, path, graph.Bool(found.cycles),
		}
		if err := c.emit(row[:len(c.columns)]...); err != nil {
			return err
		}
	}
	return nil
}

func (in *input) idList(nodes []analytics.Node) graph.Value {
	ids := make([]graph.Value, len(nodes))
	for i, u := range nodes {
		ids[i] = graph.Int(in.IDs[u])
	}
	return graph.List(ids)
}

// virtualIDs counts down the ids of relationships that are in no database. Drivers merge relationships of equal id.
var virtualIDs atomic.Int64

// virtualPath joins the nodes of a path by such relationships.
func (in *input) virtualPath(p analytics.Path, typ string) graph.Value {
	out := &graph.Path{}
	for i, u := range p.Nodes {
		if out.Nodes = append(out.Nodes, graph.NodeRef(graph.NodeID(in.IDs[u]))); i == 0 {
			continue
		}
		r := &graph.Relationship{
			ID: graph.RelID(virtualIDs.Add(-1)), Type: typ, Properties: &graph.Map{},
			Start: out.Nodes[i-1].NodeID(), End: out.Nodes[i].NodeID(),
		}
		if p.Costs != nil {
			r.Properties.Put("cost", graph.Float(p.Costs[i]-p.Costs[i-1]))
		}
		out.Rels = append(out.Rels, graph.RelOf(r))
	}
	return graph.PathOf(out)
}

type visitor func(*analytics.Job, *analytics.Graph, analytics.Traversal) []analytics.Node

func traversal(name, description string, visit visitor, modes ...mode) algorithm {
	return algorithm{
		name: name, description: description, modes: modes, output: plainPairs, sequential: true,
		rows: "sourceNode nodeIds path", summary: "WRITTEN MILLIS " + timingColumns,
		configure: func(cfg *config, m mode) task {
			sourceID, targetIDs := cfg.node("sourceNode"), cfg.nodes("targetNodes")
			depth := cfg.integer("maxDepth", -1, -1, math.MaxInt)
			cfg.name("relationshipWeightProperty") // GDS accepts it, to no effect
			return task{footprint{perNode: 256}, func(in *input) (res result, _ error) {
				source, sourceErr := in.nodes("sourceNode", sourceID)
				targets, targetErr := in.nodes("targetNodes", targetIDs...)
				if err := cmp.Or(sourceErr, targetErr); err != nil {
					return res, err
				}
				order := visit(in.job, in.Graph, analytics.Traversal{Source: source[0], Targets: targets, MaxDepth: depth})
				for i := 1; m == mutate && i < len(order); i++ {
					res.pairs = append(res.pairs, analytics.Pair{Source: order[i-1], Target: order[i]})
				}
				res.stream = func(c *call) error {
					var path graph.Value
					if c.Yields("path") {
						path = in.virtualPath(analytics.Path{Nodes: order}, "NEXT")
					}
					return c.emit(graph.Int(sourceID), in.idList(order), path)
				}
				return res, nil
			}}
		},
	}
}
