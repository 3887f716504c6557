"""Times the gds.* procedures on Graticule and on Neo4j GDS in turns, with NetworKit beside them."""

import re
from collections.abc import Callable
from functools import cache
from typing import Any

import networkit as nk
import numpy as np
from workload import EDGES, Server, arguments, edges, size, timed

PAIR = "sourceNode: $source, targetNode: $target"
# Procedure, graph (directed or undirected) and configuration.
CASES = [
    *((f"{name}.stats", "d", "") for name in ("pageRank", "articleRank", "eigenvector", "degree", "wcc", "scc")),
    *((f"{name}.stats", "u", "") for name in ("kcore", "labelPropagation", "triangleCount", "leiden", "louvain")),
    ("localClusteringCoefficient.stats", "u", ""),
    ("betweenness.stats", "d", "samplingSize: 16, samplingSeed: 1"),
    ("bfs.stats", "d", "sourceNode: $source"),
    ("dfs.stream", "d", "sourceNode: $source"),
    ("allShortestPaths.dijkstra.stream", "d", "sourceNode: $source"),
    ("shortestPath.dijkstra.stream", "d", PAIR),
    ("shortestPath.astar.stream", "d", PAIR + ", latitudeProperty: 'place', longitudeProperty: 'place'"),
    ("shortestPath.yens.stream", "d", PAIR + ", k: 3"),
    ("fastRP.stats", "u", "embeddingDimension: 64"),
    ("knn.stats", "u", "nodeProperties: 'embedding'"),
    *((f"{name}.stats", "d", "") for name in ("closeness", "closeness.harmonic", "nodeSimilarity")),
]


def page_rank(graph: Any) -> Any:
    algorithm = nk.centrality.PageRank(graph, tol=0)
    algorithm.maxIterations = 19
    return algorithm


NETWORKIT: dict[str, Callable[[Any], Any]] = {
    "pageRank.stats": page_rank,
    "wcc.stats": nk.components.WeaklyConnectedComponents,
    "scc.stats": nk.components.StronglyConnectedComponents,
    "kcore.stats": nk.centrality.CoreDecomposition,
    "labelPropagation.stats": lambda graph: nk.community.PLP(graph, maxIterations=10),
    "louvain.stats": nk.community.PLM,
    "localClusteringCoefficient.stats": lambda graph: nk.centrality.LocalClusteringCoefficient(graph, turbo=True),
    "betweenness.stats": lambda graph: nk.centrality.EstimateBetweenness(graph, 16, parallel=True),
    "bfs.stats": lambda graph: nk.distance.BFS(graph, 1, storePaths=False),
}


@cache
def networkit_graph(scale: float, directed: bool) -> Any:
    sources, targets = edges(scale)
    proper = sources != targets  # some of its algorithms refuse self-loops
    graph = nk.Graph(size(scale)[0], directed=directed)
    graph.addEdges((sources[proper].astype(np.uint64), targets[proper].astype(np.uint64)))
    return graph


def main() -> None:
    parser = arguments(__doc__)
    parser.add_argument("gds", help="URI[,PID] of Neo4j with GDS")
    parser.add_argument("--unstored", action="store_true", help="project generated rows, and store no graph")
    parser.add_argument("--skip", default="^$", help="regular expression for procedures to leave out")
    args = parser.parse_args()
    nk.setNumberOfThreads(args.threads)
    servers = [Server(address, args.password) for address in (args.graticule, args.gds)]
    users, count = size(args.scale)
    parameters = [{"first": 0, "last": count - 1, "users": users, "source": 1, "target": 2} for _ in servers]
    ratios = []

    def compare(name: str, query: str, before: str = "RETURN 1", beside: Callable[[], Any] | None = None) -> None:
        runs: list[Any] = []
        while len(runs) < args.runs and sum(np.nanmin(run[1]) for run in runs) < 5000:  # long ones warm themselves up
            for server in servers:
                server.run(before)
            runs.append([server.time(query, **given) for server, given in zip(servers, parameters, strict=True)])
            runs[-1] += [timed(beside)] if beside else []
        best = np.min(runs, axis=0)
        ratios.append(best[1] / best[0])
        print(f"{name:34}", *(f"{wall:9.1f} /{cpu:9.1f}" for wall, cpu in (ratios[-1], *best)), flush=True)

    print("least elapsed / CPU ms: GDS over Graticule, Graticule, GDS, NetworKit")
    project = f"CALL gds.graph.project('g', 'User', {{d: {{type: 'FRIEND'}}}}, {{readConcurrency: {args.threads}}})"
    if args.unstored:
        project = EDGES + " RETURN gds.graph.project('g', s, t, {relationshipType: 'd'})"
    else:
        for server, given in zip(servers, parameters, strict=True):
            server.load(args.scale)
            [[given["source"], given["target"]]] = server.run(
                "MATCH (a:User {id: 1}), (b:User {id: 2}) RETURN id(a), id(b)"
            )
    compare("graph.project", project, before="CALL gds.graph.drop('g', false)")
    print("bytes per relationship:", servers[0].run("CALL gds.graph.list('g') YIELD sizeInBytes")[0][0] / count)
    for server in servers:
        # Coordinates for A*, so close together that the estimate is nearly always below one hop.
        server.run("CALL gds.pageRank.mutate('g', {dampingFactor: 0.9999, maxIterations: 2, mutateProperty: 'place'})")
        server.run(
            "CALL gds.graph.relationships.toUndirected('g', {relationshipType: 'd', mutateRelationshipType: 'u'})"
        )
        if not re.search(args.skip, "knn"):
            server.run("CALL gds.fastRP.mutate('g', {embeddingDimension: 16, mutateProperty: 'embedding'})")
    for name, kind, more in CASES:
        if re.search(args.skip, name):
            continue
        config = f"relationshipTypes: ['{kind}'], concurrency: {args.threads}" + (more and ", " + more)
        tail = " YIELD nodeIds RETURN sum(size(nodeIds))" if name.endswith("stream") else ""
        graph = networkit_graph(args.scale, kind == "d") if name in NETWORKIT else None

        def beside(name: str = name, graph: Any = graph) -> None:
            NETWORKIT[name](graph).run()

        compare(name, f"CALL gds.{name}('g', {{{config}}}){tail}", beside=None if graph is None else beside)
    print("geometric mean:", np.exp(np.log(ratios).mean(axis=0)).round(1), "least:", np.min(ratios, axis=0).round(1))


if __name__ == "__main__":
    main()
