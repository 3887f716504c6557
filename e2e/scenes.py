"""The faults that docs/recovery.md starts from. manual.py calls one for each <!-- test: scene NAME -->."""
import os
import pathlib
import shlex
import shutil
import signal
import socket
import subprocess
import time

from server_process import Process, start_server

PASSWORD = "password123"
TIMEOUT = 120  # seconds for one statement to succeed


def free_address(kind: int = socket.SOCK_STREAM) -> str:
    with socket.socket(type=kind) as s:
        s.bind(("127.0.0.1", 0))
        return f"127.0.0.1:{s.getsockname()[1]}"


class Server:
    def __init__(self, folder: pathlib.Path, name: str) -> None:
        self.binary, self.name, self.data = str(folder / "bin" / "graticule"), name, folder / name
        self.bolt, self.http, self.peer = free_address(), free_address(), free_address(socket.SOCK_DGRAM)
        self.settings = {
            "server.name": name, "server.bolt.listen_address": self.bolt, "server.http.listen_address": self.http,
            "server.cluster.listen_address": self.peer, "server.cluster.secret": "the secret of the manual's cluster",
        }
        self.process: Process | None = None

    def start(self, *settings: str) -> None:
        changes = dict(s.split("=", 1) for s in settings)
        self.process = start_server(
            f"{self.data}.log", "--data", self.data, settings=self.settings | changes,
            binary=self.binary, env={"NEO4J_AUTH": f"neo4j/{PASSWORD}"},
        )

    def stop(self) -> None:
        if self.process:
            self.process.stop()
            self.process = None

    def run(self, statement: str, database: str = "system", want: str = "") -> str:
        """Repeats a statement until it succeeds and prints want."""
        command = [self.binary, "shell", "-a", f"bolt://{self.bolt}", "-u", "neo4j", "-p", PASSWORD, "-d", database,
                   "--format", "plain", statement]
        deadline = time.monotonic() + TIMEOUT
        while True:
            done = subprocess.run(command, env={}, capture_output=True, text=True, check=False)
            if done.returncode == 0 and want in done.stdout:
                return done.stdout
            if time.monotonic() > deadline:
                raise TimeoutError(f"{self.name}: {statement}: {done.stdout}{done.stderr}")
            time.sleep(0.2)

    def order(self, count: int, label: str = "Order") -> None:
        self.run(f"UNWIND range(1, {count}) AS id MERGE (:{label} {{id: id}})", "orders")

    def has(self, count: int) -> None:
        self.run("MATCH (o:Order) RETURN 'has ' + count(o) + '.'", "orders", f"has {count}.")

    def save(self) -> None:
        self.stop()
        shutil.copytree(self.data, f"{self.data}.older")
        self.start()

    def roll_back(self) -> None:
        self.stop()
        shutil.rmtree(self.data)
        os.rename(f"{self.data}.older", self.data)


