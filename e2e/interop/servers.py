"""A Neo4j and a Graticule server on the loopback, and what their databases hold."""

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import neo4j

sys.path.append(str(Path(__file__).resolve().parents[1]))
from server_process import BINARY, ROOT, start_server

JARS = os.environ.get("JARS", str(ROOT / "build/neo4j/lib"))
PORT = int(os.environ.get("PORT", "27100"))
NEO4J, GRATICULE = f"127.0.0.1:{PORT}", f"127.0.0.1:{PORT + 1}"
SMALL_STORAGE = "db.tx_log.preallocate=false\nserver.memory.pagecache.size=256m\n"

# Temporal values are compared as text: Python has no years before 1.
PROPERTIES = """COLLECT { UNWIND keys(e) AS k RETURN [k, valueType(e[k]),
    CASE WHEN e[k] IS :: LIST<ANY> THEN toStringList(e[k]) WHEN e[k] IS :: FLOAT THEN e[k]
    ELSE toString(e[k]) END] ORDER BY k }"""


@dataclass
class Database:
    driver: neo4j.Driver
    name: str = "neo4j"

    def run(self, text: str, **parameters: Any) -> list[list[Any]]:
        with self.driver.session(database=self.name) as session:
            return session.run(text, parameters).values()

    def content(self, nodes: str = "(a)") -> list[str]:
        rows = self.run(
            f"MATCH {nodes} OPTIONAL MATCH (a)-[r]->(b) RETURN labels(a), type(r), [e IN [a, r, b] | {PROPERTIES}]"
        )
        return sorted(repr((sorted(labels), rest)) for labels, *rest in rows)

    def schema(self) -> list[str]:
        rows = self.run("SHOW INDEXES YIELD * WHERE type <> 'LOOKUP' RETURN createStatement")
        return sorted(row[0] for row in rows + self.run("SHOW CONSTRAINTS YIELD createStatement"))


@dataclass
class Servers:
    folder: Path
    jvm: "subprocess.Popen[str]"
    ours: neo4j.Driver
    theirs: neo4j.Driver

    def neo4j_import(self, arguments: list[str]) -> Database | None:
        """Replace Neo4j's database by an import; None if that is refused."""
        assert self.jvm.stdin and self.jvm.stdout
        print("database", "import", "full", "--overwrite-destination", *arguments, sep="\t", file=self.jvm.stdin)
        self.jvm.stdin.flush()
        return None if int(self.jvm.stdout.readline()) else Database(self.theirs)

    def graticule(self, *arguments: str) -> "subprocess.CompletedProcess[str]":
        env = os.environ | {"TZ": "Europe/Berlin"}  # a zone with daylight saving gaps
        return subprocess.run([BINARY, *arguments], cwd=self.folder, env=env, capture_output=True, text=True)

    def seed(self, output: str) -> Database:
        """Create the database of an import or a migration."""
        statement = output.splitlines()[-1]
        Database(self.ours, "system").run(statement.replace("CREATE", "CREATE OR REPLACE", 1))
        return Database(self.ours, statement.split("`")[1])


def same(what: str, got: list[Any], want: list[Any]) -> None:
    for ours, theirs in zip(got + [None], want + [None], strict=False):
        if ours != theirs:
            raise SystemExit(f"{what}:\n got {ours}\nwant {theirs}")


@contextlib.contextmanager
def start(*jvm_options: str, neo4j_storage: str = SMALL_STORAGE) -> Iterator[Servers]:
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        log = stack.enter_context((folder / "log").open("a"))
        (folder / "neo4j.conf").write_text(
            f"server.bolt.enabled=true\nserver.bolt.listen_address={NEO4J}\nserver.bolt.advertised_address={NEO4J}\n"
            "dbms.security.auth_enabled=false\ndbms.usage_report.enabled=false\n"
            f"{neo4j_storage}internal.dbms.bolt.netty_server_shutdown_quiet_period=0\n"
        )
        (folder / "graticule.conf").write_text(
            f"server.bolt.listen_address={GRATICULE}\nserver.http.listen_address=127.0.0.1:{PORT + 2}\n"
            f"server.cluster.listen_address=127.0.0.1:{PORT + 3}\ndbms.security.auth_enabled=false\n"
            f"server.directories.data=graticule\nserver.directories.import={folder}\napoc.export.file.enabled=true\n"
        )
        java = ["java", "-Xmx1g", *jvm_options, "-cp", f"{JARS}/*", str(Path(__file__).with_name("Control.java"))]
        pipe = subprocess.PIPE
        jvm = subprocess.Popen([*java, str(folder)], cwd=folder, stdin=pipe, stdout=pipe, stderr=log, text=True)
        stack.callback(stack.enter_context(jvm).kill)
        server = start_server(folder / "log", "--config", "graticule.conf", cwd=folder)
        stack.callback(server.stop, signal.SIGKILL)
        server.wait_until(lambda: "msg=ready" in server.log.read_text())
        ours, theirs = (
            stack.enter_context(neo4j.GraphDatabase.driver(f"bolt://{address}", liveness_check_timeout=0))
            for address in (GRATICULE, NEO4J)
        )
        yield Servers(folder, jvm, ours, theirs)
