"""The graph and the clocks that the analytics benchmarks share."""

import argparse
import time
from collections.abc import Callable
from typing import Any

import numpy as np
from neo4j import GraphDatabase

PRIME = 2_147_483_647
# Relationship i joins users s and t. Degrees follow a power law, as in `graticule bench`. Each system computes the
# same graph for itself, which is quicker than sending it.
EDGES = f"""UNWIND range($first, $last) AS i WITH i, (i * 48271 + 11) % {PRIME} AS x
    WITH i, (x * x + i) % {PRIME} AS y WITH y, ((y * y + i) % {PRIME}) / {PRIME}.0 AS u
    WITH y % $users AS s, toInteger(u * u * $users) * 7919 % $users AS t"""


def size(scale: float) -> tuple[int, int]:
    """Users and relationships; scale 1 is the medium graph."""
    return int(100_000 * scale), int(1_768_515 * scale)


def edges(scale: float) -> tuple[Any, Any]:
    """The sources and targets of EDGES."""
    users, count = size(scale)
    i = np.arange(count, dtype=np.int64)
    x = (i * 48271 + 11) % PRIME
    y = (x * x + i) % PRIME
    u = ((y * y + i) % PRIME) / PRIME
    return y % users, (u * u * users).astype(np.int64) * 7919 % users


def arguments(description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description)
    parser.add_argument("graticule", help="URI[,PID]; with the PID of a local server its CPU time is measured too")
    parser.add_argument("--password", default="password123")
    parser.add_argument("--scale", type=float, default=1)
    parser.add_argument("--threads", type=int, default=2)
    parser.add_argument("--runs", type=int, default=3)
    return parser


def timed(work: Callable[[], Any], cpu: Callable[[], float] = time.process_time) -> tuple[float, float]:
    """Elapsed and CPU milliseconds."""
    began, used = time.perf_counter(), cpu()
    work()
    return 1000 * (time.perf_counter() - began), 1000 * (cpu() - used)


class Server:
    def __init__(self, address: str, password: str) -> None:
        uri, _, self.pid = address.partition(",")
        self.driver = GraphDatabase.driver(uri, auth=("neo4j", password), notifications_min_severity="OFF")

    def run(self, query: str, **parameters: Any) -> list[list[Any]]:
        with self.driver.session(database="neo4j") as session:
            return session.run(query, parameters).values()

    def cpu(self) -> float:
        return time.clock_gettime(~int(self.pid) << 3 | 2) if self.pid else float("nan")  # clock_getcpuclockid(3)

    def time(self, query: str, **parameters: Any) -> tuple[float, float]:
        return timed(lambda: self.run(query, **parameters), self.cpu)

    def load(self, scale: float) -> None:
        """Stores the graph, unless it is there."""
        users, count = size(scale)
        if not self.run("MATCH (u:User) RETURN 1 LIMIT 1"):
            self.run("CREATE INDEX user_id IF NOT EXISTS FOR (u:User) ON (u.id)")
            self.run("CALL db.awaitIndexes()")
            self.run(
                "UNWIND range(0, $n - 1) AS i CALL (i) { CREATE (:User {id: i, age: i % 79}) } IN TRANSACTIONS", n=users
            )
        if self.run("MATCH (u:User) RETURN count(u)") != [[users]]:
            raise SystemExit("the database holds a graph of another size")
        create = EDGES + " MATCH (a:User {id: s}), (b:User {id: t}) CREATE (a)-[:FRIEND]->(b)"
        for first in range(self.run("MATCH ()-[r:FRIEND]->() RETURN count(r)")[0][0], count, 100_000):
            self.run(create, first=first, last=min(first + 100_000, count) - 1, users=users)