class Scenes:
    """Each scene begins with a new cluster, in which the database `orders` has 5 orders."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.folder = folder
        self.servers: list[Server] = []

    def close(self) -> None:
        for s in self.servers:
            if s.process:
                s.process.stop(signal.SIGKILL)
            shutil.rmtree(s.data, ignore_errors=True)

    def cluster(self, modes: list[str], topology: str, options: str = "{}") -> list[Server]:
        """modes has, for db1 and the following servers, the role in `orders` or an empty string."""
        self.close()
        self.servers = [Server(self.folder, f"db{i + 1}") for i in range(len(modes))]
        for s in self.servers:
            if len(modes) > 1:
                s.settings["dbms.cluster.endpoints"] = ",".join(other.peer for other in self.servers)
            s.start()
        first = self.servers[0]
        first.run("SHOW SERVERS YIELD name RETURN 'all ' + count(*)", want=f"all {len(modes)}")
        first.run("RETURN 1", "neo4j")
        first.run("DROP DATABASE neo4j IF EXISTS")
        for s, mode in zip(self.servers, modes, strict=True):
            constraint = f"modeConstraint: '{mode}'" if mode else "deniedDatabases: ['orders']"
            first.run(f"ALTER SERVER '{s.name}' SET OPTIONS {{{constraint}}}")
        first.run(f"CREATE DATABASE orders IF NOT EXISTS TOPOLOGY {topology} OPTIONS {options} WAIT")
        for s in self.servers:
            first.run(f"ALTER SERVER '{s.name}' SET OPTIONS {{modeConstraint: 'NONE'}}")
        first.order(5)
        self.export(NEO4J_URI=f"bolt://{first.bolt}", NEO4J_USERNAME="neo4j", NEO4J_PASSWORD=PASSWORD,
                    NEO4J_DATABASE="system", SERVER=first.http, PATH=f"{self.folder}/bin:{os.environ['PATH']}")
        return self.servers

    def export(self, **variables: str) -> None:
        with open(self.folder / "variables", "a", encoding="utf-8") as file:
            file.writelines(f"export {name}={shlex.quote(value)}\n" for name, value in variables.items())

    def majority_lost(self) -> None:
        self.cluster(["PRIMARY", "PRIMARY", ""], "2 PRIMARIES")[1].stop()

    def forget_commits(self) -> list[Server]:
        """Stops db1, the only primary, on a folder that lacks 25 of the 30 orders that db2 has."""
        primary, secondary, _ = self.cluster(["PRIMARY", "SECONDARY", ""], "1 PRIMARY 1 SECONDARY")
        primary.save()
        primary.order(30)
        secondary.has(30)
        primary.roll_back()
        return self.servers

    def primary_behind(self) -> None:
        self.forget_commits()[0].start()

    def diverged(self) -> None:
        primary, secondary, _ = self.forget_commits()
        secondary.stop()
        primary.start()
        primary.run("CALL dbms.unquarantineDatabase('db1', 'orders', 'acceptDataLoss')" if self.held(primary) else "SHOW DATABASES")
        primary.order(7)
        secondary.start()

    @staticmethod
    def held(primary: Server) -> bool:
        """Whether the third server has noticed the restore, which depends on timing."""
        status = "SHOW DATABASE orders YIELD address, currentStatus WHERE currentStatus IN ['online', 'quarantined']"
        return "quarantined" in primary.run(status, want=primary.bolt)

    def store_unreadable(self) -> None:
        secondary = self.cluster(["PRIMARY", "SECONDARY", ""], "1 PRIMARY 1 SECONDARY")[1]
        secondary.stop()
        for store in secondary.data.glob("databases/*/store"):
            shutil.rmtree(store)
            store.touch()
        secondary.start()

    def disk_full(self) -> None:
        [server] = self.cluster(["PRIMARY"], "1 PRIMARY")
        server.run("CREATE DATABASE scratch IF NOT EXISTS WAIT")
        server.run("CREATE (:Event {day: date('2023-05-01')})", "orders")
        server.stop()
        server.start("server.disk.free.min=1000000g")
        server.has(5)

    def disk_has_room(self) -> None:
        self.servers[0].stop()
        self.servers[0].start()

    def clock_was_ahead(self) -> None:
        archive = f"file://{self.folder}/archive"
        [server] = self.cluster(["PRIMARY"], "1 PRIMARY", f"{{archiveURI: '{archive}'}}")
        for orders, offset in (6, "8760h"), (30, "0s"):
            server.stop()
            server.start(f"server.cluster.emulated_clock_offset={offset}")
            server.order(orders)
        server.run("MATCH (o:Order) DELETE o", "orders")
        txn = server.run("CALL dbms.archive.flush('orders')").split()[-1]
        self.export(ARCHIVE=archive, TXN=txn)

    def copied(self) -> None:
        [server] = self.cluster(["PRIMARY"], "1 PRIMARY")
        server.stop()
        shutil.copytree(server.data, self.folder / "copy")
        (self.folder / "copy.conf").write_text("".join(f"{k}={v}\n" for k, v in server.settings.items()), encoding="utf-8")
