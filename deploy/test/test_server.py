"""A server whose DNS record comes late, as that of a pod behind a load balancer does."""

import json
import socket

from hosts import GATEWAY
from processes import BINARY, eventually, run, server


def test_waits_for_its_name_and_logs_only_json(network, tmp_path):
    request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=late.test -keyout private.key -out public.crt"
    run("openssl", *request.split(), cwd=tmp_path)
    settings = {
        "server.default_listen_address": GATEWAY, "server.default_advertised_address": "late.test",
        "server.https.enabled": "true", "dbms.ssl.policy.https.base_directory": tmp_path,
    }
    log = tmp_path / "server.log"
    with server(log, "--log-format=json", settings=settings):
        eventually(lambda: "waiting for the advertised cluster address" in log.read_text())
        assert "not ready" in run(BINARY, "health", f"{GATEWAY}:7474", fails=True)
        with network.hosts_file.open("a") as hosts:
            print(GATEWAY, "late.test", file=hosts)
        run(BINARY, "health", "--wait=2m", f"{GATEWAY}:7474")
        with socket.create_connection((GATEWAY, 7473)) as connection:
            connection.sendall(b"no handshake")
        eventually(lambda: "TLS handshake error" in log.read_text())
        with server(log, "--log-format=json", settings=settings) as second:  # the ports are taken
            assert second.wait() == 1
    assert "the server has stopped" in [json.loads(line)["msg"] for line in log.read_text().splitlines()]
