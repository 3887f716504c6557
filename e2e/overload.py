"""Three servers of 512 MiB under more heavy reads than they can run, with writers and idle connections.

    python e2e/overload.py [SECONDS=300] [IDLE_CONNECTIONS=5000]

Fails if a server exits or outgrows its memory, a leader changes, a write is lost or a statement is refused. Each server
gets a memory control group where that is allowed, and GOMEMLIMIT otherwise. loopback.py says how to move the ports.
"""

import contextlib
import os
import re
import resource
import socket
import sys
import time
import urllib.request
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from itertools import count
from pathlib import Path
from typing import Any

import neo4j
from loopback import Cluster, address, answers

LIMIT_MIB = 512
SERVERS = range(3)
CORES = len(os.sched_getaffinity(0))
HEAVY = "MATCH (p:P) WITH p.t + 'y' AS t ORDER BY reverse(t) RETURN count(DISTINCT t)"
# Bolt 5.0: the handshake, then HELLO {user_agent: "idle", scheme: "none"}.
HANDSHAKE = bytes.fromhex("6060b017 00000005") + bytes(12)
HELLO = b"\xb1\x01\xa2\x8auser_agent\x84idle\x86scheme\x84none"


@contextlib.contextmanager
def memory_groups() -> Iterator[list[Path]]:
    """Yield a control group for each server, or none."""
    with contextlib.ExitStack() as stack:
        for root, limit in (("/sys/fs/cgroup/memory", "memory.limit_in_bytes"), ("/sys/fs/cgroup", "memory.max")):
            groups = [Path(root, f"graticule-{os.getpid()}-{s}") for s in SERVERS]
            try:
                for group in groups:
                    group.mkdir()
                    stack.callback(group.rmdir)
                    with (group / limit).open("r+") as file:
                        file.write(str(LIMIT_MIB << 20))
            except OSError:
                continue
            break
        else:
            groups = []
            os.environ["GOMEMLIMIT"] = f"{LIMIT_MIB * 4 // 5}MiB"  # what a server chooses within a group
        yield groups


class Servers(Cluster):
    def __init__(self, groups: list[Path]) -> None:
        self.groups = groups

    def prefix(self, server: int) -> list[str]:
        if not self.groups:
            return []
        return ["sh", "-c", 'echo $$ > "$0" && exec "$@"', str(self.groups[server] / "cgroup.procs")]


class Load:
    def __init__(self) -> None:
        self.drivers = [
            neo4j.GraphDatabase.driver(f"bolt://{address(s, 0)}", max_connection_pool_size=1000) for s in SERVERS
        ]
        self.errors: Counter[str] = Counter()

    def run(self, server: int, text: str, database: str = "neo4j", **parameters: Any) -> list[list[Any]]:
        with self.drivers[server].session(database=database) as session:
            return session.run(text, parameters).values()

    def repeat(self, end: float, action: Callable[[], object], pause: float = 0) -> list[float]:
        """Return how long each successful action took."""
        times = []
        while (began := time.monotonic()) < end:
            try:
                action()
                times.append(time.monotonic() - began)
            except (neo4j.exceptions.Neo4jError, neo4j.exceptions.DriverError) as error:
                self.errors[str(error)[:160]] += 1
                time.sleep(0.1)
            time.sleep(pause)
        return times

    def heavy_rate(self, clients: int, seconds: float) -> float:
        began = time.monotonic()

        def client(i: int) -> int:
            return len(self.repeat(began + seconds, lambda: self.run(i % 3, HEAVY)))

        with ThreadPoolExecutor(clients) as pool:
            return sum(pool.map(client, range(clients))) / (time.monotonic() - began)


def idle_connection(server: int) -> socket.socket:
    host, port = address(server, 0).split(":")
    connection = socket.create_connection((host, int(port)))
    connection.sendall(HANDSHAKE)
    connection.recv(4)
    connection.sendall(len(HELLO).to_bytes(2, "big") + HELLO + bytes(2))
    if connection.recv(1024)[2:4] != b"\xb1\x70":
        raise SystemExit("an idle connection was refused")
    return connection


def terms() -> list[str]:
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    pages = (direct.open(f"http://{address(s, 1)}/metrics", timeout=60).read().decode() for s in SERVERS)
    return [line for page in pages for line in re.findall(r"^graticule_raft_term.*", page, re.MULTILINE)]


def peak_mib(pid: int) -> int:
    return int(Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) >> 10


def overload(servers: Servers, seconds: float, idle_count: int) -> list[str]:
    """Return what went wrong."""
    load, leader = Load(), next(s for s in SERVERS if answers(s, "writable"))
    load.run(leader, "UNWIND range(1, 200000) AS i CALL (i) { CREATE (:P {t: 'x' + i}) } IN TRANSACTIONS OF 20000 ROWS")
    load.run(leader, "CREATE DATABASE other TOPOLOGY 3 PRIMARIES WAIT", "system")
    load.run(leader, "CREATE (:Q)", "other")
    idle = [idle_connection(leader) for _ in range(idle_count)]
    peak = load.heavy_rate(max(CORES, 3), min(seconds, 15))
    terms_before, keys, acknowledged = terms(), count(), set()

    def write(server: int) -> None:
        key = next(keys)
        load.run(server, "CREATE (:W {key: $key})", key=key)
        acknowledged.add(key)

    def light() -> None:
        with load.drivers[leader].session(database="other", default_access_mode=neo4j.READ_ACCESS) as session:
            session.run("MATCH (q:Q) RETURN count(q)").consume()

    end, clients = time.monotonic() + seconds, 3 * 3 * CORES  # each server runs one statement per core
    with ThreadPoolExecutor(4) as pool:
        writers = [pool.submit(lambda s: load.repeat(end, lambda: write(s), 0.02), s) for s in SERVERS]
        reader = pool.submit(load.repeat, end, light, 0.01)
        rate = load.heavy_rate(clients, seconds)
    for writer in writers:
        writer.result()
    if exits := [s for s in SERVERS if servers.processes[s].poll() is not None]:
        return [f"servers {exits} have exited"]

    latencies, memory = sorted(reader.result()), [peak_mib(p.pid) for p in servers.processes]
    stored = Counter(key for (key,) in load.run(leader, "MATCH (w:W) RETURN w.key"))
    print(f"{clients} heavy clients: {rate:.1f}/s, {rate / peak:.2f} of the peak rate")
    print(f"light reads: p99 {1000 * latencies[len(latencies) * 99 // 100]:.0f} ms; {len(acknowledged)} writes")
    print(f"{len(idle)} idle connections to server {leader}; peak resident MiB {memory}")
    checks = {
        "there was an election": terms() != terms_before,
        "a write was lost or applied twice": any(stored[key] != 1 for key in acknowledged),
        f"a server used more than {LIMIT_MIB} MiB": not servers.groups and max(memory) > LIMIT_MIB,
    }
    for connection in idle:
        connection.close()
    return [what for what, failed in checks.items() if failed] + [f"{n} times: {e}" for e, n in load.errors.items()]


def main(seconds: int = 300, idle_count: int = 5000) -> None:
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
    os.environ["NEO4J_dbms_cluster_raft_leader__transfer_balancing__strategy"] = "NO_BALANCING"
    with memory_groups() as groups, Servers(groups) as servers:
        print("memory is limited by", "control groups" if groups else "GOMEMLIMIT")
        if faults := overload(servers, seconds, idle_count):
            raise SystemExit("\n".join(faults))
    print("ok")


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
