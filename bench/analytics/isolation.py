"""Measures commit latency with and without a job on a secondary, in alternating rounds.

Give it the leader of a cluster whose secondary has a core of its own (taskset).
"""

import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

import numpy as np
from workload import Server, arguments

COMPUTE = "CALL gds.betweenness.stats('g', {samplingSize: 40})"
WRITE = "CALL gds.degree.write('g', {writeProperty: 'degree' + $run})"


def compare(server: Server, jobs: dict[str, Callable[[int], object]], runs: int) -> None:
    latencies: dict[str, tuple[list[float], list[float]]] = {name: ([], []) for name in jobs}
    with ThreadPoolExecutor(1) as pool:
        for run in range(runs):
            for name, (idle, busy) in latencies.items():
                began = time.monotonic()
                job = pool.submit(jobs[name], run)
                while not job.done():
                    busy.append(server.time("CREATE (:Ping)")[0])
                job.result()
                until = 2 * time.monotonic() - began
                while time.monotonic() < until:
                    idle.append(server.time("CREATE (:Ping)")[0])
    for name, (idle, busy) in latencies.items():
        print(f"{name}: {sum(busy) / runs / 1000:.1f} s each")
        for phase, times in (("without", idle), ("with", busy)):
            print(f"{phase:8} {len(times)} commits, p50 {np.median(times):.2f}, p99 {np.percentile(times, 99):.2f} ms")


def main() -> None:
    parser = arguments(__doc__)
    parser.add_argument("--core", help="the secondary's, if on this machine: a shell loop runs there as a control")
    args = parser.parse_args()
    server = Server(args.graticule, args.password)
    server.load(args.scale)
    server.run("CALL gds.graph.drop('g', false)")
    server.run("CALL gds.graph.project('g', 'User', 'FRIEND')")
    jobs: dict[str, Callable[[int], object]] = {COMPUTE: lambda _: server.run(COMPUTE)}
    if args.core:
        loop = ["taskset", "-c", args.core, "timeout", "1.5", "sh", "-c", "while :; do :; done"]
        jobs["shell loop"] = lambda _: subprocess.run(loop, check=False)
    compare(server, jobs, 8 * args.runs)
    compare(server, {WRITE: lambda run: server.run(WRITE, run=run)}, args.runs)
    print(f"without other commits it takes {server.time(WRITE, run=args.runs)[0] / 1000:.1f} s")


if __name__ == "__main__":
    main()
