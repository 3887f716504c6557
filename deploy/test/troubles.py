"""Staged faults: the first problem that diagnose prints is the cause, and its remedy ends it. `make troubles-test`."""

import base64
import contextlib
import json
import os
import re
import shutil
import signal
import urllib.request
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import neo4j
import processes
import pytest
from certificates import Authority
from clients import connect, rows, write_and_read
from processes import BINARY, PASSWORD, Process, eventually, run

SECRET, OTHER_SECRET = "the cluster secret of these servers", "a cluster secret with a typing error"
LOGIN = ["-u", "neo4j", "-p", PASSWORD]
NAMES = ["db1", "db2", "db3"]


class Server:
    """Each has a loopback address of its own, in the network namespace of the test."""

    def __init__(self, directory: Path, name: str) -> None:
        self.data, self.log, self.host = directory / name, directory / f"{name}.log", f"127.0.1.{name[-1]}"
        self.http, self.bolt = f"{self.host}:7474", f"bolt://{self.host}:7687"
        self.process: Process | None = None
        self.settings: dict[str, object] = {
            "server.name": name, "server.default_listen_address": self.host, "server.cluster.secret": SECRET,
            "server.default_advertised_address": self.host, "initial.dbms.default_primaries_count": 3,
            "dbms.cluster.endpoints": ",".join(f"127.0.1.{other[-1]}:6000" for other in NAMES),
        }

    def start(self, changes: dict[str, object] | None = None) -> None:
        """Restarts it if it runs. The changes last until the next start."""
        self.kill()
        settings, env = self.settings | (changes or {}), {"NEO4J_AUTH": f"neo4j/{PASSWORD}"}
        self.process = processes.server(self.log, f"--data={self.data}", settings=settings, env=env)

    def kill(self) -> None:
        if self.process:
            self.process.stop(signal.SIGKILL)


class Cluster:
    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self.servers = [Server(directory, name) for name in NAMES]
        self.db1, self.db2, self.db3 = self.servers

    def start(self) -> None:
        for server in self.servers:
            server.start()
        self.recovers()

    def diagnose(self) -> str:
        """The third server, which most faults hit, comes first: its view must not mislead."""
        addresses = [server.http for server in reversed(self.servers)]
        return run(BINARY, "diagnose", *LOGIN, "--cpu-seconds=0", "--timeout=5s", "--to-path", self.directory, *addresses)

    def names(self, kind: str, text: str) -> str:
        """Waits until the first problem is of a kind and matches a text, and returns it with its remedy."""

        def first() -> str:
            printed = self.diagnose()
            problem = printed.split("\n\n")[1]
            assert problem.endswith(f"#{kind}") and re.search(text, problem.splitlines()[0]), printed
            print(printed)
            return problem

        return str(eventually(first, 90))

    def console_names(self, kind: str) -> None:
        login = base64.b64encode(f"neo4j:{PASSWORD}".encode()).decode()
        request = urllib.request.Request(f"http://{self.db1.http}/console/api/problems", headers={"Authorization": f"Basic {login}"})

        def first() -> bool:
            with urllib.request.urlopen(request, timeout=30) as response:
                problems = json.load(response)["items"]
            assert problems[0]["kind"] == kind, problems
            return True

        eventually(first, 30)

    def recovers(self) -> None:
        """What remains may only be the errors that were logged meanwhile."""

        def well() -> bool:
            printed = self.diagnose()
            kinds = set(re.findall(r"troubleshooting\.md#(\S+)", printed))
            assert printed.startswith("3 of 3") and kinds <= {"server-logged-an-error"}, printed
            return True

        eventually(well, 120)
        run(BINARY, "health", *LOGIN, "--replicated", "--database=neo4j", "--wait=2m", self.db1.http)
        with connect(f"neo4j://{self.db1.host}") as driver:
            write_and_read(driver)


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Cluster]:
    assert os.environ.get("DEPLOY_TEST_ISOLATED"), "this test changes mounts and firewall rules: use `make troubles-test`"
    made = Cluster(tmp_path)
    yield made
    for server in made.servers:
        server.kill()
    run("nft", "flush", "ruleset")


def drop_udp(server: Server) -> None:
    rules = "".join(f"ip {end} {server.host} meta l4proto udp drop; " for end in ("saddr", "daddr"))
    run("nft", f"table ip fault {{ chain input {{ type filter hook input priority 0; {rules} }}; }}")


def terminate(problem: str) -> None:
    """Does what the remedy says."""
    [(statement, uri)] = re.findall(r"run (TERMINATE TRANSACTION '.*') at (\S+),", problem)
    with connect(uri) as driver:
        assert rows(driver, statement)[0][-1] == "Transaction terminated."


