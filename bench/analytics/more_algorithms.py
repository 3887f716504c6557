"""Times the gds.* procedures that need weights, labels or node properties, on Graticule and on Neo4j GDS in turns."""

import re

import numpy as np
from workload import EDGES, Server, arguments, size

# Every tenth user has the label Few, and each is in one of 100 groups.
PROJECT = (
    EDGES
    + """ RETURN gds.graph.project('more', s, t, {
        relationshipType: 'd', relationshipProperties: {w: 1 + (s * 31 + t) % 97 / 10.0},
        sourceNodeLabels: CASE s % 10 WHEN 0 THEN ['User', 'Few'] ELSE ['User'] END,
        targetNodeLabels: CASE t % 10 WHEN 0 THEN ['User', 'Few'] ELSE ['User'] END,
        sourceNodeProperties: {group: s % 100}, targetNodeProperties: {group: t % 100}})"""
)
PREPARE = [
    "CALL gds.graph.relationships.toUndirected('more', {relationshipType: 'd', mutateRelationshipType: 'u'})",
    "CALL gds.fastRP.mutate('more', {relationshipTypes: ['u'], embeddingDimension: 16, mutateProperty: 'embedding'})",
]
WEIGHTED = "sourceNode: 1, relationshipWeightProperty: 'w'"
# Procedure, relationship type (directed or undirected), configuration, and the column to count of a stream.
CASES = [
    ("knn.filtered.stats", "d", "nodeProperties: 'embedding', targetNodeFilter: 'Few'", ""),
    ("nodeSimilarity.filtered.stats", "d", "sourceNodeFilter: 'Few', targetNodeFilter: 'Few'", ""),
    ("node2vec.stream", "u", "embeddingDimension: 64, walksPerNode: 1, walkLength: 20", "nodeId"),
    ("randomWalk.stream", "u", "walksPerNode: 2, inOutFactor: 2", "nodeIds"),
    ("kmeans.stats", "d", "nodeProperty: 'embedding', k: 20, deltaThreshold: 0", ""),
    ("modularity.stats", "u", "communityProperty: 'group'", ""),
    ("modularityOptimization.stats", "u", "", ""),
    ("conductance.stream", "u", "communityProperty: 'group'", "community"),
    ("k1coloring.stats", "u", "", ""),
    ("triangles", "u", "", "nodeA"),
    ("spanningTree.stats", "u", WEIGHTED, ""),
    ("bellmanFord.stats", "d", WEIGHTED, ""),
    ("allShortestPaths.delta.stats", "d", WEIGHTED, ""),
    ("bridges.stream", "u", "", "to"),
    ("articulationPoints.stats", "u", "", ""),
    ("scaleProperties.stats", "d", "nodeProperties: ['group', 'embedding'], scaler: 'stdscore'", ""),
    ("collapsePath.mutate", "d", "pathTemplates: [['d', 'd']], mutateRelationshipType: 'c'", ""),
]


def main() -> None:
    parser = arguments(__doc__)
    parser.add_argument("gds", help="URI[,PID] of Neo4j with GDS")
    parser.add_argument("--only", default="", help="regular expression for the procedures to run")
    args = parser.parse_args()
    servers = [Server(address, args.password) for address in (args.graticule, args.gds)]
    users, count = size(args.scale)
    for server in servers:
        server.run("CALL gds.graph.drop('more', false)")
        for query in (PROJECT, *PREPARE):
            server.run(query, first=0, last=count - 1, users=users)
    print("least elapsed / CPU ms: GDS over Graticule, Graticule, GDS")
    ratios = []
    for name, kind, more, column in CASES:
        if not re.search(args.only, name):
            continue
        config = f"relationshipTypes: ['{kind}'], concurrency: {args.threads}" + (more and ", " + more)
        query = f"CALL gds.{name}('more', {{{config}}})" + (column and f" YIELD {column} RETURN count({column})")
        runs: list[list[tuple[float, float]]] = []
        while len(runs) < args.runs and sum(run[1][1] for run in runs if run[1][1] > 0) < 5000:
            runs.append([server.time(query) for server in servers])
            for server in servers if name.endswith("mutate") else []:
                server.run("CALL gds.graph.relationships.drop('more', 'c')")
        best = np.min(runs, axis=0)
        ratios.append(best[1] / best[0])
        print(f"{name:34}", *(f"{wall:9.1f} /{cpu:9.1f}" for wall, cpu in (ratios[-1], *best)), flush=True)
    print("geometric mean:", np.exp(np.log(ratios).mean(axis=0)).round(1), "least:", np.min(ratios, axis=0).round(1))


if __name__ == "__main__":
    main()
