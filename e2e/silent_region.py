"""Measures how long writers elsewhere wait when the leader's region of a running demo falls silent.

    graticule demo &
    python e2e/silent_region.py [ROUNDS]

Each writer has a driver of its own with default settings. Its wait is the longest time between two of its commits.
"""

import itertools
import statistics
import sys
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

import demo
from neo4j import GraphDatabase
from neo4j.exceptions import DriverError, Neo4jError

SILENCE = 10  # seconds


def write(uri, stop):
    """Returns the time of each acknowledged commit by the id of its node."""
    commits = {}
    with GraphDatabase.driver(uri, auth=demo.AUTH) as driver:
        while not stop.wait(0.02):
            key = uuid.uuid4().hex
            try:
                driver.execute_query("CREATE (:Silent {id: $id})", id=key, database_="neo4j")
            except (DriverError, Neo4jError):  # the outcome is unknown
                continue
            commits[key] = time.monotonic()
    return commits


def control(verb, region):
    for number in (1, 2):
        demo.control(verb, f"{region}-{number}")


def one_round():
    """Returns the writers' waits by the kind of their URI."""
    silent, stop, writers = demo.leader(), threading.Event(), []
    with ThreadPoolExecutor(12) as pool:
        for region, port in demo.PRIMARIES.items():
            for kind, query in [("neo4j://", ""), ("?region=", f"?region={region}")] * 3 * (region != silent):
                writers.append((kind, pool.submit(write, f"neo4j://localhost:{port}{query}", stop)))
        try:
            time.sleep(4)
            control("pause", silent)
            time.sleep(SILENCE)
        finally:
            ended = time.monotonic()
            stop.set()
            control("resume", silent)
    time.sleep(8)  # the region rejoins
    with GraphDatabase.driver(f"neo4j://localhost:{demo.FIRST}", auth=demo.AUTH) as driver:
        rows = driver.execute_query("MATCH (s:Silent) RETURN s.id, count(*)", database_="neo4j").records
    stored, waits = {row[0]: row[1] for row in rows}, {}
    for kind, writer in writers:
        commits = writer.result()
        assert all(stored.get(key) == 1 for key in commits), "a write was lost or doubled"
        waits.setdefault(kind, []).append(max(b - a for a, b in itertools.pairwise([*commits.values(), ended])))
    return waits


def main():
    for _ in range(int(sys.argv[1]) if len(sys.argv) > 1 else 3):
        for kind, waits in one_round().items():
            print(f"{kind} first {min(waits):.1f} s, median {statistics.median(waits):.1f} s, last {max(waits):.1f} s")


if __name__ == "__main__":
    main()
