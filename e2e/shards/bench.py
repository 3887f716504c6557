"""Measures a composite over regions that are 40, 80 and 120 ms apart, from a client in eu: bench.py [latency] [cpu]."""
import statistics
import sys
import time
from typing import Any

from cluster import REGIONS, Cluster, rows
from neo4j import Driver, Session

JOINED = 10_000
FAN_OUT = "UNWIND graph.names() AS g CALL (g) { USE graph.byName(g) MATCH (c:Customer {id: 1}) RETURN c.name AS name } RETURN name"
JOIN = """CALL () { USE shop.eu MATCH (c:Customer) RETURN c.id AS id }
    CALL (id) { USE graph.byName($far) MATCH (c:Customer {id: id}) RETURN c.name AS name }
    RETURN count(name)"""


def measure(what: str, driver: Driver, database: str, query: str, runs: int, mode: str = "WRITE", **p: Any) -> None:
    """Prints the latency of an auto-commit statement, after a fifth as many runs to warm up."""
    times = []
    with driver.session(database=database, default_access_mode=mode) as session:
        for _ in range(runs + runs // 5):
            began = time.perf_counter()
            session.run(query, p).values()
            times.append(1000 * (time.perf_counter() - began))
    times = sorted(times[runs // 5:])
    print(f"{what:46} median {statistics.median(times):6.1f} ms, 90th percentile {times[runs * 9 // 10]:6.1f} ms", flush=True)


def latency() -> None:
    with Cluster(dict.fromkeys(REGIONS, 3), wan=True) as c, c.servers[0].driver() as d:
        c.create_shop({region: region for region in REGIONS}, "3 PRIMARIES")
        for region in REGIONS:
            rows(d, "shop", f"USE shop.{region} CREATE CONSTRAINT FOR (c:Customer) REQUIRE c.id IS UNIQUE")
            rows(d, "shop", f"USE shop.{region} UNWIND range(1, $n) AS i CREATE (:Customer {{id: i, name: 'Customer ' + i}})", n=JOINED)
        assert rows(d, "shop", JOIN, far="shop.ap") == [(JOINED,)]
        measure("RETURN 1 (the client's own cost)", d, "eudb", "RETURN 1", 500)
        measure("commit to the home database", d, "eudb", "CREATE (:Order)", 500)
        measure("commit to it through the composite", d, "shop", "USE graph.byName($g) CREATE (:Order)", 500, g="shop.eu")
        for mode in ("READ", "WRITE"):
            measure(f"fan-out, farthest 80 ms, {mode} session", d, "shop", FAN_OUT, 25, mode)
        measure(f"join of {JOINED} rows within the home shard", d, "shop", JOIN, 10, "READ", far="shop.eu")
        measure(f"join of {JOINED} rows with a shard at 80 ms", d, "shop", JOIN, 10, "READ", far="shop.ap")


def cpu() -> None:
    """One client commits to 1 or to 9 shards in turn. All are in its region, so that only their number differs."""
    with Cluster({"eu": 3}) as c, c.servers[0].driver() as d:
        c.create_shop({f"s{n}": "eu" for n in range(9)}, "3 PRIMARIES")
        leader = "SHOW DATABASE $name YIELD address, writer WHERE writer RETURN address"
        addresses = [rows(d, "system", leader, name=f"s{n}db")[0][0] for n in range(9)]
        drivers = {s.address(): s.driver("bolt") for s in c.servers}
        at_leaders = [drivers[address].session(database="shop") for address in addresses]
        variants = {
            "one shard, at its leader": at_leaders[:1],
            "nine shards, each at its leader": at_leaders,
            "nine shards, through the routing table": [d.session(database="shop") for _ in addresses],
        }

        def cost(sessions: list[Session], commits: int) -> float:
            before = sum(s.cpu_seconds() for s in c.servers)
            for i in range(commits):
                shard = i % len(sessions)
                sessions[shard].run("USE graph.byName($g) CREATE (:Order)", g=f"shop.s{shard}").consume()
            return 1000 * (sum(s.cpu_seconds() for s in c.servers) - before) / commits

        cost(at_leaders, 4500)  # the first commits of a database cost more
        rounds = [[cost(sessions, 630) for sessions in variants.values()] for _ in range(13)]
        for i, name in enumerate(variants):  # compared within each round, as the machine's speed drifts
            low, middle, high = statistics.quantiles(r[i] / r[0] - 1 for r in rounds)
            median = statistics.median(r[i] for r in rounds)
            print(f"CPU per commit, {name:40} {median:.2f} ms, {middle:+.0%} (quartiles {low:+.0%}, {high:+.0%})", flush=True)
        for driver in drivers.values():
            driver.close()


for name in sys.argv[1:] or ("latency", "cpu"):
    {"latency": latency, "cpu": cpu}[name]()
