"""Three regions behind the example configuration of HAProxy."""

import base64
import contextlib
import http.client
import itertools
import json
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import neo4j
import pytest
from clients import connect, rows
from hosts import GATEWAY, Host
from processes import BINARY, PASSWORD, ROOT, background, eventually, run

REGIONS = ("eu", "us", "ap")
HEADERS = {
    "Authorization": "Basic " + base64.b64encode(f"neo4j:{PASSWORD}".encode()).decode(),
    "Content-Type": "application/json",
}


def name(region):
    return f"{region}.db.example.com"


def start(host, region):
    settings = {
        "server.name": region, "server.region": region,
        "server.default_listen_address": "0.0.0.0", "server.default_advertised_address": name(region),
        "dbms.cluster.endpoints": ",".join(f"{name(r)}:6000" for r in REGIONS),
        "initial.dbms.default_primaries_count": 3, "dbms.security.cluster_status_auth_enabled": "false",
        "dbms.routing.default_router": "SERVER", "server.shutdown.drain_time": "5s",
    }
    flags = " ".join(f"--set={key}={value}" for key, value in settings.items())
    host.shell(f"""
        cd {host.directory}
        NEO4J_AUTH=neo4j/{PASSWORD} flock -F running {BINARY} server {flags} < /dev/null &>> server.log &
        echo $! > pid
    """)


def await_cluster():
    run(BINARY, "health", "--wait=3m", "--quorum", "--replicated", "-d", "neo4j", *(f"{name(r)}:7474" for r in REGIONS))


@pytest.fixture
def hosts(network, tmp_path):
    with contextlib.ExitStack() as stack:
        hosts = {r: stack.enter_context(Host(network, tmp_path / r, name(r))) for r in REGIONS}
        for region, host in hosts.items():
            start(host, region)
        await_cluster()
        stack.enter_context(background(tmp_path / "haproxy.log", "haproxy", "-f", ROOT / "deploy/haproxy/haproxy.cfg"))
        eventually(lambda: served_by() == "eu")
        yield hosts


def post(connection, statement, database="neo4j", **parameters):
    """Returns the name of the server that has run a statement."""
    body = json.dumps({"statement": statement, "parameters": parameters})
    connection.request("POST", f"/db/{database}/query/v2", body, HEADERS)
    response = connection.getresponse()
    reply = json.load(response)
    assert response.status == 202 and "errors" not in reply, reply
    return response.headers["Graticule-Server"]


def served_by():
    with contextlib.closing(http.client.HTTPConnection(GATEWAY, 7474, timeout=60)) as connection:
        return post(connection, "RETURN 1")


@contextlib.contextmanager
def repeating(*actions):
    """Calls each action again and again, in a thread of its own. None may fail."""
    stop = threading.Event()

    def repeat(action):
        while not stop.wait(0.05):
            action()

    with ThreadPoolExecutor(len(actions)) as pool:
        running = [pool.submit(repeat, action) for action in actions]
        try:
            yield
        finally:
            stop.set()
            for thread in running:
                thread.result()


def lead(driver, region):
    """Moves the leader of neo4j, so that the cut costs an election too."""
    for other in REGIONS:
        with connect(f"bolt://{name(other)}") as server:
            setting = "db.cluster.raft.leader_transfer.priority_tag"
            rows(server, "CALL dbms.setConfigValue($setting, $tag)", "neo4j", setting=setting, tag=region)
    rows(driver, f"ALTER SERVER '{region}' SET OPTIONS {{tags: ['{region}']}}")
    writer = "SHOW DATABASE neo4j YIELD address, writer WHERE writer RETURN address"
    eventually(lambda: rows(driver, writer) == [[f"{name(region)}:7687"]])


@pytest.mark.parametrize("leader", ["eu", "us"])
def test_clients_of_a_cut_off_region_write_through_another(hosts, leader):
    numbers, written = itertools.count(), {"bolt": [], "http": []}
    merge, connection = "MERGE (:Write {n: $n})", http.client.HTTPConnection(GATEWAY, 7474, timeout=60)

    def over_bolt():
        try:
            rows(driver, merge, "neo4j", n=(n := next(numbers)))
            written["bolt"].append((time.monotonic(), n))
        except neo4j.exceptions.DatabaseError as error:  # nobody in the region can know what became of a commit
            assert error.code.endswith("TransactionCommitFailed")

    def over_http():
        with contextlib.suppress(AssertionError):  # the client repeats a refused request, as a driver does
            post(connection, merge, n=(n := next(numbers)))
            written["http"].append((time.monotonic(), n))

    with connect(f"neo4j://{GATEWAY}") as driver, connect(f"neo4j://{GATEWAY}:17687") as regional:
        rows(driver, "CREATE DATABASE home TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['eu']} WAIT")
        lead(driver, leader)
        with repeating(over_bolt, over_http):
            eventually(lambda: all(written.values()))
            others = ",".join(hosts[r].address for r in ("us", "ap"))
            hosts["eu"].shell(f"iptables -A INPUT -s {others} -j DROP; iptables -A OUTPUT -d {others} -j DROP")
            cut = time.monotonic()
            eventually(lambda: all(writes[-1][0] > cut + 2 for writes in written.values()))
        for client, writes in written.items():
            pause = min(at for at, _ in writes if at > cut + 2) - cut
            print(f"{client}: the first write after the cut ended at {pause:.1f} s")
            assert pause < 15
        assert served_by() == "us"
        stored = {n for [n] in rows(driver, "MATCH (w:Write) RETURN w.n", "neo4j")}
        assert all(n in stored for writes in written.values() for _, n in writes)

        read = regional.execute_query("MATCH (w:Write) RETURN count(w)", database_="neo4j", routing_="r")
        assert 0 < read.records[0][0] < len(stored), "the region reads its own, stale replica"
        assert rows(regional, "CREATE (n) RETURN count(n)", "home") == [[1]]

        hosts["eu"].shell("iptables -F")
        eventually(lambda: served_by() == "eu")


def test_rolling_restart_fails_no_request(hosts):
    numbers, servers = itertools.count(), set()
    create, connection = "CREATE (:Write {n: $n})", http.client.HTTPConnection(GATEWAY, 7474, timeout=60)

    def auto_commit():
        with driver.session(database="neo4j") as session:
            session.run(create, n=next(numbers)).consume()

    def over_http():
        servers.add(post(connection, create, n=next(numbers)))

    with connect(f"neo4j://{GATEWAY}") as driver:
        with repeating(auto_commit, auto_commit, over_http, served_by):
            for region, host in hosts.items():
                eventually(lambda: served_by() == "eu")
                host.shell(f"cd {host.directory}; kill $(< pid); flock running true")
                start(host, region)
                await_cluster()
        sent = next(numbers)
        assert rows(driver, "MATCH (w:Write) RETURN count(w), count(DISTINCT w.n)", "neo4j") == [[sent, sent]]
    assert servers == {"eu", "us"}
    print(f"{sent} auto-commit and HTTP writes, none failed")
