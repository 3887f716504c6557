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
]


def main() -> None:
    args = arguments(__doc__).parse_args()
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
        for query in QUERIES:
            totals = [sum(row[-1] for row in rows) for rows in (server.run(query), peer.execute(query).get_all())]
            best = np.min([(server.time(query), timed(partial(peer.execute, query))) for _ in range(args.runs)], axis=0)
            print(f"{query:76}", *(f"{wall:7.1f} /{cpu:7.1f}" for wall, cpu in best), *totals, flush=True)


if __name__ == "__main__":
    main()
