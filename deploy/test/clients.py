"""Using a cluster through the official driver."""

import contextlib
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import neo4j
from processes import PASSWORD, eventually


def connect(
    uri: str, password: str = PASSWORD, user: str = "neo4j", ca: Path | None = None, token: str | None = None
) -> neo4j.Driver:
    auth = neo4j.bearer_auth(token) if token else (user, password)
    options: dict[str, Any] = {"auth": auth, "max_transaction_retry_time": 90}
    if ca:  # this driver takes a custom authority only with the plain scheme
        uri = uri.replace("+s://", "://")
        options |= {"encrypted": True, "trusted_certificates": neo4j.TrustCustomCAs(str(ca))}
    return neo4j.GraphDatabase.driver(uri, **options)


def rows(driver: neo4j.Driver, statement: str, database: str = "system", **parameters: Any) -> list[list[Any]]:
    return [record.values() for record in driver.execute_query(statement, parameters, database_=database).records]


def write_and_read(driver: neo4j.Driver, database: str = "neo4j") -> int:
    """Reads back a write of its own, and returns the port that served the read."""
    [[token]] = rows(driver, "CREATE (p:Probe {token: randomUUID()}) RETURN p.token", database)
    read = driver.execute_query(
        "MATCH (p:Probe {token: $token}) RETURN p", token=token, database_=database, routing_="r"
    )
    assert len(read.records) == 1
    return int(read.summary.server.address.port)


@contextlib.contextmanager
def checked_load(driver: neo4j.Driver, database: str = "neo4j") -> Iterator[None]:
    """Writes throughout the block. No write may fail for the application, and none may be lost."""
    acknowledged: list[list[int]] = []
    stop = threading.Event()

    def write() -> None:
        while not stop.wait(0.05):
            acknowledged.extend(rows(driver, "MERGE (w:Write {n: $n}) RETURN w.n", database, n=len(acknowledged)))

    with ThreadPoolExecutor() as pool:
        writer = pool.submit(write)
        try:
            eventually(lambda: acknowledged or writer.done())
            yield
            before = len(acknowledged)
            eventually(lambda: len(acknowledged) > before or writer.done())
        finally:
            stop.set()
        writer.result()
    assert rows(driver, "MATCH (w:Write) RETURN w.n ORDER BY w.n", database) == acknowledged
    print(f"{len(acknowledged)} writes acknowledged, none failed or lost")


def archive_and_restore(driver: neo4j.Driver, uri: str, recipient: str) -> None:
    """Archives a new database with encryption, and restores it under another name."""
    options = {"archiveURI": uri, "archiveRecipients": [recipient]}
    rows(driver, "CREATE DATABASE archived OPTIONS $options WAIT", options=options)
    rows(driver, "CREATE (:Order {id: 1})", "archived")
    rows(driver, "CALL dbms.archive.flush('archived')")
    assert rows(driver, "CALL dbms.archive.status() YIELD encrypted") == [[True]]
    rows(driver, "CREATE DATABASE restored OPTIONS {seedURI: $uri} WAIT", uri=uri)
    assert rows(driver, "MATCH (o:Order) RETURN o.id", "restored") == [[1]]
    for name in ("archived", "restored"):
        rows(driver, "DROP DATABASE $name WAIT", name=name)
