"""What a diagnostics archive holds, and what it must not."""

import gzip
import json
import re
import zipfile

import neo4j
import pytest
from clients import connect, rows
from processes import BINARY, run
from servers import cluster

PASSWORD, VALUE, NUMBER = "canary-password", "canary-value", 7356281904


@pytest.mark.quick
def test_archive_holds_no_secret_and_no_value(tmp_path):
    env = {
        "NEO4J_server_cluster_secret": "canary-cluster-secret-of-some-length",
        "NEO4J_db_logs_query_enabled": "VERBOSE", "AWS_SECRET_ACCESS_KEY": "canary-key",
    }
    with cluster(tmp_path / "cluster", 3, PASSWORD, **env) as (uri, http), connect(uri, PASSWORD) as driver:
        rows(driver, "CREATE USER rita SET PASSWORD 'canary-rita' CHANGE NOT REQUIRED")
        rows(driver, "CREATE CONSTRAINT FOR (c:Card) REQUIRE c.pin IS UNIQUE", "neo4j")
        create = f"CREATE (:Card {{pin: '{VALUE}', owner: $owner, number: {NUMBER}}})"
        rows(driver, create, "neo4j", owner=VALUE)
        with pytest.raises(neo4j.exceptions.ConstraintError, match=VALUE):
            rows(driver, create, "neo4j", owner=VALUE)
        with pytest.raises(neo4j.exceptions.DatabaseError, match="seed"):
            rows(driver, "CREATE DATABASE seeded OPTIONS {seedURI: $uri}", uri=f"http://u:canary@{http}/canary")
        for _ in range(4):  # a password typed as the user's name is logged with the lockout
            run(BINARY, "diagnose", "-u", "canary-typed", "-p", "wrong", http, fails=True)
        assert VALUE in "".join(log.read_text() for log in tmp_path.glob("cluster/*.log"))

        diagnose = [BINARY, "diagnose", "-u", "neo4j", "-p", PASSWORD, "--cpu-seconds=1", "--to-path", tmp_path]
        printed = run(*diagnose, http, "127.0.0.1:1")
    assert "3 of 4 servers answered" in printed and "127.0.0.1:1 is not in the archive" in printed

    with zipfile.ZipFile(re.search(r"Wrote (.*)", printed)[1]) as archive:
        files = {name: archive.read(name) for name in archive.namelist()}
    for name, content in files.items():
        content = gzip.decompress(content) if name.endswith(".pprof") else content
        assert b"canary" not in content and str(NUMBER).encode() not in content, name
    for file in ("server.json", "metrics.txt", "replicas.json", "cpu.pprof", "heap.pprof", "goroutine.pprof"):
        assert sum(name.endswith(file) for name in files) == 3
    assert len(json.loads(files["cluster/servers.json"])) == 3 and json.loads(files["cluster/events.json"])
    for report in (json.loads(content) for name, content in files.items() if name.endswith("/server.json")):
        assert report["settings"]["db.logs.query.enabled"] == "VERBOSE"
        assert any(entry["msg"] == "ready" for entry in report["log"])
