"""The scripts that the cloud modules render, run unchanged on stand-ins for their machines."""

import base64
import hashlib
import json
import re

import pytest
from clients import archive_and_restore, checked_load, connect, rows, write_and_read
from fleet import POLL, Fleet
from hosts import GATEWAY
from identities import backup_key
from processes import BINARY, ROOT, background, eventually, run
from workspace import Workspace


def next_version(package):
    """The same program in an archive with another hash: bytes 4 to 7 of a gzip file are a time stamp."""
    data = package.read_bytes()
    return data[:4] + b"\1\0\0\0" + data[8:]


@pytest.fixture(scope="module")
def aws(network, package, tmp_path_factory):
    """The AWS example without its secondaries, applied against moto and destroyed afterwards."""
    tmp_path = tmp_path_factory.mktemp("aws")
    with network.hosts_file.open("a") as hosts:
        print(GATEWAY, "123456789012.moto.test", file=hosts)  # S3 Control prefixes the account
    tf = Workspace("terraform", tmp_path, "examples/aws")
    tf.env = {"AWS_ENDPOINT_URL": f"http://{GATEWAY}:5000", "AWS_ENDPOINT_URL_S3_CONTROL": "http://moto.test:5000"}
    tf.edit('region = "eu-west-1"', 'region = "eu-west-1"\ns3_use_path_style = true')
    tf.edit("regions = {", 'force_destroy = true\nsettings = { "server.shutdown.drain_time" = "1s" }\nregions = {')
    identity, tf.recipient = backup_key(tmp_path)
    tf.edit("regions = {", f'backup_identity = file("{identity}")\nstandby_sources = ["s3://other"]\nregions = {{')
    tf.edit(", secondaries = 1", "")
    tf.set(package=str(package))
    with background(tmp_path / "moto.log", "python", ROOT / "deploy/test/aws_emulator.py", "-H", GATEWAY, "-p", 5000):
        eventually(lambda: run("ss", "-Hltn", "sport = 5000"))
        tf("apply")
        yield tf
        tf("destroy")
        assert tf.instances("aws_vpc") == {}


def test_aws_new_region_replaces_nothing(aws):
    aws.edit("regions = {", 'regions = {\nap-northeast-1 = { cidr = "10.4.0.0/20" }')
    plan = aws.plan()
    aws.edit('ap-northeast-1 = { cidr = "10.4.0.0/20" }', "")
    assert set(plan.values()) == {"create", "update"}, plan
    assert [action for address, action in plan.items() if ".aws_instance." in address] == ["create"]


def test_aws_refuses_to_delete_a_primary(aws):
    aws.edit("ap-south-1 =", "ap-northeast-1 =")
    refusal = aws("plan", fails=True)
    aws.edit("ap-northeast-1 =", "ap-south-1 =")
    assert 'removed_servers = ["ap-south-1-primary-1"]' in refusal


def test_aws_scripts(aws, network, package, tmp_path):
    outputs, ca = aws.outputs(), tmp_path / "ca.crt"
    ca.write_text(outputs["ca_certificate"])
    endpoints, password = outputs["endpoints"], outputs["admin_password"]

    with Fleet(network, tmp_path, "graph.example.internal", aws.env) as fleet:
        for name, instance in aws.instances("aws_instance").items():
            fleet.boot(name, instance["user_data"])
        fleet.converge()
        for uri in [endpoints["global"], endpoints["analytics"], *endpoints["regional"].values()]:
            with connect(uri, password, ca=ca) as driver:
                write_and_read(driver)

        with connect(endpoints["global"], password, ca=ca) as driver:
            archive_and_restore(driver, outputs["archive_uri"] + "/orders", aws.recipient)

        backups = fleet.on_all(lambda host: host.shell("systemctl start graticule-backup.service"))
        assert sum("/backups/neo4j-" in out and "/backups/system-" in out for out in backups) == 1

        (aws.path / package.name).write_bytes(next_version(package))
        aws.set(package=str(aws.path / package.name))
        applied = aws("apply")
        changed = set(re.findall(r"# module.cluster.(\w+)\S+ (?:will|must) be", applied))
        assert changed == {"aws_s3_object"}
        with connect(endpoints["global"], password, ca=ca) as driver, checked_load(driver):
            fleet.converge()
        fleet.assert_restarted_one_at_a_time()
        assert run(BINARY, "rollout", outputs["bucket_uri"], env=aws.env).count("nothing") == len(fleet.hosts)

        # What a server deletes stays as a version.
        bucket = outputs["bucket_uri"].removeprefix("s3://")
        run("aws", "s3", "rm", "--recursive", f"s3://{bucket}/backups", env=aws.env)
        versions = json.loads(run("aws", "s3api", "list-object-versions", "--bucket", bucket, env=aws.env))["Versions"]
        assert any(version["Key"].startswith("backups/neo4j-") for version in versions)


