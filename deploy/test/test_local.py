"""The local example from apply to destroy."""

import pytest
from clients import checked_load, connect, rows, write_and_read
from processes import eventually, free_ports, run
from workspace import Workspace


@pytest.mark.parametrize("tool", ["terraform", pytest.param("tofu", marks=pytest.mark.quick)])
def test_lifecycle(tool, tmp_path):
    port = free_ports(400)
    regions = {
        "eu-west": {"port": port, "analytics": 1}, "us-east": {"port": port + 100}, "ap-south": {"port": port + 200},
    }
    tf = Workspace(tool, tmp_path, "examples/local")
    tf.set(regions=regions | {"us-east": {"port": port + 100, "primaries": 3}})
    assert "losing us-east leaves 2 of 5 primaries" in tf("plan", fails=True)

    tf.set(regions=regions)
    try:
        tf("apply")
        assert tf.plan() == {}
        outputs = tf.outputs()
        with connect(outputs["endpoints"]["analytics"], user="app") as driver:
            eventually(lambda: write_and_read(driver, "orders") == port + 60)

        with connect(outputs["endpoints"]["global"], outputs["admin_password"]) as admin:
            before = rows(admin, "SHOW SERVERS YIELD serverId")
            regions["af-south"] = {"port": port + 300}
            tf.set(regions=regions)
            with checked_load(admin, "orders"):
                tf("apply")
            after = rows(admin, "SHOW SERVERS YIELD serverId")
            assert len(after) == 5 and all(server in after for server in before)

        for region, uri in tf.outputs()["endpoints"]["regional"].items():
            eventually(lambda uri=uri, region=region: 0 <= reading_port(uri) - regions[region]["port"] < 90)
        assert tf.plan() == {}
    finally:
        for log in tf.path.glob(".graticule/*/server.log"):
            (tmp_path / f"{log.parent.name}.log").write_bytes(log.read_bytes())
        tf("destroy")
    assert not (tf.path / ".graticule").exists()
    assert str(tf.path) not in run("ps", "-eww", "-o", "args")


def reading_port(uri):
    with connect(uri, user="app") as driver:
        return write_and_read(driver, "orders")
