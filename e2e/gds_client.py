"""Tours a running demo with the official graphdatascience client, version 1 or 2, through neo4j://."""

import base64
import operator
import re
import urllib.request

import graphdatascience
import pandas as pd
from demo import AUTH, FIRST, HTTP, PRIMARIES, SECONDARIES, direct

V2 = not graphdatascience.__version__.startswith("1.")
NODES = 60
# The name in version 1, the name in version 2, and the configuration.
NODE_ALGORITHMS = [
    *((name, name, {}) for name in "eigenvector degree betweenness closeness wcc scc louvain leiden kcore".split()),
    ("pageRank", "page_rank", {"relationshipWeightProperty": "w"}),
    ("articleRank", "article_rank", {}),
    ("closeness.harmonic", "harmonic", {}),
    ("labelPropagation", "label_propagation", {}),
    ("triangleCount", "triangle_count", {}),
    ("localClusteringCoefficient", "local_clustering_coefficient", {}),
    ("fastRP", "fast_rp", {"embeddingDimension": 8}),
]
gds = graphdatascience.GraphDataScience(f"neo4j://localhost:{FIRST}", auth=AUTH, database="neo4j")


def spelled(name):
    return re.sub("[A-Z]", lambda m: "_" + m[0].lower(), name) if V2 else name


def call(name, *args, **config):
    return operator.attrgetter(spelled(name))(gds)(*args, **{spelled(key): v for key, v in config.items()})


def field(result, name):
    return getattr(result, spelled(name))


def jobs(bolt_port):
    request = urllib.request.Request(f"http://localhost:{HTTP + bolt_port - FIRST}/metrics")
    request.add_header("Authorization", "Basic " + base64.b64encode(":".join(AUTH).encode()).decode())
    with urllib.request.urlopen(request) as response:
        text = response.read().decode()
    assert "graticule_gds_graphs 0" in text
    return sum(float(n) for n in re.findall(r"^graticule_gds_jobs_total\S* (\S+)", text, re.M))


def node_algorithms(graph):
    for old, new, config in NODE_ALGORITHMS:
        name = new if V2 else old
        assert len(call(f"{name}.stream", graph, **config)) == NODES, name
        assert field(call(f"{name}.stats", graph, **config), "computeMillis") >= 0
        for mode in ("mutate", "write"):
            result = call(f"{name}.{mode}", graph, **config, **{f"{mode}Property": new})
            assert field(result, "nodePropertiesWritten") == NODES, name
    assert field(call("wcc.estimate" if V2 else "wcc.stream.estimate", graph), "bytesMax") > 0


def pair_algorithms(graph):
    source, target = gds.run_cypher("MATCH (n:Stop) WHERE n.k IN [0, 9] RETURN id(n) AS id")["id"].tolist()
    ends = {"sourceNode": source, "targetNode": target}
    for i, (name, config) in enumerate(
        [
            ("nodeSimilarity", {}),
            ("knn", {"nodeProperties": ["fast_rp"]}),
            ("shortestPath.dijkstra", {"sourceNode": source, "targetNodes": [target]}),
            ("shortestPath.yens", {**ends, "k": 3}),
            (
                "shortestPath." + ("a_star" if V2 else "astar"),
                {**ends, "latitudeProperty": "k", "longitudeProperty": "k"},
            ),
            ("allShortestPaths.dijkstra", {"sourceNode": source}),
        ]
    ):
        config["relationshipTypes"] = ["LINK"]
        rows = len(call(f"{name}.stream", graph, **config))
        for mode in ("mutate", "write"):
            stored = {f"{mode}RelationshipType": f"R{i}"} | ({} if "Path" in name else {f"{mode}Property": "s"})
            assert field(call(f"{name}.{mode}", graph, **config, **stored), "relationshipsWritten") == rows > 0, name
    for name in ("bfs", "dfs"):
        assert len(call(f"{name}.stream", graph, sourceNode=source)["nodeIds"][0]) == NODES


