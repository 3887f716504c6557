"""A cluster of server processes in several regions on the loopback address, without logins. Linux only.

GRATICULE names the program (./bin/graticule), and CLUSTER_PORT the first of three ports per server (23000).
"""
import logging
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from neo4j import Driver, GraphDatabase

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))
from server_process import BINARY as BINARY, ROOT as ROOT, Process, start_server

PORT = int(os.environ.get("CLUSTER_PORT", "23000"))
REGIONS = ("eu", "us", "ap")
RTT_MS = {frozenset(("eu", "us")): 40, frozenset(("eu", "ap")): 80, frozenset(("us", "ap")): 120}

logging.getLogger("neo4j").setLevel(logging.CRITICAL)
signal.signal(signal.SIGTERM, signal.default_int_handler)  # so that the servers and their folders are removed


@dataclass
class Server:
    name: str
    region: str
    port: int  # Bolt; HTTP and the cluster port follow
    folder: pathlib.Path
    process: Process | None = None

    def address(self, offset: int = 0) -> str:
        return f"127.0.0.1:{self.port + offset}"

    def proc(self, name: str) -> str:
        assert self.process
        return pathlib.Path(f"/proc/{self.process.pid}/{name}").read_text()

    def cpu_seconds(self) -> float:
        return sum(map(int, self.proc("stat").rsplit(")", 1)[1].split()[11:13])) / os.sysconf("SC_CLK_TCK")

    def resident_mib(self) -> float:
        return int(self.proc("statm").split()[1]) * os.sysconf("SC_PAGESIZE") / 2**20

    def ready(self, options: str = "") -> bool:
        try:
            with urllib.request.urlopen(f"http://{self.address(1)}/ready{options}", timeout=1) as answer:
                return bool(answer.status == 200)
        except OSError:
            return False

    def metric(self, name: str) -> float:
        """The value of a series, named with its labels; 0 if there is none."""
        with urllib.request.urlopen(f"http://{self.address(1)}/metrics", timeout=30) as answer:
            lines = answer.read().decode().splitlines()
        return sum(float(line.split()[-1]) for line in lines if line.startswith(name + " "))

    def driver(self, scheme: str = "neo4j") -> Driver:
        return GraphDatabase.driver(f"{scheme}://{self.address()}")


def wait_until(what: str, condition: Callable[[], object], seconds: float = 120) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"not within {seconds} s: {what}")
        time.sleep(0.1)


def rows(driver: Driver, database: str, query: str, **parameters: Any) -> list[tuple[Any, ...]]:
    return [tuple(r) for r in driver.execute_query(query, parameters, database_=database).records]


class Cluster:
    """Runs while its block does. With wan, the regions are REGIONS at their distances. disk_mib puts each data folder
    on a tmpfs of that size, which needs the right to mount."""

    def __init__(
        self, regions: dict[str, int], wan: bool = False, settings: dict[str, str] | None = None, disk_mib: int = 0
    ) -> None:
        self.folder = tempfile.TemporaryDirectory(prefix="graticule-shards-")
        self.wan, self.settings, self.disk_mib = wan, settings or {}, disk_mib
        places = [(f"{region}-{n + 1}", region) for region, count in regions.items() for n in range(count)]
        self.servers = [
            Server(name, region, PORT + 3 * i, pathlib.Path(self.folder.name, name))
            for i, (name, region) in enumerate(places)
        ]

    def __enter__(self) -> "Cluster":
        try:
            for server in self.servers:
                server.folder.mkdir()
                if self.disk_mib:
                    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={self.disk_mib}m", "tmpfs", server.folder], check=True)
                self.start(server)
            wait_until("all servers are ready", lambda: all(s.ready() for s in self.servers))
        except BaseException as error:
            self.__exit__(type(error))
            raise
        return self

    def __exit__(self, failure: type[BaseException] | None, *_: object) -> None:
        for server in self.servers:
            self.kill(server)
            if failure and self.log(server).exists():
                print(f"--- {server.name}\n{self.log(server).read_text()[-1500:]}")
            if server.folder.is_mount():
                subprocess.run(["umount", server.folder], check=True)
        self.folder.cleanup()

    def region(self, name: str) -> list[Server]:
        return [s for s in self.servers if s.region == name]

    def administer(self, *commands: str) -> None:
        with self.servers[0].driver() as driver:
            for command in commands:
                rows(driver, "system", command)

    def create_shop(self, shards: dict[str, str], topology: str) -> None:
        """Creates the composite shop. The shard x, in the given region, is the database xdb and the alias shop.x."""
        commands = ["CREATE COMPOSITE DATABASE shop IF NOT EXISTS"]
        for name, region in shards.items():
            commands += [
                f"CREATE DATABASE {name}db IF NOT EXISTS TOPOLOGY {topology} OPTIONS {{allowedRegions: ['{region}']}} WAIT",
                f"CREATE ALIAS shop.{name} IF NOT EXISTS FOR DATABASE {name}db PROPERTIES {{region: '{region}'}}",
            ]
        self.administer(*commands, "START DATABASE shop WAIT")  # until every server knows of them

    def log(self, server: Server) -> pathlib.Path:
        return pathlib.Path(self.folder.name, f"{server.name}.log")

    def start(self, server: Server) -> None:
        far = [s for s in self.servers if s.region != server.region and self.wan]
        founders = sorted(self.servers, key=lambda s: s.name[-1])[:3]  # in as many regions as there are
        settings = {
            "server.name": server.name,
            "server.region": server.region,
            "server.zone": server.name,
            "server.bolt.listen_address": server.address(),
            "server.http.listen_address": server.address(1),
            "server.cluster.listen_address": server.address(2),
            "server.cluster.emulated_round_trips": ",".join(
                f"{s.address(2)}={RTT_MS[frozenset((s.region, server.region))]}ms" for s in far
            ),
            "dbms.cluster.endpoints": ",".join(s.address(2) for s in founders),
            "dbms.security.auth_enabled": "false",
            "initial.dbms.automatically_enable_free_servers": "true",
        } | self.settings
        server.process = start_server(self.log(server), "--data", server.folder, settings=settings)

    def kill(self, server: Server) -> None:
        if server.process:
            server.process.stop(signal.SIGKILL)
            server.process = None
