"""The servers of the vector benchmarks, on the loopback, with their CPU clocks."""

import contextlib
import os
import socket
import subprocess
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import neo4j
from neo4j.exceptions import DriverError, Neo4jError
from neo4j.vector import Vector

from datasets import Vectors

ROOT = Path(__file__).resolve().parents[2]
BINARY = os.environ.get("GRATICULE", str(ROOT / "bin/graticule"))
JARS = os.environ.get("JARS", str(ROOT / "build/neo4j/lib"))


@dataclass
class Server:
    pid: int
    folder: Path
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

    def store(self, ids: list[int], vectors: Vectors, replace: bool = False) -> None:
        """Stores lists of floats in the property e of (:Doc {i: id})."""
        node = "MATCH (d:Doc {i: $ids[j]})" if replace else "CREATE (d:Doc {i: $ids[j]})"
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
        self.run(
            f"CREATE VECTOR INDEX v FOR (d:Doc) ON d.e OPTIONS {{indexConfig: {{`vector.dimensions`: {dimensions}}}}}"
        )

    def nearest(self, query: list[float], candidates: int = 10) -> list[int]:
        text = "CALL db.index.vector.queryNodes('v', $k, $q) YIELD node RETURN node.i LIMIT 10"
        return [row[0] for row in self.run(text, k=candidates, q=query)]

    def nearest_where(self, query: list[float], one_in: int) -> list[int]:
        search = "SEARCH d IN (VECTOR INDEX v FOR $q WHERE d.i % $n = 0 LIMIT 10)"
        return [row[0] for row in self.run(f"CYPHER 25 MATCH (d:Doc) {search} RETURN d.i", q=query, n=one_in)]

    def disk_bytes(self, pattern: str) -> int:
        """The space of the files that match, without holes, and with hard links counted once."""
        files = {}
        for path in self.folder.glob(pattern):
            with contextlib.suppress(FileNotFoundError):
                files[path.stat().st_ino] = 512 * path.stat().st_blocks
        return sum(files.values())

    def metric(self, name: str) -> float:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{self.http}/metrics") as answer:
            return next(float(line.split()[1]) for line in answer if line.startswith(name.encode() + b" "))

    def peak_mib(self) -> int:
        return int(Path(f"/proc/{self.pid}/status").read_text().split("VmHWM:")[1].split()[0]) >> 10


def free_address() -> str:
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{s.getsockname()[1]}"


@contextlib.contextmanager
def running(command: list[str], folder: Path, bolt: str, takes_vectors: bool) -> Iterator[Server]:
    with (
        (folder / "log").open("w") as log,
        subprocess.Popen(command, cwd=folder, stdin=subprocess.PIPE, stdout=log, stderr=log) as process,
        neo4j.GraphDatabase.driver(f"bolt://{bolt}", notifications_min_severity="OFF") as driver,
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
                yield Server(process.pid, folder, session, takes_vectors)
        finally:
            process.kill()


@contextlib.contextmanager
def graticule(cgroup: Path | None = None) -> Iterator[Server]:
    with tempfile.TemporaryDirectory() as folder:
        bolt = free_address()
        addresses = {"bolt": bolt, "http": free_address(), "cluster": free_address()}
        command = [BINARY, "server", "--data", "data", "--set=dbms.security.auth_enabled=false"]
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