def catalog(graph):
    assert graph.exists() and graph.node_labels() == ["Stop"] and "R0" in graph.relationship_types()
    assert len(gds.graph.list()) == 1 and gds.graph.get("stops").node_count() == NODES
    assert len(call("graph.nodeProperties.stream", graph, ["wcc"])) == NODES
    assert len(call("graph.relationships.stream", graph, ["LINK"])) == 4 * NODES
    call("graph.relationships.write" if V2 else "graph.relationship.write", graph, "R0")
    call("graph.relationships.drop", graph, "R0")
    call("graph.nodeProperties.drop", graph, ["wcc"])
    with direct(max(SECONDARIES.values())) as far:
        far.verify_connectivity()
        call("graph.nodeProperties.write", graph, {"degree": "copy"} if V2 else [{"degree": "copy"}])
        with far.session(default_access_mode="READ") as session:  # without a bookmark
            assert session.run("MATCH (n:Stop) RETURN sum(n.copy)").value() == [4 * NODES]


def derived_graphs(graph):
    def derive(procedure, *args, **config):
        return call(procedure, *((graph, "derived") if V2 else ("derived", graph)), *args, **config)

    with derive("graph.filter", "n.k < $k", "r:LINK AND r.w = 1.0", parameters={"k": 10}) as part:
        assert (part.node_count(), part.relationship_count()) == (10, 18)
    for method in ("rwr", "cnarw"):
        with derive(f"graph.sample.{method}", samplingRatio=0.5) as sample:
            assert sample.node_count() == NODES / 2
    for mode in ("mutate", "write"):
        result = call(f"graph.{'nodeLabels' if V2 else 'nodeLabel'}.{mode}", graph, "Early", nodeFilter="n.k < 5")
        assert field(result, "nodeLabelsWritten") == 5
    assert len(gds.run_cypher("MATCH (n:Early) RETURN n.k")) == 5
    with gds.graph.generate("derived", 100, 3) as generated:
        assert generated.relationship_count() == 300


def other_projections():
    query = "MATCH (a:Stop)-[:LINK]->(b) RETURN gds.graph.project('rows', a, b)"
    rows, _ = call("graph.project.cypher" if V2 else "graph.cypher.project", query)
    assert rows.relationship_count() == 2 * NODES
    rows.drop()
    frames = gds.graph.construct(
        "frames",
        pd.DataFrame({"nodeId": [0, 1, 2], "labels": "A", "x": [0.5, 1.5, 2.5]}),
        pd.DataFrame({"sourceNodeId": [0, 1], "targetNodeId": [1, 2], "relationshipType": "T", "w": [1.0, 2.0]}),
    )
    assert call("pageRank.stream", frames)["score"].round(6).tolist() == [0.15, 0.2775, 0.385875]
    frames.drop()


def main():
    gds.run_cypher("CALL gds.graph.drop(['stops', 'rows', 'frames'], false)")
    gds.run_cypher("MATCH (n:Stop) DETACH DELETE n")
    gds.run_cypher(
        "UNWIND range(0, $n - 1) AS k CREATE (s:Stop {k: k}) WITH collect(s) AS all UNWIND all AS a UNWIND [1, 2] AS d "
        "WITH a, all[a.k - d] AS b, d CREATE (a)-[:LINK {w: d}]->(b)",
        {"n": NODES},
    )
    graph, _ = call(
        "graph.project.native" if V2 else "graph.project",
        "stops",
        {"Stop": {"properties": "k"}},
        {"LINK": {"orientation": "UNDIRECTED", "properties": "w"}},
    )
    node_algorithms(graph)
    pair_algorithms(graph)
    catalog(graph)
    derived_graphs(graph)
    gds.graph.drop(graph)
    other_projections()
    gds.close()
    on_primaries, on_secondaries = (sum(map(jobs, ports.values())) for ports in (PRIMARIES, SECONDARIES))
    assert on_primaries == 0 < on_secondaries, (on_primaries, on_secondaries)
    print(
        f"graphdatascience {graphdatascience.__version__}: {on_secondaries:.0f} jobs on secondaries, none on primaries"
    )


if __name__ == "__main__":
    main()
