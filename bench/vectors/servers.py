"""The servers of the vector benchmarks, on the loopback, with their CPU clocks."""

import base64
import contextlib
import os
import socket
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

import neo4j
from neo4j.exceptions import DriverError, Neo4jError
from neo4j.vector import Vector

from datasets import FILTERS, Vectors, recall

ROOT = Path(__file__).resolve().parents[2]
BINARY = os.environ.get("GRATICULE", str(ROOT / "bin/graticule"))
JARS = os.environ.get("JARS", str(ROOT / "build/neo4j/lib"))
PASSWORD = "of-the-benchmark"


@dataclass
class Server:
    pid: int
    folder: Path
    bolt: str
    session: neo4j.Session
    takes_vectors: bool  # as values of their own type, which the driver sends much faster than lists
    http: str = ""

    def run(self, text: str, **parameters: Any) -> list[list[Any]]:
        return self.session.run(text, parameters).values()

    def cpu(self) -> float:
        return time.clock_gettime(~self.pid << 3 | 2)  # clock_getcpuclockid(3)

    def settle(self) -> None:
        """Waits until the background work has ended."""
        while True:
            before = self.cpu()
            time.sleep(2)
            if self.cpu() - before < 0.04:
                return

    def timed(self, work: Callable[[], Any]) -> float:
        """CPU seconds of some work, and of the background work that it causes."""
        before = self.cpu()
        work()
        self.settle()
        return self.cpu() - before

    def store(self, ids: list[int], vectors: Vectors, existing: bool = False) -> None:
        """Stores lists of floats in the property e of (:Doc {i: id}). Its `every` is the largest filter that it passes."""
        every = f"[n IN {list(FILTERS)} WHERE $ids[j] % n = 0][-1]"
        node = "MATCH (d:Doc {i: $ids[j]})" if existing else f"CREATE (d:Doc {{i: $ids[j], every: {every}}})"
        text = f"UNWIND range(0, size($ids) - 1) AS j {node} "
        for start in range(0, len(ids), 500):
            some, rows = ids[start : start + 500], vectors[start : start + 500]
            if self.takes_vectors:
                self.run(f"CYPHER 25 {text} SET d.e = toFloatList($v[j])", ids=some, v=[Vector(v) for v in rows])
            else:
                self.run(
                    f"{text} WITH * CALL db.create.setNodeVectorProperty(d, 'e', $v[j])", ids=some, v=rows.tolist()
                )

    def create_index(self, dimensions: int) -> None:
        options = f"{{indexConfig: {{`vector.dimensions`: {dimensions}}}}}"
        self.run(f"CREATE VECTOR INDEX v IF NOT EXISTS FOR (d:Doc) ON d.e OPTIONS {options}")

    def nearest(self, query: list[float], candidates: int = 10) -> list[int]:
        text = "CALL db.index.vector.queryNodes('v', $k, $q) YIELD node RETURN node.i LIMIT 10"
        return [row[0] for row in self.run(text, k=candidates, q=query)]

    def nearest_where(self, query: list[float], one_in: int, condition: str = "d.i % $n = 0") -> list[int]:
        search = f"SEARCH d IN (VECTOR INDEX v FOR $q WHERE {condition} LIMIT 10)"
        return [row[0] for row in self.run(f"CYPHER 25 MATCH (d:Doc) {search} RETURN d.i", q=query, n=one_in)]

    @contextlib.contextmanager
    def under_rule(self, one_in: int) -> Iterator["Server"]:
        """The server as a user from whom a property rule hides the nodes that nearest_where would pass over."""
        name = f"one_in_{one_in}"
        for command in (
            f"CREATE USER {name} IF NOT EXISTS SET PASSWORD '{PASSWORD}' CHANGE NOT REQUIRED",
            f"CREATE ROLE {name} IF NOT EXISTS",
            f"GRANT MATCH {{*}} ON GRAPH neo4j FOR (d:Doc) WHERE d.every >= {one_in} TO {name}",
            f"GRANT ROLE {name} TO {name}",
        ):
            self.run(command)
        with connect(self.bolt, name) as driver, driver.session(database="neo4j") as session:
            yield replace(self, session=session)

    def filtered(self, queries: Vectors, exact: Vectors) -> Iterator[tuple[str, float, float]]:
        """The name, recall and CPU milliseconds of searches under each filter.

        A filter is put as a condition, as one that a range index can answer, and as a property rule.
        """
        self.run("CREATE INDEX IF NOT EXISTS FOR (d:Doc) ON d.every")
        self.run("CALL db.awaitIndexes(36000)")
        self.settle()

        def measure(search: Callable[[list[float]], list[int]], one_in: int) -> tuple[float, float]:
            before, found = self.cpu(), [search(q) for q in queries.tolist()]
            return recall(exact, found, one_in), 1000 * (self.cpu() - before) / len(found)

        yield "no filter", *measure(self.nearest, 1)
        for one_in in FILTERS[1:]:
            yield f"WHERE {100 / one_in:g} %", *measure(partial(self.nearest_where, one_in=one_in), one_in)
            indexed = partial(self.nearest_where, one_in=one_in, condition="d.every >= $n")
            yield f"indexed {100 / one_in:g} %", *measure(indexed, one_in)
            with self.under_rule(one_in) as restricted:
                yield f"rule {100 / one_in:g} %", *measure(restricted.nearest, one_in)

    def disk_bytes(self, pattern: str) -> int:
        """The space of the files that match, without holes, and with hard links counted once."""
        files = {}
        for path in self.folder.glob(pattern):
            with contextlib.suppress(FileNotFoundError):
                files[path.stat().st_ino] = 512 * path.stat().st_blocks
        return sum(files.values())

    def metric(self, name: str) -> float:
        credentials = base64.b64encode(f"neo4j:{PASSWORD}".encode()).decode()
        request = urllib.request.Request(f"http://{self.http}/metrics", None, {"Authorization": f"Basic {credentials}"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
            return next(float(line.split()[1]) for line in answer if line.startswith(name.encode() + b" "))

    def peak_mib(self) -> int:
        return int(Path(f"/proc/{self.pid}/status").read_text().split("VmHWM:")[1].split()[0]) >> 10


def free_address() -> str:
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{s.getsockname()[1]}"


def connect(bolt: str, user: str = "neo4j") -> neo4j.Driver:
    return neo4j.GraphDatabase.driver(f"bolt://{bolt}", auth=(user, PASSWORD), notifications_min_severity="OFF")


@contextlib.contextmanager
def running(command: list[str], folder: Path, bolt: str, takes_vectors: bool) -> Iterator[Server]:
    env = {**os.environ, "NEO4J_AUTH": f"neo4j/{PASSWORD}"}
    with (
        (folder / "log").open("w") as log,
        subprocess.Popen(command, cwd=folder, env=env, stdin=subprocess.PIPE, stdout=log, stderr=log) as process,
        connect(bolt) as driver,
    ):
        try:
            assert process.stdin
            process.stdin.write(b"--version\n")  # Control.java starts Neo4j after a command
            process.stdin.flush()
            while True:
                with contextlib.suppress(DriverError, Neo4jError):
                    with driver.session(database="neo4j") as session:
                        session.run("CREATE INDEX IF NOT EXISTS FOR (d:Doc) ON d.i").consume()
                    break
                if process.poll() is not None:
                    raise SystemExit((folder / "log").read_text())
                time.sleep(0.5)
            with driver.session(database="neo4j") as session:
                yield Server(process.pid, folder, bolt, session, takes_vectors)
        finally:
            process.kill()


@contextlib.contextmanager
def graticule(cgroup: Path | None = None, keep: str | None = None) -> Iterator[Server]:
    """A server in a temporary folder, or in the folder `keep`."""
    with contextlib.nullcontext(keep) if keep else tempfile.TemporaryDirectory() as folder:
        bolt = free_address()
        addresses = {"bolt": bolt, "http": free_address(), "cluster": free_address()}
        command = [BINARY, "server", "--data", "data"]
        command += [f"--set=server.{name}.listen_address={address}" for name, address in addresses.items()]
        if cgroup:
            command = ["/bin/sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', str(cgroup), *command]
        with running(command, Path(folder), bolt, takes_vectors=True) as server:
            server.http = addresses["http"]
            yield server


@contextlib.contextmanager
def community() -> Iterator[Server]:
    with tempfile.TemporaryDirectory() as folder:
        bolt = free_address()
        (Path(folder) / "neo4j.conf").write_text(
            f"server.bolt.enabled=true\nserver.bolt.listen_address={bolt}\nserver.bolt.advertised_address={bolt}\n"
            "dbms.security.auth_enabled=false\ndbms.usage_report.enabled=false\nserver.memory.pagecache.size=1g\n"
        )
        java = ["java", "-Xmx2g", "--add-modules=jdk.incubator.vector", "-cp", f"{JARS}/*"]
        command = [*java, str(ROOT / "e2e/interop/Control.java"), folder]
        with running(command, Path(folder), bolt, takes_vectors=False) as server:
            yield server


@contextlib.contextmanager
def memory_cgroup(mib: int) -> Iterator[Path]:
    """A cgroup below this process's, or below SCALE_CGROUP, that limits memory and file cache and allows no swap."""
    own = dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())
    parent = f"/sys/fs/cgroup/memory{own['memory']}" if "memory" in own else f"/sys/fs/cgroup{own['']}"
    group = Path(tempfile.mkdtemp(prefix="graticule-vectors-", dir=os.environ.get("SCALE_CGROUP", parent)))
    try:
        if (group / "memory.max").exists():
            limit, swap, swap_limit = group / "memory.max", group / "memory.swap.max", 0
        else:
            limit, swap, swap_limit = group / "memory.limit_in_bytes", group / "memory.memsw.limit_in_bytes", mib << 20
        limit.write_text(str(mib << 20))
        if swap.exists():
            swap.write_text(str(swap_limit))
        yield group
    finally:
        group.rmdir()
