"""A plain cluster on loopback."""

import contextlib
from collections.abc import Iterator
from pathlib import Path

from processes import BINARY, PASSWORD, free_ports, run, server


@contextlib.contextmanager
def cluster(directory: Path, size: int, password: str = PASSWORD, **env: str) -> Iterator[tuple[str, str]]:
    """Starts servers in the regions r0, r1, ... and yields the first one's URI and HTTP address."""
    directory.mkdir()
    first = free_ports(3 * size)
    addresses = [f"127.0.0.1:{port}" for port in range(first, first + 3 * size)]
    bolt, http, quic = addresses[0::3], addresses[1::3], addresses[2::3]
    with contextlib.ExitStack() as stack:
        for i in range(size):
            settings = {
                "server.region": f"r{i}",
                "server.bolt.listen_address": bolt[i],
                "server.http.listen_address": http[i],
                "server.cluster.listen_address": quic[i],
                "dbms.cluster.endpoints": ",".join(quic),
                "dbms.cluster.minimum_initial_system_primaries_count": size,
                "initial.dbms.default_primaries_count": size,
            }
            environment = env | {"NEO4J_AUTH": f"neo4j/{password}"}
            stack.enter_context(server(directory / f"{i}.log", f"--data={i}", settings=settings, env=environment))
        run(BINARY, "health", "--wait=3m", "--database=neo4j", "--replicated", "-u", "neo4j", "-p", password, *http)
        yield f"neo4j://{bolt[0]}", http[0]
