"""The local example from apply to destroy."""

import pytest
from clients import archive_and_restore, checked_load, connect, rows, write_and_read
from identities import LDAP_USER, backup_key, sign_on_inputs, whoami
from processes import BINARY, PASSWORD, eventually, free_ports, run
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
        # Two of three primaries give way to two new ones: the layout is sound, but the quorum's data would be deleted.
        moved = {"eu-west": regions["eu-west"] | {"primaries": 0}, "ap-south": regions["ap-south"]}
        tf.set(regions=moved | {"af-south": {"port": port + 300}, "sa-east": {"port": port + 100}})
        assert 'removed_servers = ["eu-west-primary-1","us-east-primary-1"]' in tf("plan", fails=True)
        tf.set(regions=regions)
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


@pytest.mark.parametrize("tool", ["terraform", "tofu"])
def test_replace_a_region_and_rotate_the_secret(tool, tmp_path):
    port = free_ports(400)
    regions = {"eu-west": {"port": port}, "us-east": {"port": port + 100}}
    tf = Workspace(tool, tmp_path, "examples/local")
    tf.edit("regions         = var.regions", "regions = var.regions\n# secrets")
    # The region that goes has the server of the provider's URI, and the new one sorts first.
    tf.set(regions=regions | {"ap-south": {"port": port + 200, "secondaries": 1}})
    try:
        tf("apply")
        outputs = tf.outputs()
        uri, password = outputs["endpoints"]["regional"]["eu-west"], outputs["admin_password"]
        with connect(uri, password) as admin, checked_load(admin, "orders"):
            tf.set(regions=regions | {"af-south": {"port": port + 300}}, removed_servers=["ap-south-primary-1"])
            tf("apply")
            names = ["af-south-primary-1", "eu-west-primary-1", "us-east-primary-1"]
            hosting = "SHOW SERVERS YIELD name, hosting RETURN name, 'orders' IN hosting ORDER BY name"
            assert rows(admin, hosting) == [[name, True] for name in names]
            assert sorted(path.name for path in (tf.path / ".graticule").iterdir()) == names
            assert tf.plan() == {}

            old = (tf.path / ".graticule/eu-west-primary-1/secret").read_text()
            tf.edit("# secrets", 'cluster_secret = "a-new-cluster-secret-for-the-tests"\n# secrets')
            assert "set accepted_secret" in tf("apply", fails=True)
            tf.edit("# secrets", f'accepted_secret = "{old}"')
            tf("apply")
            tf.edit(f'accepted_secret = "{old}"', "")
            tf("apply")
            assert not any(old in path.read_text() for path in tf.path.glob(".graticule/*/secrets.running"))
    finally:
        for log in tf.path.glob(".graticule/*/server.log"):
            (tmp_path / f"{log.parent.name}.log").write_bytes(log.read_bytes())
        tf("destroy")
    assert not (tf.path / ".graticule").exists()
    assert str(tf.path) not in run("ps", "-eww", "-o", "args")


def test_sign_on_and_keys(providers, tmp_path):
    """The module's inputs for them, and the provider's ways to take a token."""
    identity, recipient = backup_key(tmp_path)
    tf = Workspace("tofu", tmp_path, "modules/local")
    tf.set(
        binary=str(BINARY), regions={"eu": {"port": free_ports(90)}}, survive="none", admin_password=PASSWORD,
        backup_identity=identity.read_text(), **sign_on_inputs(providers),
    )
    try:
        tf("apply")
        uri = tf.outputs()["uri"]
        assert whoami(uri, providers) == ["ada", LDAP_USER]
        with connect(uri) as admin:
            archive_and_restore(admin, f"file://{tmp_path}/archive", recipient)

        inside, token = Workspace("tofu", tmp_path / "inside", "examples/provider"), providers.token()
        inside.env = {"NEO4J_URI": uri, "TF_VAR_clerk_password": PASSWORD, "NEO4J_TOKEN": token}
        inside("apply")
        inside.env["NEO4J_TOKEN"] = providers.token(seconds=-600)
        assert "TokenExpired" in inside("plan", fails=True)
        (tmp_path / "token").write_text(token + "\r\n")
        inside.edit('"graticule" {}', '"graticule" {\n# login\n}')
        previous = "# login"
        for login, error in {
            f'token = "{token}"': None,
            f'token_file = "{tmp_path}/token"': None,
            f'password = "{PASSWORD}"': None,
            f'token_file = "{tmp_path}/missing"': "no such file",
            f'token = "{token}"\npassword = "{PASSWORD}"': "set only one of",
        }.items():
            inside.edit(previous, previous := login)
            assert error in inside("plan", fails=True) if error else inside.plan() == {}
    finally:
        tf("destroy")


def reading_port(uri):
    with connect(uri, user="app") as driver:
        return write_and_read(driver, "orders")
