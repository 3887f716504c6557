"""Measures commit latency with and without a job on a secondary, in alternating rounds.

Give it the leader of a cluster whose secondary has a core of its own (taskset).
"""

import time
from concurrent.futures import ThreadPoolExecutor

import numpy as np
from workload import Server, arguments

JOBS = [
    "CALL gds.betweenness.stats('g', {samplingSize: 20})",
    "CALL gds.degree.write('g', {writeProperty: 'degree' + $run})",
]


def compare(server: Server, query: str, runs: int) -> None:
    idle, busy = [], []
    with ThreadPoolExecutor(1) as pool:
        for run in range(runs):
            began = time.monotonic()
            job = pool.submit(server.run, query, run=run)
            while not job.done():
                busy.append(server.time("CREATE (:Ping)")[0])
            job.result()
            until = 2 * time.monotonic() - began
            while time.monotonic() < until:
                idle.append(server.time("CREATE (:Ping)")[0])
    print(query)
    for name, times in (("without a job", idle), ("with a job", busy)):
        print(f"{name:14} {len(times)} commits, p50 {np.median(times):.2f} ms, p99 {np.percentile(times, 99):.2f} ms")


def main() -> None:
    args = arguments(__doc__).parse_args()
    server = Server(args.graticule, args.password)
    server.load(args.scale)
    server.run("CALL gds.graph.drop('g', false)")
    server.run("CALL gds.graph.project('g', 'User', 'FRIEND')")
    for query in JOBS:
        compare(server, query, args.runs)


if __name__ == "__main__":
    main()
