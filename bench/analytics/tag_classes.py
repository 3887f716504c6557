"""Times LDBC's interactive query 12, and its opening alone, on Graticule and on Neo4j in turns."""

import numpy as np
from workload import PRIME, Server, arguments

TREE = """UNWIND range(0, 70) AS i CREATE (c:Class {name: 'c' + i}) WITH collect(c) AS all
    CALL (all) { UNWIND range(1, 70) AS i WITH all[i] AS c, all[i / 4] AS parent CREATE (c)-[:SUBCLASS]->(parent) }
    UNWIND range(1, $tags) AS i WITH i, all[i % 71] AS c CREATE (:Tag {id: i, name: 't' + i})-[:TYPE]->(c)"""
# For each i, u and v are pseudo-random numbers from 0 to 1. Their squares favour low ids.
RANDOM = f"""UNWIND range(1, $n) AS i WITH i, (i * 48271 + 11) % {PRIME} AS x WITH i, (x * x + i) % {PRIME} AS y
    WITH i, y / {PRIME}.0 AS u, ((y * y + i) % {PRIME}) / {PRIME}.0 AS v """
PEOPLE = "UNWIND range(0, $n - 1) AS i CREATE (:Person {id: i, name: 'p' + i})"
FRIENDS = """MATCH (a:Person {id: toInteger(u * $people)}), (b:Person {id: toInteger(v * v * $people)})
    CREATE (a)-[:KNOWS]->(b)"""
POSTS = """MATCH (a:Tag {id: 1 + toInteger(u * u * $tags)}), (b:Tag {id: 1 + toInteger(v * $tags)})
    CREATE (a)<-[:HAS_TAG]-(:Post {id: i})-[:HAS_TAG]->(b)"""
COMMENTS = """MATCH (a:Person {id: toInteger(u * $people)}), (p:Post {id: 1 + toInteger(v * $posts)})
    CREATE (a)<-[:HAS_CREATOR]-(:Comment {id: i})-[:REPLY_OF]->(p)"""

TAGS = "MATCH (t:Tag)-[:TYPE|SUBCLASS*0..]->(c:Class) WHERE t.name = $n OR c.name = $n "
QUERIES = {
    "opening": TAGS + "RETURN size(collect(t.id))",
    "whole": TAGS
    + """WITH collect(t.id) AS tags
    MATCH (:Person {id: $person})-[:KNOWS]-(friend:Person)<-[:HAS_CREATOR]-(comment:Comment)-[:REPLY_OF]->(:Post)
        -[:HAS_TAG]->(tag:Tag)
    WHERE tag.id IN tags
    RETURN friend.id AS id, friend.name, collect(DISTINCT tag.name) AS names, count(DISTINCT comment) AS replies
    ORDER BY replies DESC, id LIMIT 20""",
}


def load(server: Server, scale: float) -> None:
    tags, people, posts = int(16_000 * scale), int(500 * scale), int(15_000 * scale)
    for label in ("Person", "Post", "Tag"):
        server.run(f"CREATE CONSTRAINT IF NOT EXISTS FOR (n:{label}) REQUIRE n.id IS UNIQUE")
    server.run(TREE, tags=tags)
    server.run(PEOPLE, n=people)
    for statement, count in ((FRIENDS, 20 * people), (POSTS, posts), (COMMENTS, 100 * people)):
        server.run(RANDOM + statement, n=count, tags=tags, people=people, posts=posts)


def answer(server: Server, query: str, name: str) -> list[list[object]]:
    """The rows, with collected lists in order."""
    return [[sorted(v) if isinstance(v, list) else v for v in row] for row in server.run(query, n=name, person=100)]


def main() -> None:
    parser = arguments(__doc__)
    parser.add_argument("neo4j", help="URI[,PID] of Neo4j")
    args = parser.parse_args()
    servers = [Server(address, args.password) for address in (args.graticule, args.neo4j)]
    for server in servers:
        if not server.run("MATCH (t:Tag) RETURN 1 LIMIT 1"):
            load(server, args.scale)
    print("query, name, median elapsed ms (Graticule, Neo4j), median CPU ms (Graticule, Neo4j)")
    for title, query in QUERIES.items():
        for name in ("c0", "c9", "t5"):
            if answer(servers[0], query, name) != answer(servers[1], query, name):
                raise SystemExit(f"the answers for {name} differ")
            times = [[server.time(query, n=name, person=100) for server in servers] for _ in range(args.runs)]
            print(title, name, *np.median(times, axis=0).T.flatten().round(1))


if __name__ == "__main__":
    main()
