"""Archives, restores and standbys through the provider, on two sites of one server each."""

import contextlib

import pytest
from clients import connect, rows
from identities import backup_key
from processes import PASSWORD, ROOT, eventually
from servers import cluster
from workspace import Workspace

ORDERS = 'graticule_database.all["orders"]'


class Site(Workspace):
    def __init__(self, stack, tool, directory, identity):
        super().__init__(tool, directory, "examples/site", ROOT / "deploy/test/standby.tf")
        uri, _ = stack.enter_context(cluster(directory / "cluster", 1, NEO4J_dbms_backup_identity__file=str(identity)))
        self.env = {"NEO4J_URI": uri, "NEO4J_PASSWORD": PASSWORD}
        self.driver = stack.enter_context(connect(uri))

    def apply(self, system=None, **databases):
        self.set(databases=databases, system=system or {})
        output = " ".join(self("apply").split())
        assert self.plan() == {}
        return output

    def refusal(self, command="plan", **databases):
        self.set(databases=databases)
        return self(command, fails=True)

    def order(self, number):
        rows(self.driver, "CREATE (:Order {id: $id})", "orders", id=number)

    def orders(self, database="orders"):
        query = "MATCH (o:Order) RETURN o.id ORDER BY o.id"
        return [number for [number] in self.driver.execute_query(query, database_=database, routing_="r").records]

    def archives(self):
        return dict(rows(self.driver, "CALL dbms.archive.status() YIELD database, encrypted"))


@pytest.fixture
def key(tmp_path):
    return backup_key(tmp_path)


@pytest.fixture(params=["terraform", pytest.param("tofu", marks=pytest.mark.quick)])
def site(request, key, tmp_path):
    with contextlib.ExitStack() as stack:
        yield lambda name: Site(stack, request.param, tmp_path / name, key[0])


def test_archive_and_restore(site, key, tmp_path):
    a, uri, recipients = site("a"), f"file://{tmp_path}/the archive/", [key[1]]
    orders = {"archive": uri, "days": 30, "recipients": recipients}
    system = {"users": {"archive": f"file://{tmp_path}/system", "recipients": recipients}}
    a.apply(system, orders=orders)
    assert a.archives() == {"orders": True, "system": True}
    a.order(1)
    [[txn]] = rows(a.driver, "CALL dbms.archive.flush('orders')")
    [[time]] = rows(a.driver, "RETURN toString(datetime())", "orders")
    a.order(2)

    restores = {"by-id": {"seed": uri, "until": txn + 1}, "by-time": {"seed": uri, "until": time}, "all": {"seed": uri}}
    restores = {name: options | {"protected": False} for name, options in restores.items()}
    assert "The cluster reports" in a.apply(system, orders=orders, **restores)
    assert [a.orders(name) for name in restores] == [[1], [1], [1, 2]]
    restores["all"]["until"] = time
    assert "is not restored" in a.apply(system, orders=orders, **restores)

    rows(a.driver, "ALTER DATABASE orders SET OPTION archiveRetention 'P30DT1H'")
    rows(a.driver, "ALTER DATABASE system REMOVE OPTION archiveURI")
    assert a.plan() == {ORDERS: "update", 'graticule_system_archive.all["users"]': "create"}
    a.apply(system, orders={"archive": uri})
    assert a.archives() == {"orders": False, "system": True}
    a.apply(orders={})
    assert a.archives() == {}

    rows(a.driver, "ALTER DATABASE orders SET OPTION archiveURI $uri", uri=uri)
    assert a.plan() == {}, "an archive that was set by hand stays"
    assert "archive_uri" in a.refusal(orders={"days": 3})


def test_switchover_and_failover(site, key, tmp_path):
    a, b = site("a"), site("b")
    a1, a2, b1 = (f"file://{tmp_path}/{name}" for name in ("a1", "a2", "b1"))
    active, standby = {"archive": a1, "recipients": [key[1]]}, {"pull": a1, "archive": b1}
    a.apply(orders=active)
    a.order(1)
    assert "remove promote" in b.refusal(orders=standby | {"promote": "fenced"})
    b.apply(orders=standby)
    eventually(lambda: b.orders() == [1])
    assert "still follows" in b.refusal(orders={"archive": b1})

    assert "was not promoted" in b.refusal("apply", orders=standby | {"promote": "planned"})
    a.order(2)
    a.apply(orders=active | {"read_only": True})
    assert "was promoted at transaction" in b.apply(orders=standby | {"promote": "planned"})
    b.order(3)
    eventually(lambda: b.archives() == {"orders": True})  # it has inherited the recipients
    assert "cannot be undone" in b.refusal(orders=standby)
    b.apply(orders={"archive": b1})

    # Failback discards the data of A.
    back = {"pull": b1, "archive": a2, "protected": False}
    assert "is protected" in a.refusal(orders=back)
    a.apply(orders=active | {"read_only": True, "protected": False})
    assert "new archive_uri" in a.refusal(orders=back | {"archive": a1})
    a.apply(orders=back)
    eventually(lambda: a.orders() == [1, 2, 3])

    # After a promotion by hand, the configuration that is behind must not bring the replica back.
    rows(a.driver, "CALL dbms.promoteReplicaDatabase('orders')")
    a.order(4)
    assert "has been promoted" in a.refusal(orders=back)
    a.apply(orders=back | {"promote": "unfenced"})
    assert a.orders() == [1, 2, 3, 4]

    b.apply(orders={"archive": b1}, spare={"pull": a2})
    b.apply(orders={"archive": b1}, spare={"pull": a2, "promote": "fenced"})
    eventually(lambda: rows(a.driver, "SHOW DATABASE orders YIELD access") == [["read-only"]])
