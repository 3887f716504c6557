"""Later applies to a running cluster, carried out by the generated scripts while a client writes."""

import functools
import hashlib
import http.server
import re
import ssl
import threading

import pytest
from certificates import Authority
from clients import checked_load, connect, rows
from cryptography import x509
from fleet import POLL, Fleet
from hosts import GATEWAY
from identities import LDAP_USER, backup_key, sign_on_inputs, whoami
from processes import BINARY, PASSWORD, ROOT, eventually, run
from workspace import Workspace

NEW_SECRET = "a-new-cluster-secret-for-the-tests"


def region(number, **counts):
    return {"primaries": 1, "secondaries": 0, "analytics": 0, "zones": ["a"], "cidr": f"10.{number}.0.0/20"} | counts


class Cloud:
    """Applies the module, then does to a folder and to the fleet what the cloud's resources would."""

    def __init__(self, directory, fleet, **inputs):
        self.bucket, self.fleet, self.inputs = directory / "cloud", fleet, inputs
        for folder in ("servers", "status", "dropped", "locks", "secrets"):
            (self.bucket / folder).mkdir(parents=True)
        self.tf = Workspace("tofu", directory, "examples/fleet", ROOT / "deploy/test/fleet.tf")

    def set(self, **changes):
        objects = [str(path.relative_to(self.bucket)) for path in self.bucket.glob("*/*")]
        self.tf.set(cluster=self.inputs | changes, objects=objects)

    def apply(self, **changes):
        self.inputs |= changes
        self.set()
        self.tf("apply")
        self.outputs = self.tf.outputs()["machines"]
        for name, value in self.outputs["secrets"].items():
            (self.bucket / f"secrets/test-{name}").write_text(value)
        for name, script in self.outputs["update_scripts"].items():
            (self.bucket / f"servers/{name}.sh").write_text(script)
            if name not in self.fleet.hosts:
                self.fleet.boot(name, self.outputs["boot_scripts"][name])
        for name in self.fleet.hosts.keys() - self.outputs["servers"].keys():
            (self.bucket / f"servers/{name}.sh").unlink()
            self.fleet.hosts.pop(name).close()

    def poll(self):
        """Fires each timer once, and returns the table of a rollout that has not ended."""
        self.fleet.on_all(lambda host: host.shell(f"{POLL} || true"))
        return run(BINARY, "rollout", self.bucket, fails=True)

    def converge(self):
        self.fleet.converge()
        assert run(BINARY, "rollout", self.bucket).count("nothing") == len(self.fleet.hosts)
        assert not (self.bucket / "locks/restart").exists()


@pytest.fixture(scope="module")
def cloud(network, package, tmp_path_factory):
    directory, authority = tmp_path_factory.mktemp("operations"), Authority()
    files = functools.partial(http.server.SimpleHTTPRequestHandler, directory=package.parent)
    with (
        http.server.ThreadingHTTPServer((GATEWAY, 0), files) as downloads,
        Fleet(network, directory, "graph.test", {"FAKE_CLOUD": str(directory / "cloud")}) as fleet,
    ):
        threading.Thread(target=downloads.serve_forever, daemon=True).start()
        cloud = Cloud(
            directory, fleet, tls=authority.issue(), regions={"eu": region(1), "us": region(2), "ap": region(3)},
            package=f"http://{GATEWAY}:{downloads.server_port}/{package.name}",
            package_sha256=hashlib.sha256(package.read_bytes()).hexdigest(),
        )
        cloud.authority, cloud.ca = authority, directory / "ca.crt"
        cloud.ca.write_text(authority.certificate)
        cloud.apply()
        cloud.converge()
        yield cloud
        downloads.shutdown()


@pytest.fixture
def driver(cloud):
    with connect("neo4j+s://graph.test", ca=cloud.ca) as driver:
        rows(driver, "MATCH (w:Write) DELETE w", "neo4j")
        with checked_load(driver):
            yield driver