def attempt(driver: neo4j.Driver, statement: Any) -> None:
    with driver.session(database="neo4j") as session:
        session.run(statement).consume()


def test_never_formed_with_another_secret(cluster: Cluster) -> None:
    cluster.db1.start()
    cluster.db2.start()
    cluster.db3.start({"server.cluster.secret": OTHER_SECRET})
    cluster.names("servers-do-not-trust-each-other", f"server {cluster.db3.http} has")
    assert "for 3 servers to form one; it sees 2" in run(BINARY, "health", cluster.db1.http, fails=True)
    cluster.db3.start()
    cluster.recovers()


def test_never_formed_without_the_third_server(cluster: Cluster) -> None:
    cluster.db1.start()
    cluster.db2.start()
    cluster.names("server-is-down", f"server {cluster.db3.http} is")
    cluster.db3.start()
    cluster.recovers()


def test_two_of_three_killed(cluster: Cluster) -> None:
    cluster.start()
    cluster.db2.kill()
    cluster.db3.kill()
    eventually(lambda: "has no leader" in cluster.diagnose())
    assert "graticule decommission" not in cluster.names("server-is-down", "servers db2, db3 are")
    cluster.db2.start()
    cluster.db3.start()
    cluster.recovers()


def test_restarted_with_another_secret(cluster: Cluster) -> None:
    cluster.start()
    cluster.db3.start({"server.cluster.secret": OTHER_SECRET})
    cluster.names("servers-do-not-trust-each-other", "server db3 has")
    cluster.db3.start()
    cluster.recovers()


def test_wrong_bolt_port(cluster: Cluster) -> None:
    cluster.start()
    cluster.db3.start({"server.bolt.advertised_address": f"{cluster.db3.host}:7688"})
    cluster.names("bolt-address-does-not-answer", "server db3 advertises .*:7688")
    cluster.db3.start()
    cluster.recovers()


def test_runaway_query(cluster: Cluster) -> None:
    cluster.start()
    with connect(cluster.db2.bolt) as driver, ThreadPoolExecutor() as pool:
        query = pool.submit(attempt, driver, "UNWIND range(1, 1000) AS i CALL apoc.util.sleep(100) RETURN count(*)")
        terminate(cluster.names("transaction-runs-long", "on server db2 is running"))
        assert "terminated" in str(query.exception(30))
    cluster.recovers()


def test_blocking_transaction(cluster: Cluster) -> None:
    cluster.start()
    update = "MATCH (p:Probe) SET p.visits = 1"
    with connect(cluster.db2.bolt) as driver, ThreadPoolExecutor() as pool, driver.session(database="neo4j") as session:
        forgotten = session.begin_transaction()
        forgotten.run(update).consume()
        waiter = pool.submit(attempt, driver, update)
        terminate(cluster.names("transaction-blocks-others", "on server db2 blocks others: it is idle"))
        waiter.result(30)
        with contextlib.suppress(neo4j.exceptions.Neo4jError):
            forgotten.close()
    cluster.recovers()


def test_blocked_udp(cluster: Cluster) -> None:
    cluster.start()
    drop_udp(cluster.db3)
    assert f"{cluster.db3.host}:6000" in cluster.names("cluster-port-is-blocked", "server db3 runs")
    run("nft", "flush", "ruleset")
    cluster.recovers()


def test_wrong_clock(cluster: Cluster) -> None:
    """A test cannot set the machine's clock, so the server emulates the offset."""
    cluster.start()
    cluster.db3.start({"server.cluster.emulated_clock_offset": "1h"})
    cluster.names("clock-is-wrong", "server db3 is .* ahead")
    cluster.console_names("clock-is-wrong")
    cluster.db3.start()
    cluster.recovers()


def test_full_disk(cluster: Cluster) -> None:
    volume = cluster.db3.data
    run("mount", "--mkdir", "-t", "tmpfs", "-o", "size=4g", "tmpfs", volume)
    cluster.start()
    run("mount", "-o", f"remount,size={shutil.disk_usage(volume).used + 20_000_000}", volume)
    cluster.names("disk-is-full", "server db3")
    run("mount", "-o", "remount,size=4g", volume)
    cluster.recovers()
    run("umount", "--lazy", volume)


def test_stuck_archive(cluster: Cluster) -> None:
    archives = cluster.directory / "archives"
    run("mount", "--mkdir", "--bind", archives.parent, archives)
    cluster.start()
    with connect(f"neo4j://{cluster.db1.host}") as driver:
        rows(driver, "CREATE DATABASE orders OPTIONS {archiveURI: $uri} WAIT", uri=f"file://{archives}/orders")
        rows(driver, "CALL dbms.archive.flush('orders')")
        eventually(lambda: run("mount", "-o", "remount,bind,ro", archives) == "")
        write_and_read(driver, "orders")
        cluster.names("archive-is-stuck", "database orders")
        assert "read-only" in rows(driver, "CALL dbms.archive.status() YIELD error")[0][0]
        run("mount", "-o", "remount,bind,rw", archives)
        cluster.recovers()
    run("umount", "--lazy", archives)


