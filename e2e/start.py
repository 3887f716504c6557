"""Starts a single server, writes, kills it (`kill -9`) and starts it again: how long it
takes, and whether the first read has every acknowledged write.

    python e2e/start.py [ROUNDS=10]

Uses the ports 17730 to 17732.
"""
import signal
import socket
import sys
import tempfile
import time

import demo
from neo4j import GraphDatabase
from server_process import start_server

PORT = 17730
WRITES = 200


def bolt_is_open():
    try:
        socket.create_connection(("127.0.0.1", PORT), 1).close()
        return True
    except OSError:
        return False


def start(folder):
    """Starts the server; gives the process and the seconds until Bolt is open."""
    ports = {"bolt": PORT, "http": PORT + 1, "cluster": PORT + 2}
    listen = {f"server.{name}.listen_address": f"127.0.0.1:{port}" for name, port in ports.items()}
    began = time.time()
    server = start_server(f"{folder}/log", "--data", f"{folder}/data", settings=listen | {"dbms.security.auth_enabled": "false"})
    server.wait_until(bolt_is_open, 30, 0.002)
    return server, time.time() - began


def main(rounds):
    acknowledged, missing, opened, answered = 0, 0, [], []
    with tempfile.TemporaryDirectory() as folder:
        for _ in range(rounds + 1):
            server, took = start(folder)
            began = time.time()
            with GraphDatabase.driver(f"bolt://127.0.0.1:{PORT}") as driver, driver.session(database="neo4j") as s:
                missing += acknowledged - s.run("MATCH (n:Kept) RETURN count(n) AS n").single()["n"]
                opened.append(took)
                answered.append(took + time.time() - began)
                for _ in range(WRITES):
                    s.run("CREATE (:Kept)").consume()
                    acknowledged += 1
            server.stop(signal.SIGKILL)
    print(f"a new server: Bolt opens after {opened[0]:.2f} s, the first read is answered after {answered[0]:.2f} s")
    print(f"{rounds} times again after a kill: {demo.p50(opened[1:]):.2f} s, {demo.p50(answered[1:]):.2f} s (p50); {max(answered[1:]):.2f} s at most")
    print(f"{acknowledged} acknowledged writes, {missing} missing in the first reads")
    return missing


sys.exit(1 if main(int(sys.argv[1]) if len(sys.argv) > 1 else 10) else 0)