def test_gcp(network, package, tmp_path):
    tf = Workspace("terraform", tmp_path, "modules/gcp")
    tf.set(package=str(package), settings={"server.shutdown.drain_time": "1s"})
    events = map(json.loads, tf("test", "-verbose", "-json").splitlines())
    [state] = [event["test_state"] for event in events if event["type"] == "test_state"]
    outputs = {name: output["value"] for name, output in state["outputs"].items()}
    resources = state["root_module"]["resources"]

    def instances(address):
        return {r["index"]: r["values"] for r in resources if r["address"].startswith(address)}

    cloud, ca = tmp_path / "cloud", tmp_path / "ca.crt"
    ca.write_text(outputs["ca_certificate"])
    for folder in ("servers", "packages", "locks", "status", "secrets"):
        (cloud / folder).mkdir(parents=True)
    for name, version in instances("google_secret_manager_secret_version").items():
        (cloud / f"secrets/graticule-{name}").write_text(version["secret_data"])

    def publish(setting=""):
        """Writes the update scripts, as they would be with one more setting."""
        for script in instances("google_storage_bucket_object.update").values():
            text = script["content"]
            conf = re.search(r"graticule\.conf:([\w+/=]+)", text)[1]
            text = text.replace(conf, base64.b64encode(base64.b64decode(conf) + setting.encode()).decode())
            (cloud / script["name"]).write_text(text.replace("REVISION='", f"REVISION='{setting}"))

    publish()
    stored = cloud / f"packages/{hashlib.sha256(package.read_bytes()).hexdigest()}.tar.gz"
    boot_scripts = {n: vm["metadata"]["startup-script"] for n, vm in instances("google_compute_instance.").items()}
    with Fleet(network, tmp_path, "graph.test", {"FAKE_CLOUD": str(cloud)}) as fleet:
        for name, script in boot_scripts.items():
            fleet.boot(name, script)
        replaced = "us-east1-primary-1"
        stored.write_bytes(next_version(package))
        assert "did NOT match" in fleet.hosts[replaced].shell(POLL, fails=True)
        stored.write_bytes(package.read_bytes())
        fleet.converge()

        with connect(outputs["uri"], outputs["admin_password"], ca=ca) as driver, checked_load(driver):
            # A revision that cannot start takes down one server, and the next revision repairs it.
            before = fleet.pids()
            publish("db.transaction.timeout=soon")
            for _ in range(2):
                fleet.on_all(lambda host: host.shell(f"{POLL} || true"))
            assert sum(old != new for old, new in zip(before, fleet.pids(), strict=True)) == 1
            publish("db.transaction.timeout=1h")
            fleet.converge()
            assert not (cloud / "locks/restart").exists()

            # A new instance on the old volume is the same server.
            servers = rows(driver, "SHOW SERVERS YIELD serverId")
            fleet.hosts[replaced].close()
            fleet.boot(replaced, boot_scripts[replaced])
            fleet.converge()
            assert rows(driver, "SHOW SERVERS YIELD serverId") == servers
