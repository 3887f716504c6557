"""The scripts that the cloud modules render, run unchanged on stand-ins for their machines."""

import base64
import contextlib
import hashlib
import json
import re
from concurrent.futures import ThreadPoolExecutor

import pytest
from clients import checked_load, connect, rows, write_and_read
from hosts import GATEWAY, Host
from processes import ROOT, background, eventually, run
from workspace import Workspace

POLL = "systemctl start graticule-update.service 2>&1"
SETTLED = "grep -qx \"REVISION='$(cat /var/lib/graticule-update/settled)'\" /var/lib/graticule-update/update.sh"


class Fleet(contextlib.ExitStack):
    def __init__(self, network, directory, domain, env):
        super().__init__()
        self.network, self.directory, self.domain, self.env = network, directory, domain, env
        self.hosts = {}

    def boot(self, name, script):
        """Starts a machine. Its data volume is a file that outlives it, and DNS stands in for the load balancers."""
        names = [f"{name}.{self.domain}"]
        if "analytics" not in name:
            names += [f"{name.rsplit('-', 2)[0]}.{self.domain}", self.domain]
        directory = self.directory / (f"{name}-replaced" if name in self.hosts else name)
        host = self.hosts[name] = self.enter_context(Host(self.network, directory, *names))
        host.env |= self.env
        host.shell(script)
        volume = self.directory / f"{name}.img"
        host.shell(f"""
            . /var/lib/graticule-update/cloud.sh
            truncate -s 2G {volume}; mkdir -p /dev/disk/by-id; ln -s {volume} $DEVICE
        """)

    def on_all(self, action):
        with ThreadPoolExecutor(len(self.hosts)) as pool:
            return list(pool.map(action, self.hosts.values()))

    def converge(self):
        """Fires all update timers at once, so that they race for the lock, then in turn until all have settled."""
        self.on_all(lambda host: host.shell(f"{POLL} || true"))
        retry = f"{SETTLED} || {POLL} || true; {SETTLED} || echo unsettled"
        eventually(lambda: "unsettled" not in "".join(host.shell(retry) for host in self.hosts.values()), 600)

    def pids(self):
        return self.on_all(lambda host: host.shell("cat /run/graticule.service.pid"))

    def assert_restarted_one_at_a_time(self):
        logs = "".join(self.on_all(lambda host: host.shell("cat /var/log/graticule.service.log")))
        events = [event for _, event in sorted(re.findall(r"time=(\S+) level=INFO msg=(ready|stopping)\b", logs))]
        assert events[len(self.hosts) :] == ["stopping", "ready"] * len(self.hosts)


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
    tf.edit('survive = "region"', 'survive = "region"\nforce_destroy = true')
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


def test_gcp(network, package, tmp_path):
    tf = Workspace("terraform", tmp_path, "modules/gcp")
    tf.set(package=str(package))
    events = map(json.loads, tf("test", "-verbose", "-json").splitlines())
    [state] = [event["test_state"] for event in events if event["type"] == "test_state"]
    outputs = {name: output["value"] for name, output in state["outputs"].items()}
    resources = state["root_module"]["resources"]

    def instances(address):
        return {r["index"]: r["values"] for r in resources if r["address"].startswith(address)}

    cloud, ca = tmp_path / "cloud", tmp_path / "ca.crt"
    ca.write_text(outputs["ca_certificate"])
    for folder in ("servers", "packages", "locks", "secrets"):
        (cloud / folder).mkdir(parents=True)
    for name, version in instances("google_secret_manager_secret_version").items():
        (cloud / f"secrets/graticule-{name}").write_text(version["secret_data"])

    def publish(setting=""):
        """Writes the update scripts, as they would be with one more setting."""
        for script in instances("google_storage_bucket_object.update").values():
            text = script["content"]
            conf = re.search(r"graticule\.conf:(\S+)", text)[1]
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
