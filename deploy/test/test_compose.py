"""The compose files as shipped, on Podman, with drivers outside the containers."""

import contextlib

from clients import checked_load, connect, rows, write_and_read
from processes import BINARY, PASSWORD, ROOT, background, eventually, run


@contextlib.contextmanager
def compose(file, servers, tmp_path):
    socket = tmp_path / "podman.sock"
    command = ["docker-compose", f"--host=unix://{socket}", "-f", ROOT / "deploy/compose" / file]
    with background(tmp_path / "podman.log", "podman", "system", "service", "--time=0", f"unix://{socket}"):
        eventually(socket.exists)
        try:
            run(*command, "up", "--detach", "--pull=never")
            await_replication(servers)
            yield
        finally:
            (tmp_path / "compose.log").write_text(run(*command, "logs"))
            run(*command, "down", "--volumes")


def await_replication(servers):
    addresses = [f"localhost:{7474 + i}" for i in range(servers)]
    run(BINARY, "health", "--replicated", "-d", "neo4j", "--wait=2m", "-u", "neo4j", "-p", PASSWORD, *addresses)


def leader(driver):
    [[address]] = rows(driver, "SHOW DATABASE neo4j YIELD address, writer WHERE writer RETURN address")
    return f"server{int(address.split(':')[1]) - 7686}"


def test_failover(image, tmp_path):
    with compose("compose.yaml", 3, tmp_path), connect("neo4j://localhost:7687") as driver, checked_load(driver):
        stopped = eventually(lambda: leader(driver))
        run("podman", "healthcheck", "run", stopped)
        assert run("podman", "inspect", "--format={{.Config.User}}", stopped).strip() == "65532:65532"
        run("podman", "stop", stopped)
        eventually(lambda: leader(driver) != stopped)
        write_and_read(driver)
        run("podman", "start", stopped)
        await_replication(3)


def test_regions(image, tmp_path):
    with compose("regions.yaml", 6, tmp_path):
        for i, region in enumerate(["eu-west", "us-east", "ap-south"]):
            with connect(f"neo4j://localhost:7687?region={region}") as driver:
                assert (write_and_read(driver) - 7687) // 2 == i