def test_lost_volume(cluster: Cluster) -> None:
    cluster.start()
    old = (cluster.db3.data / "server-id").read_text()[:36]
    cluster.db3.kill()
    shutil.rmtree(cluster.db3.data)
    cluster.db3.start()
    problem = cluster.names("server-came-back-empty", f"server db3 .* {old}")
    with connect(cluster.db1.bolt) as driver:
        for statement in re.findall(r"ENABLE SERVER '.*?'", problem):
            rows(driver, statement)
    run(BINARY, "health", "--votes", "--wait=1m", cluster.db3.http)  # while the old id is still listed
    [command] = re.findall(r"`graticule (decommission \S+)`", problem)
    run(BINARY, *command.split(), *LOGIN, "--address", cluster.db1.http, "--wait=2m")
    cluster.recovers()


def test_expired_certificate(cluster: Cluster) -> None:
    authority, certificate, key = Authority(), cluster.directory / "bolt.crt", cluster.directory / "bolt.key"

    def issue(seconds: int) -> None:
        files = authority.issue(seconds, [cluster.db3.host])
        certificate.write_text(files["certificate"])
        key.write_text(files["private_key"])

    cluster.start()
    issue(10)
    cluster.db3.start({
        "dbms.ssl.policy.bolt.enabled": "true", "server.bolt.tls_level": "OPTIONAL",
        "dbms.ssl.policy.bolt.public_certificate": certificate, "dbms.ssl.policy.bolt.private_key": key,
    })
    cluster.names("certificate-has-expired", "bolt certificate of server db3")
    issue(90 * 86400)
    cluster.recovers()


def test_packet_loss(cluster: Cluster) -> None:
    cluster.start()
    rules = "".join(f"ip {end} {cluster.db3.host} meta l4proto udp numgen inc mod 20 0 drop; " for end in ("saddr", "daddr"))
    run("nft", f"table ip fault {{ chain input {{ type filter hook input priority 0; {rules} }}; }}")
    cluster.names("link-loses-packets", "db3")
    cluster.console_names("link-loses-packets")
    run("nft", "flush", "ruleset")
    cluster.recovers()


def test_quiet_source_of_a_standby(cluster: Cluster) -> None:
    cluster.start()
    uri = f"file://{cluster.directory}/archive"
    with connect(f"neo4j://{cluster.db1.host}") as driver:
        rows(driver, "CREATE DATABASE source OPTIONS {archiveURI: $uri} WAIT", uri=uri)
        rows(driver, "CALL dbms.archive.flush('source')")
        rows(driver, "CREATE REPLICA DATABASE standby OPTIONS {replicaConfig: {pullURI: $uri}} WAIT", uri=uri)
        rows(driver, "STOP DATABASE source WAIT")
        cluster.names("standby-is-behind", "standby standby")
        cluster.console_names("standby-is-behind")
        rows(driver, "START DATABASE source WAIT")
    cluster.recovers()


def test_restored_primary_and_diverged_secondary(cluster: Cluster) -> None:
    cluster.start()
    with connect(f"neo4j://{cluster.db1.host}") as driver:
        rows(driver, "CREATE DATABASE orders TOPOLOGY 1 PRIMARY 1 SECONDARY WAIT")
        write_and_read(driver, "orders")
        placed = rows(driver, "SHOW DATABASE orders YIELD address, role RETURN address ORDER BY role")
    primary, secondary = (next(s for s in cluster.servers if s.bolt.endswith(address)) for [address] in placed)
    older = cluster.directory / "older"
    primary.kill()
    run("cp", "-a", primary.data, older)
    primary.start()
    cluster.recovers()
    with connect(secondary.bolt) as driver:
        for _ in range(20):
            write_and_read(driver, "orders")
    primary.kill()
    shutil.rmtree(primary.data)
    older.rename(primary.data)
    primary.start()
    cluster.names("only-primary-was-restored", "database orders")
    with connect(secondary.bolt) as driver:
        unquarantine = "CALL dbms.unquarantineDatabase($server, 'orders', $operation)"
        rows(driver, unquarantine, server=primary.settings["server.name"], operation="acceptDataLoss")
        cluster.names("replica-has-diverged", f"database orders on server {secondary.settings['server.name']}")
        cluster.console_names("replica-has-diverged")
        rows(driver, unquarantine, server=secondary.settings["server.name"], operation="replaceStateReplaceStore")
    cluster.recovers()
