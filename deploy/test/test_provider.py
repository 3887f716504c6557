"""Every resource of the provider against a real cluster: create, drift, import, update, destroy."""

import json
import shutil

import pytest
from clients import connect, rows
from processes import PASSWORD, ROOT, eventually
from servers import cluster
from workspace import Workspace

IMPORT_IDS = {
    "graticule_database.orders": "orders",
    "graticule_database.local": "eu-only",
    "graticule_alias.shop": "shop",
    "graticule_composite_database.mall": "mall",
    "graticule_alias.constituent": "mall.orders",
    "graticule_role.support": "support",
    "graticule_user.clerk": "clerk",
    "graticule_grant.access": "support:GRANT ACCESS ON DATABASE orders",
    "graticule_grant.read": "support:GRANT MATCH {*} ON GRAPH orders",
    "graticule_grant.hide_pins": "support:DENY READ {pin} ON GRAPH orders NODES Card",
    "graticule_index.order_placed": "orders:order_placed",
    "graticule_index.text": "orders:it's `odd` \\u0060",
    "graticule_index.vector": "orders:vector",
    "graticule_constraint.order_id": "orders:order_id",
} | {f'graticule_constraint.kinds["{kind}"]': f"orders:{kind}" for kind in ("KEY", "NOT_NULL", "TYPE")}

DRIFT = {
    "graticule_database.orders": ("system", "ALTER DATABASE orders SET OPTION survive 'region'"),
    "graticule_database.local": ("system", "ALTER DATABASE `eu-only` SET ACCESS READ WRITE"),
    "graticule_alias.shop": ("system", "ALTER ALIAS shop SET DATABASE TARGET neo4j"),
    "graticule_composite_database.mall": ("system", "DROP COMPOSITE DATABASE mall CASCADE ALIASES"),
    "graticule_alias.constituent": ("system", "DROP ALIAS mall.orders IF EXISTS FOR DATABASE"),
    "graticule_user.clerk": ("system", "GRANT ROLE admin TO clerk"),
    "graticule_grant.read": ("system", "REVOKE MATCH {*} ON GRAPH orders NODES * FROM support"),
    "graticule_index.order_placed": ("orders", "DROP INDEX order_placed"),
    "graticule_constraint.order_id": ("orders", "DROP CONSTRAINT order_id"),
}


def cards(uri, password):
    with connect(uri, password, "clerk") as clerk:
        return rows(clerk, "MATCH (c:Card) RETURN c.number, c.pin", "shop")


@pytest.mark.parametrize("tool", ["terraform", pytest.param("tofu", marks=pytest.mark.quick)])
def test_resources(tool, tmp_path):
    tf = Workspace(tool, tmp_path, "examples/provider")
    shutil.copy(ROOT / "deploy/test/more_resources.tf", tf.path)
    state = tf.path / "terraform.tfstate"
    with cluster(tmp_path / "cluster", 3) as (uri, _), connect(uri) as admin:
        tf.env = {"NEO4J_URI": uri, "NEO4J_PASSWORD": PASSWORD, "TF_VAR_clerk_password": "first secret"}
        tf("apply")
        assert tf.plan() == {}
        assert "orders" in tf.outputs()["databases"]
        assert "first secret" not in state.read_text()
        rows(admin, "CREATE (:Card {number: 1, pin: 1234})", "orders")

        for database, statement in DRIFT.values():
            rows(admin, statement, database)
        privileges = rows(admin, "SHOW PRIVILEGES")
        assert tf.plan().keys() == DRIFT.keys()
        assert rows(admin, "SHOW PRIVILEGES") == privileges, "a plan must change nothing"
        tf("apply")
        eventually(lambda: cards(uri, "first secret") == [[1, None]])

        assert rows(admin, "SHOW DATABASE mall YIELD constituents LIMIT 1") == [[["mall.orders"]]]

        # A mode that is configured comes back, and one that is not is left alone.
        mode = "SHOW DATABASE $name YIELD options RETURN DISTINCT options.txLogEnrichment"
        rows(admin, "ALTER DATABASE `eu-only` REMOVE OPTION txLogEnrichment")
        rows(admin, "ALTER DATABASE orders SET OPTION txLogEnrichment 'FULL'")
        assert tf.plan() == {"graticule_database.local": "update"}
        tf("apply")
        assert [rows(admin, mode, name=name) for name in ("eu-only", "orders")] == [[["DIFF"]], [["FULL"]]]

        state.unlink()
        imports = tf.path / "imports.tf"
        imports.write_text("".join(f"import {{\nto = {to}\nid = {json.dumps(i)}\n}}\n" for to, i in IMPORT_IDS.items()))
        # An imported database starts out protected.
        assert tf.plan() == dict.fromkeys(IMPORT_IDS, "import") | {"graticule_database.local": "update"}
        tf.edit("var.clerk_password", "var.clerk_password\npassword_wo_version = 1")
        tf("apply")
        imports.unlink()

        assert "Database orders is protected" in tf("destroy", fails=True)
        assert tf.plan() == {}

        tf.env["TF_VAR_clerk_password"] = "second secret"
        tf.edit("password_wo_version = 1", "password_wo_version = 2")
        tf.edit('= "orders"', '= "orders"\ndeletion_protection = false\nsurvive = "server"')
        tf("apply")
        assert tf.plan() == {}
        eventually(lambda: cards(uri, "second secret") == [[1, None]])

        tf("destroy")
        assert rows(admin, "SHOW DATABASES YIELD name RETURN DISTINCT name ORDER BY name") == [["neo4j"], ["system"]]
        assert rows(admin, "SHOW USERS YIELD user") == [["neo4j"]]
