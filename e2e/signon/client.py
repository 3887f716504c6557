"""Logs in through OIDC and LDAP with the Python driver, and writes until a token has expired and been replaced."""

import json
import os
import time
import urllib.parse
import urllib.request

from neo4j import Driver, GraphDatabase, bearer_auth
from neo4j.auth_management import AuthManagers, ExpiringAuth

URI = os.environ["SIGNON_BOLT"]
tokens: list[str] = []


def fetch_token() -> ExpiringAuth:
    """Gives no expiry, so that only the server's TokenExpired makes the driver ask again."""
    form = {
        "grant_type": "password",
        "client_id": "graticule",
        "username": "ada",
        "password": os.environ["SIGNON_OIDC_PASSWORD"],
    }
    with urllib.request.urlopen(os.environ["SIGNON_TOKEN_ENDPOINT"], urllib.parse.urlencode(form).encode()) as response:
        tokens.append(json.load(response)["access_token"])
    return ExpiringAuth(bearer_auth(tokens[-1]))


def expect_user(driver: Driver, name: str, roles: list[str]) -> None:
    record = driver.execute_query("SHOW CURRENT USER").records[0]
    assert (record["user"], record["roles"]) == (name, roles), record


with GraphDatabase.driver(URI, auth=AuthManagers.bearer(fetch_token)) as oidc:
    expect_user(oidc, "ada", ["PUBLIC", "admin"])
    writes, before = 0, len(tokens)
    while len(tokens) == before:
        time.sleep(0.2)
        result = oidc.execute_query("CREATE (:Python {run: $run}) RETURN COUNT { (:Python {run: $run}) }", run=os.getpid())
        writes += 1
        assert result.records[0][0] == writes, result

with GraphDatabase.driver(URI, auth=("grace", os.environ["SIGNON_LDAP_PASSWORD"])) as ldap:
    expect_user(ldap, "grace", ["PUBLIC", "editor", "reader"])