def serves(cloud, tls):
    return all(
        ssl.get_server_certificate((host.address, 7473)) == tls["certificate"] for host in cloud.fleet.hosts.values()
    )


def test_certificate_expiry_and_repair(cloud, driver):
    pids, urls = cloud.fleet.pids(), [f"https://{name}.graph.test:7473" for name in cloud.fleet.hosts]
    health = [BINARY, "health", "--ca-file", cloud.ca, *urls]
    cloud.apply(tls=cloud.authority.issue(names=["graph.test"]))
    assert cloud.poll().count("hostname mismatch") == 3
    run(*health)

    cloud.apply(tls=cloud.authority.issue(seconds=40))
    cloud.converge()
    eventually(lambda: serves(cloud, cloud.inputs["tls"]))
    assert cloud.fleet.pids() == pids, "a certificate needs no restart"
    eventually(lambda: "certificate has expired" in run(*health, fails=True))
    metrics = cloud.fleet.hosts["eu-primary-1"].shell(f"curl -su neo4j:{PASSWORD} 127.0.0.1:7474/metrics")
    expiry = re.search(r'graticule_certificate_expiry_timestamp_seconds\{port="bolt"\} (\S+)', metrics)[1]
    leaf = x509.load_pem_x509_certificate(cloud.inputs["tls"]["certificate"].encode())
    assert float(expiry) == leaf.not_valid_after_utc.timestamp()

    cloud.apply(settings={"db.transaction.timeout": "1h"})
    assert "certificate has expired" in cloud.poll()
    cloud.apply(tls=cloud.authority.issue())
    cloud.converge()
    run(*health)
    assert rows(driver, "SHOW SETTINGS 'db.transaction.timeout' YIELD value", "neo4j") == [["1h"]]


def test_secret_rotation(cloud, driver):
    old, pids = cloud.outputs["secrets"]["cluster-secret"], cloud.fleet.pids()
    cloud.apply(cluster_secret=NEW_SECRET)
    assert cloud.poll().count("set accepted_secret") == 3 and cloud.fleet.pids() == pids

    cloud.apply(accepted_secret=old, environment={"OTEL_EXPORTER_OTLP_HEADERS": "authorization=Bearer token"})
    cloud.converge()
    assert not any(secret in path.read_text() for path in cloud.bucket.glob("servers/*") for secret in (old, "Bearer"))
    cloud.apply(accepted_secret=None)
    cloud.converge()
    for host in cloud.fleet.hosts.values():
        assert old not in host.shell("cat /etc/graticule/*")
        environment = host.shell("cat /proc/$(< /run/graticule.service.pid)/environ")
        assert "authorization=Bearer token" in environment and "accepted" not in environment


def test_bad_revision_and_repair(cloud, driver):
    """The server runs and is ready, but the status that the scripts read needs a login."""
    pids = cloud.fleet.pids()
    cloud.apply(settings={"dbms.security.cluster_status_auth_enabled": "true"})
    cloud.poll()
    table, holder = cloud.poll(), (cloud.bucket / "locks/restart").read_text().strip()
    assert table.count(f"{holder} to finish its restart") == 2 and "401" in table
    assert sum(old != new for old, new in zip(pids, cloud.fleet.pids(), strict=True)) == 1
    cloud.apply(settings={})
    cloud.converge()


