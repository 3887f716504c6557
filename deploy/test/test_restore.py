"""Rebuilding a cluster from its backups."""

import re

import pytest
from clients import connect, rows
from processes import BINARY, PASSWORD, eventually, run
from servers import cluster

SETUP = [
    "CREATE DATABASE orders TOPOLOGY 2 PRIMARIES 1 SECONDARY WAIT",
    # Not on the server that the backup asks.
    "CREATE DATABASE `far-away` TOPOLOGY 1 PRIMARY OPTIONS {allowedRegions: ['r2']} WAIT",
    "ALTER DATABASE `far-away` SET ACCESS READ ONLY SET DEFAULT LANGUAGE CYPHER 25",
    "CREATE ALIAS shop FOR DATABASE orders PROPERTIES {owner: 'sales', tier: 1}",
    "CREATE ALIAS distant FOR DATABASE `far-away`",
    "CREATE ROLE clerk AS COPY OF reader",
    "DENY READ {pin} ON GRAPH orders TO clerk",
    "REVOKE LOAD ON ALL DATA FROM PUBLIC",
    "CREATE USER rita SET PASSWORD 'reads only' CHANGE NOT REQUIRED SET HOME DATABASE shop",
    "GRANT ROLE clerk TO rita",
]
CONTENT = [
    ("SHOW USERS", "system"),
    ("SHOW PRIVILEGES AS COMMANDS", "system"),
    ("SHOW ALIASES FOR DATABASE YIELD *", "system"),
    (
        "SHOW DATABASES YIELD * WHERE name <> 'system' RETURN DISTINCT name, access, defaultLanguage, options, "
        "requestedPrimariesCount, requestedSecondariesCount ORDER BY name",
        "system",
    ),
    ("SHOW CONSTRAINTS YIELD createStatement", "orders"),
    ("MATCH (c:Card) RETURN count(c), sum(c.pin), max(c.padding)", "orders"),
]


def rebuild(tmp_path, location, cards, env):
    with cluster(tmp_path / "old", 3, **env) as (uri, http), connect(uri) as admin:
        for statement in SETUP:
            rows(admin, statement)
        rows(admin, "CREATE CONSTRAINT FOR (c:Card) REQUIRE c.pin IS UNIQUE", "orders")
        backup = [BINARY, "backup", "--all", "--from", http, "--to-path", location, "--keep=1"]
        login = ["-u", "neo4j", "-p", PASSWORD]
        [first] = re.findall(r"^(.*): database orders", run(*backup, *login, env=env), re.MULTILINE)
        for start in range(0, cards, 1000):
            fill = "UNWIND range($n, $n + 999) AS i CREATE (:Card {pin: i, padding: [x IN range(1, 200) | rand()]})"
            rows(admin, fill, "orders", n=start)
        eventually(lambda: first not in run(*backup, *login, env=env))  # names differ from the next second on
        run(BINARY, "backup", "check", first, env=env, fails=True)
        by_alias = [BINARY, "backup", "distant", "--from", http, "--to-path", tmp_path / "single"]
        assert "database far-away" in run(*by_alias, *login)
        assert "403" in run(*backup, "-u", "rita", "-p", "reads only", env=env, fails=True)
        expected = [rows(admin, *query) for query in CONTENT]

    with cluster(tmp_path / "new", 3, "temporary", **env) as (uri, http):
        restore = [BINARY, "restore", "--to", http, "--from-path", location, "-u", "neo4j", "-p", "temporary"]
        assert "--replace neo4j" in run(*restore, env=env, fails=True)
        assert "no matching backup" in run(*restore, "--until=2001-01-01T00:00:00Z", env=env, fails=True)
        assert "2 users" in run(*restore, "--replace=neo4j", "--dry-run", env=env)
        run(*restore, "--replace=neo4j", env=env)
        with connect(uri) as admin, connect(uri, "reads only", "rita") as rita:
            assert eventually(lambda: [rows(admin, *query) for query in CONTENT]) == expected
            assert rows(rita, "MATCH (c:Card) RETURN count(c), count(c.pin)", "shop") == [[cards, 0]]


@pytest.mark.quick
def test_from_a_folder(tmp_path):
    rebuild(tmp_path, tmp_path / "nightly backups", 1000, {})


def test_from_s3(tmp_path, s3):
    rebuild(tmp_path, "s3://backups/prod eu", 20_000, s3)  # large enough for several parts
    wrong_key = s3 | {"AWS_SECRET_ACCESS_KEY": "wrong"}
    assert "signature" in run(BINARY, "restore", "--from-path=s3://backups", env=wrong_key, fails=True)
