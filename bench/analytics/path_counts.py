"""Times aggregates over patterns on Graticule and on Kùzu in turns. Kùzu lets a path use a relationship twice."""

import tempfile
from functools import partial
from typing import Any

import kuzu
import numpy as np
from workload import Server, arguments, edges, size, timed

TWO_HOPS = "MATCH (a:User)-->(b)-->(c)"
QUERIES = [
    f"{TWO_HOPS} RETURN count(*)",
    f"{TWO_HOPS} WHERE a.age < 30 AND c.age > 50 RETURN count(*)",
    f"{TWO_HOPS} RETURN a.age, count(*)",
    f"{TWO_HOPS} RETURN b.age, count(*)",
    f"{TWO_HOPS} RETURN sum(c.age)",
    f"{TWO_HOPS} RETURN a.id, count(*) AS n ORDER BY n DESC LIMIT 10",
    f"{TWO_HOPS} WHERE a.age = 30 RETURN count(DISTINCT c.id)",
    f"{TWO_HOPS} RETURN a.age, sum(c.age)",
    f"{TWO_HOPS} RETURN a.age, b.age, count(*)",
    f"{TWO_HOPS} WHERE a.age < c.age RETURN count(*)",
    f"{TWO_HOPS} WHERE a.id < c.id RETURN count(*)",
    f"{TWO_HOPS} WHERE a <> c RETURN count(*)",
    f"{TWO_HOPS}-->(d) RETURN count(*)",
    "MATCH (a:User)-[:FRIEND]->(b:User)-[:FRIEND]->(c:User) RETURN count(*)",
    "MATCH (a:User)-->(b)<--(c) RETURN count(*)",
    "MATCH (a:User)-->(b) RETURN b.age, count(*)",
    "MATCH (a:User)-[*1..2]->(c) WHERE a.id < 100 RETURN count(*)",
]


def main() -> None:
    parser = arguments(__doc__)
    parser.add_argument("--only", default="", help="text that the queries to run contain")
    args = parser.parse_args()
    server = Server(args.graticule, args.password)
    server.load(args.scale)
    with tempfile.TemporaryDirectory() as folder:
        peer: Any = kuzu.Connection(kuzu.Database(f"{folder}/db", buffer_pool_size=2 << 30), num_threads=args.threads)
        ids = np.arange(size(args.scale)[0])
        peer.execute("CREATE NODE TABLE User(id INT64 PRIMARY KEY, age INT64)")
        peer.execute("CREATE REL TABLE FRIEND(FROM User TO User)")
        for table, columns in (("User", (ids, ids % 79)), ("FRIEND", edges(args.scale))):
            np.savetxt(f"{folder}/{table}.csv", np.column_stack(columns), fmt="%d", delimiter=",")
            peer.execute(f"COPY {table} FROM '{folder}/{table}.csv' (header = false)")
        print("least elapsed / CPU ms: Graticule, Kùzu; then the totals")
        for query in (query for query in QUERIES if args.only in query):
            totals = [sum(row[-1] for row in rows) for rows in (server.run(query), peer.execute(query).get_all())]
            runs: list[Any] = []
            while len(runs) < args.runs and np.nansum(runs) < 4000:
                runs.append((server.time(query), timed(partial(peer.execute, query))))
            best = np.min(runs, axis=0)
            print(f"{query:76}", *(f"{wall:7.1f} /{cpu:7.1f}" for wall, cpu in best), *totals, flush=True)


if __name__ == "__main__":
    main()
