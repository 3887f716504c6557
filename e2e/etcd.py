"""Durable commits at three servers beside puts at three members of etcd.

    python e2e/etcd.py [ROUNDS=5] [CLIENTS=1,64,256] [SECONDS=3]

Starts three servers (loopback.py) and measures them in turns with etcd's members:
`graticule bench writes` through Bolt, then bench/etcd with all members in one process,
which share memory and a scheduler, then with each in a process of its own. Prints
commits and puts a second, medians of the rounds, and the ratio of each round as median,
least and most.
Needs Go for bench/etcd.
"""
import json
import os
import statistics
import subprocess
import sys

import loopback

ROUNDS = int(sys.argv[1]) if len(sys.argv) > 1 else 5
CLIENTS = sys.argv[2].split(",") if len(sys.argv) > 2 else ["1", "64", "256"]
SECONDS = sys.argv[3] if len(sys.argv) > 3 else "3"
PUTS = os.path.abspath("build/etcd")


def commits(clients):
    """Commits a second through Bolt."""
    out = subprocess.run([loopback.BINARY, "bench", "writes", "-a", f"neo4j://{loopback.address(0, 0)}", "-p", "", "-c", clients, "--warm", "0s", "--rounds", "1", "--duration", f"{SECONDS}s", "--json"], check=True, capture_output=True, text=True).stdout
    return json.loads(out.splitlines()[0])["per_second"]


def puts(clients, *more):
    """Puts a second at etcd."""
    out = subprocess.run([PUTS, "-clients", clients, "-duration", f"{SECONDS}s", *more], check=True, capture_output=True, text=True).stdout
    return float(out.split("clients")[1].split("/s")[0])


def compare(clients):
    """Measures in turns and prints the outcome."""
    rounds = []
    for _ in range(ROUNDS):
        rounds.append((commits(clients), puts(clients), puts(clients, "-processes")))
    ours, together, apart = (statistics.median(r[i] for r in rounds) for i in range(3))
    print(f"{clients:>4} clients: {ours:6.0f} commits a second")
    for name, value, i in (("one process", together, 1), ("processes", apart, 2)):
        ratios = sorted(r[0] / r[i] for r in rounds)
        print(f"     etcd as {name:11} {value:6.0f} puts a second; ratio {statistics.median(ratios):.2f} ({ratios[0]:.2f}, {ratios[-1]:.2f})", flush=True)


def main():
    subprocess.run(["go", "build", "-o", PUTS, "."], cwd="bench/etcd", check=True)
    with loopback.Cluster():
        commits("8")  # warms up
        for clients in CLIENTS:
            compare(clients)


main()
