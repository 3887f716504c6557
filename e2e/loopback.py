"""Three servers, each a process, as one cluster on the loopback address, without logins.

GRATICULE names the program (./bin/graticule), CLUSTER_PORT the first of nine ports (7817).
"""
import os
import signal
import tempfile
import time
import urllib.request

from server_process import BINARY, start_server

PORT = int(os.environ.get("CLUSTER_PORT", "7817"))


def address(server, kind):
    """The address of a server: kind 0 is Bolt, 1 HTTP, 2 the cluster."""
    return f"127.0.0.1:{PORT + 3 * server + kind}"


class Cluster:
    """Runs while its block does; it takes writes when the block begins."""

    def __enter__(self):
        self.folder = tempfile.TemporaryDirectory()
        self.processes = [None] * 3
        try:
            for s in range(3):
                self.start(s)
            self.await_writes()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for p in self.processes:
            if p:
                p.send_signal(signal.SIGINT)
        for p in self.processes:
            if p:
                p.wait()
        self.folder.cleanup()

    def start(self, server):
        """Starts a server, with the data it had."""
        settings = {
            "server.bolt.listen_address": address(server, 0),
            "server.http.listen_address": address(server, 1),
            "server.cluster.listen_address": address(server, 2),
            "initial.dbms.default_primaries_count": "3",
            "dbms.security.auth_enabled": "false",
        }
        data, seeds = f"{self.folder.name}/{server}", ",".join(address(s, 2) for s in range(3))
        self.processes[server] = start_server(f"{data}.log", "--data", data, "--seeds", seeds, settings=settings, binary=BINARY, prefix=self.prefix(server))

    def prefix(self, server):
        """The command that a server is started through, if any."""
        return []

    def await_writes(self):
        """Waits until a server leads the database neo4j."""
        until = time.time() + 30
        while not any(answers(s, "writable") for s in range(3)):
            if time.time() > until:
                logs = "".join(open(f"{self.folder.name}/{s}.log").read()[-1000:] for s in range(3))
                raise SystemExit(f"no server takes writes after 30 s; CLUSTER_PORT moves the ports. What they said last:\n{logs}")
            time.sleep(0.1)


def answers(server, question):
    """Whether a server says that its copy of the database neo4j is writable, or available."""
    try:
        with urllib.request.urlopen(f"http://{address(server, 1)}/db/neo4j/cluster/{question}", timeout=1) as answer:
            return answer.status == 200
    except OSError:
        return False