def test_interrupted_installation_is_taken_back(cloud, driver):
    """The disk fills at each step of an installation, and the operator returns to the previous revision."""
    host, conf = cloud.fleet.hosts["eu-primary-1"], "cat /etc/graticule/graticule.conf"
    before, pids = host.shell(conf), cloud.fleet.pids()
    cloud.apply(settings={"db.transaction.timeout": "2h"})
    # The programs stay visible, and no new one fits.
    host.shell("""
        mkdir /usr/all /run/full; mount --bind /usr/bin /usr/all; mount -t tmpfs -o size=1m tmpfs /run/full
        ln -s /usr/all/* /run/full; mount --bind /run/full /usr/bin
    """)
    assert "No space left" in host.shell(POLL, fails=True)
    assert host.shell(conf) == before and host.shell("graticule version")
    host.shell("umount --lazy /usr/bin")

    host.shell("""
        cp /etc/systemd/system/graticule-update.service /usr/lib/systemd/system
        mount -t tmpfs -o size=4k tmpfs /etc/systemd/system; echo > /etc/systemd/system/ballast
    """)
    assert "No space left" in host.shell(POLL, fails=True)
    assert host.shell(conf) != before and cloud.fleet.pids() == pids
    host.shell("umount /etc/systemd/system")
    cloud.apply(settings={})
    cloud.converge()
    assert host.shell(conf) == before

    key = host.shell("cat /etc/graticule/tls-key; echo 'of a certificate that was taken back' > /etc/graticule/tls-key")
    host.shell(POLL)
    assert host.shell("cat /etc/graticule/tls-key") == key


def test_sign_on_and_encrypted_backups(cloud, driver, providers, tmp_path):
    identity, recipient = backup_key(tmp_path)
    cloud.apply(**sign_on_inputs(providers), backup_identity=identity.read_text(), recipients=[recipient])
    cloud.converge()
    assert not any(identity.read_text().split()[-1] in path.read_text() for path in cloud.bucket.glob("servers/*"))
    assert whoami("neo4j+s://graph.test", providers, cloud.ca) == ["ada", LDAP_USER]

    host = cloud.fleet.hosts["ap-primary-1"]
    [file] = re.findall(r"^(.*): database neo4j", host.shell("systemctl start graticule-backup.service"), re.MULTILINE)
    assert "encrypted" in host.shell(f"graticule backup check {file}", fails=True)
    host.shell(f"install -o graticule {file} /var/lib/graticule/seed")
    with connect("bolt+s://ap-primary-1.graph.test", ca=cloud.ca) as direct:
        rows(direct, "CREATE DATABASE copy OPTIONS {seedURI: 'file:///var/lib/graticule/seed'} WAIT")
    assert rows(driver, "MATCH (w:Write) RETURN count(w) > 0", "copy") == [[True]]
    rows(driver, "DROP DATABASE copy")

    cloud.apply(settings={}, ldap_password=None, provider_ca=None, backup_identity=None, recipients=[])
    cloud.converge()
    assert not {"ldap-password", "backup-identity"} & set(host.shell("ls /etc/graticule").split())


def test_region_is_dropped_before_its_volume_goes(cloud, driver):
    replaced = {"eu": region(1), "us": region(2), "af": region(4)}
    cloud.set(regions=replaced)
    assert 'removed_servers = ["ap-primary-1"]' in cloud.tf("plan", fails=True)
    cloud.set(regions=replaced, removed_servers=["ap-primary-1"])
    assert "has not dropped ap-primary-1" in cloud.tf("plan", fails=True)

    cloud.apply(regions=replaced | {"ap": region(3), "us": region(2, secondaries=1)}, removed_servers=["ap-primary-1"])
    cloud.converge()
    # A change of mind comes too late, and the status says what to do.
    cloud.apply(removed_servers=[])
    cloud.fleet.hosts["ap-primary-1"].shell(POLL, fails=True)
    assert "put it back into removed_servers" in run(BINARY, "rollout", cloud.bucket, fails=True)
    cloud.inputs["removed_servers"] = ["ap-primary-1"]
    cloud.apply(regions=replaced)
    cloud.converge()
    servers = rows(driver, "SHOW SERVERS YIELD name, health, hosting WHERE 'neo4j' IN hosting RETURN name, health")
    assert sorted(servers) == [[f"{name}-primary-1", "Available"] for name in sorted(replaced)]
    assert len(rows(driver, "SHOW SERVERS")) == 3, "the secondary is dropped without being named"
