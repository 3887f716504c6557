"""Times the opening of LDBC's interactive query 12 on Graticule and on Neo4j in turns."""

import numpy as np
from workload import Server, arguments

TREE = """UNWIND range(0, 70) AS i CREATE (c:Class {name: 'c' + i}) WITH collect(c) AS all
    CALL (all) { UNWIND range(1, 70) AS i WITH all[i] AS c, all[i / 4] AS parent CREATE (c)-[:SUBCLASS]->(parent) }
    UNWIND range(1, $tags) AS i WITH i, all[i % 71] AS c CREATE (:Tag {id: i, name: 't' + i})-[:TYPE]->(c)"""
QUERY = "MATCH (t:Tag)-[:TYPE|SUBCLASS*0..]->(c:Class) WHERE t.name = $n OR c.name = $n RETURN size(collect(t.id))"


def main() -> None:
    parser = arguments(__doc__)
    parser.add_argument("neo4j", help="URI of Neo4j")
    args = parser.parse_args()
    servers = [Server(address, args.password) for address in (args.graticule, args.neo4j)]
    for server in servers:
        if not server.run("MATCH (t:Tag) RETURN 1 LIMIT 1"):
            server.run(TREE, tags=int(16_000 * args.scale))
    print("name, matches and median elapsed ms: Graticule, Neo4j")
    for name in ("c0", "c9", "t5"):
        times = [[server.time(QUERY, n=name)[0] for server in servers] for _ in range(args.runs)]
        print(name, *(server.run(QUERY, n=name)[0][0] for server in servers), *np.median(times, axis=0).round(1))


if __name__ == "__main__":
    main()
