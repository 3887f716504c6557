"""The chart under a real kubelet, with a writer running. `make kubernetes-test`; the tests build on each other."""

import contextlib
import io
import json
import re
import subprocess
import threading
import time
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import neo4j
import pytest
from certificates import Authority
from clients import connect, rows
from kubelet import get
from one_node import NODE, OneNode, apply
from processes import BINARY, PASSWORD, ROOT, eventually, run

CHART = ROOT / "deploy/helm/graticule"
RELEASED = "e409760e"  # 0.3.0
PATIENCE = 600


class Writer(threading.Thread):
    """Repeats each write until it is acknowledged, and keeps the errors that the driver did not retry."""

    def __init__(self, driver: neo4j.Driver) -> None:
        super().__init__(daemon=True)
        self.driver, self.stop = driver, threading.Event()
        self.acknowledged, self.longest_pause = 0, 0.0
        self.errors: list[Exception] = []

    def run(self) -> None:
        last = time.monotonic()
        while not self.stop.wait(0.2):
            try:
                rows(self.driver, "MERGE (:Write {n: $n})", "neo4j", n=self.acknowledged)
            except Exception as error:
                self.errors.append(error)
                continue
            self.acknowledged += 1
            self.longest_pause, last = max(self.longest_pause, time.monotonic() - last), time.monotonic()


class Release:
    def __init__(self, name: str, directory: Path) -> None:
        self.name, self.host, self.ca = name, f"{name}.default.svc.cluster.local", directory / f"{name}.crt"
        self.killed: set[str] = set()  # pods whose hooks and containers the test ends itself
        self.selector = f"app.kubernetes.io/instance={name},app.kubernetes.io/component=server"
        files = Authority().issue(90 * 86400, [self.host])
        self.ca.write_text(files["ca"])
        pems = {"tls.crt": files["certificate"], "tls.key": files["private_key"], "ca.crt": files["ca"]}
        apply("Secret", f"{name}-tls", stringData=pems)
        apply("Secret", f"{name}-auth", stringData={"auth": f"neo4j/{PASSWORD}", "cluster-secret": f"the cluster secret of {name}" * 2})

    def install(self, chart: Path, image: str, **values: Any) -> None:
        small = {"resources": {"requests": {"cpu": "50m", "memory": "1Gi"}}}
        values |= {
            "image": image, "auth": {"existingSecret": f"{self.name}-auth"}, "tls": {"existingSecret": f"{self.name}-tls"},
            "primary": small | values.get("primary", {}), "secondary": small | {"replicas": 1},
            "analytics": small | {"replicas": 1}, "drainSeconds": 10,
        }
        run("helm", "install", self.name, chart, "-f-", input=json.dumps(values))
        self.settle()

    def upgrade(self, values: str) -> None:
        run("helm", "upgrade", self.name, CHART, "--reuse-values", f"--set={values}")
        self.settle()

    def pods(self) -> dict[str, Any]:
        return {pod["metadata"]["name"]: pod for pod in get("pods", "-l", self.selector)["items"]}

    def uids(self) -> set[str]:
        return {pod["metadata"]["uid"] for pod in self.pods().values()}

    def settled(self) -> bool:
        """Also ends the test if a container has restarted by itself."""
        pods = self.pods()
        for name, pod in pods.items():
            restarts = sum(status["restartCount"] for status in pod["status"].get("containerStatuses", []))
            if restarts and pod["metadata"]["uid"] not in self.killed:
                pytest.fail(f"{name} restarted:\n{run('kubectl', 'logs', '--previous', '--tail=20', name)}")
        sets = get("statefulsets", "-l", f"app.kubernetes.io/instance={self.name}")["items"]
        return len(pods) == sum(s["spec"]["replicas"] for s in sets) and all(
            s["status"].get("observedGeneration") == s["metadata"]["generation"]
            and s["status"].get("updatedReplicas") == s["spec"]["replicas"] for s in sets
        ) and all(is_ready(pod) for pod in pods.values())

    def settle(self) -> None:
        eventually(lambda: time.sleep(2) or self.settled(), PATIENCE)
        eventually(self.replicated, PATIENCE)
        events = get("events", "--field-selector=reason=FailedPreStopHook")["items"]
        failed = [e["involvedObject"] for e in events if e["involvedObject"]["name"].startswith(self.name)]
        assert not [pod["name"] for pod in failed if pod["uid"] not in self.killed], "a preStop hook failed"

    def replicated(self, *flags: str) -> str:
        primaries = [f"{pod['status']['podIP']}:7474" for name, pod in self.pods().items() if "primary" in name]
        return run(BINARY, "health", "--replicated", *flags, *primaries)

    def kill(self, names: list[str]) -> None:
        """The processes get no time to leave, and their pods return under new addresses."""
        pods = [pod for name, pod in self.pods().items() if name in names]
        self.killed |= {pod["metadata"]["uid"] for pod in pods}
        for pod in pods:
            container = pod["status"]["containerStatuses"][0]["containerID"].removeprefix("containerd://")
            run("ctr", "--namespace=k8s.io", "tasks", "kill", "--signal=SIGKILL", container)
        run("kubectl", "delete", "pod", "--grace-period=1", *names)

    @contextlib.contextmanager
    def written(self, crashes: bool = False) -> Iterator[neo4j.Driver]:
        """No acknowledged write may be lost. Only a crash may show the application an error."""
        with connect(f"neo4j+s://{self.host}", ca=self.ca) as driver:
            eventually(lambda: rows(driver, "MATCH (w:Write) DELETE w", "neo4j") == [])
            writer = Writer(driver)
            writer.start()
            try:
                eventually(lambda: writer.acknowledged)
                yield driver
                self.settle()
                before = writer.acknowledged
                eventually(lambda: writer.acknowledged > before)
            finally:
                writer.stop.set()
                writer.join()
            found = rows(driver, "MATCH (w:Write) WHERE w.n < $n RETURN w.n ORDER BY w.n", "neo4j", n=writer.acknowledged)
        print(f"{writer.acknowledged} writes, {len(writer.errors)} errors, longest pause {writer.longest_pause:.1f} s")
        assert found == [[n] for n in range(writer.acknowledged)]
        assert crashes or not writer.errors


def is_ready(pod: Any) -> bool:
    conditions = {c["type"]: c["status"] for c in pod["status"].get("conditions", [])}
    return conditions.get("Ready") == "True" and "deletionTimestamp" not in pod["metadata"]


def may_evict(pod: str) -> bool:
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}, "deleteOptions": {"dryRun": ["All"]}}
    command = ["kubectl", "create", f"--raw=/api/v1/namespaces/default/pods/{pod}/eviction", "-f-"]
    done = subprocess.run(command, input=json.dumps(eviction), capture_output=True, text=True)
    assert done.returncode == 0 or "disruption budget" in done.stderr, done.stderr
    return done.returncode == 0


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[OneNode]:
    with OneNode(tmp_path_factory.mktemp("node")) as running:
        running.start()
        running.import_server("localhost/graticule:new", BINARY)
        yield running
        print(run("kubectl", "get", "pods", "-o", "wide"))
        run("cp", "-r", "/var/log/pods", running.directory)


@pytest.fixture(scope="module")
def db(node: OneNode) -> Release:
    Path("/run/s3/backups").mkdir(parents=True)
    node.daemon("rclone", "--config=/dev/null", "serve", "s3", f"--addr={NODE}:9000", "--auth-key=dummy,dummy-secret", "/run/s3")
    for kind in ("ServiceMonitor", "PrometheusRule"):  # nothing acts on them
        schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        apply("CustomResourceDefinition", f"{kind.lower()}s.monitoring.coreos.com", "apiextensions.k8s.io/v1", spec={
            "group": "monitoring.coreos.com", "scope": "Namespaced", "names": {"kind": kind, "plural": f"{kind.lower()}s"},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
        })
    apply("ConfigMap", "import", data={"people.csv": "Ada\n"})
    linux = {"matchExpressions": [{"key": "kubernetes.io/os", "operator": "In", "values": ["linux"]}]}
    release, enabled = Release("db", node.directory), {"enabled": True}
    release.install(
        CHART, "localhost/graticule:new", serviceMonitor=enabled, prometheusRule=enabled, dashboards=enabled,
        ingress=enabled | {"host": "graph.test"}, commonLabels={"team": "graph"}, podLabels={"tier": "data"},
        primary={"affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [linux]}}}},
        extraVolumes=[{"name": "import", "configMap": {"name": "import"}}],
        extraVolumeMounts=[{"name": "import", "mountPath": "/import"}], settings={"server.directories.import": "/import"},
        backup={"destination": "s3://backups/db"},
        env={
            "AWS_ENDPOINT_URL_S3": f"http://{NODE}:9000", "AWS_ACCESS_KEY_ID": "dummy", "AWS_SECRET_ACCESS_KEY": "dummy-secret",
            "AWS_REGION": "us-east-1", "AWS_EC2_METADATA_DISABLED": "true",
        },
    )
    return release


def test_install(db: Release) -> None:
    with db.written() as driver:
        roles = "SHOW DATABASE neo4j YIELD role, currentStatus WHERE currentStatus = 'online' RETURN role, count(*) ORDER BY role"
        eventually(lambda: rows(driver, roles) == [["primary", 3], ["secondary", 2]])
        assert rows(driver, "LOAD CSV FROM 'file:///people.csv' AS row RETURN row[0]", "neo4j") == [["Ada"]]
        assert "Succeeded" in run("helm", "test", "db")
    assert len(get("pods", "-l", f"team=graph,tier=data,{db.selector}")["items"]) == 5
    assert get("prometheusrule", "db")["spec"]["groups"][0]["rules"]
    [dashboards] = get("configmaps", "-l", "grafana_dashboard=1,team=graph")["items"]
    assert "graticule" in {json.loads(text)["uid"] for text in dashboards["data"].values()}


def test_diagnose_from_a_pod(db: Release) -> None:
    command = "kubectl exec db-primary-0 -- graticule diagnose --auth-file /etc/graticule/auth --cpu-seconds 0 --to-path -"
    done = subprocess.run(command.split(), capture_output=True, check=True)
    assert b"5 of 5 servers answered. Problems: 0." in done.stderr
    assert sum(name.endswith("server.json") for name in zipfile.ZipFile(io.BytesIO(done.stdout)).namelist()) == 5


def test_scale_up_and_down(db: Release) -> None:
    before = db.uids()
    with db.written() as driver:
        db.upgrade("primary.replicas=5,secondary.replicas=2")
        rows(driver, "ALTER DATABASE neo4j SET TOPOLOGY 5 PRIMARIES 3 SECONDARIES WAIT")
        db.settle()
        decommission = "graticule decommission --auth-file /etc/graticule/auth --max-primaries 3 --max-secondaries 2 --wait 5m"
        run("kubectl", "exec", "db-primary-0", "--", *decommission.split(), "db-primary-3", "db-primary-4", "db-secondary-1")
        db.upgrade("primary.replicas=3,secondary.replicas=1")
    assert db.uids() == before


def test_back_up_and_restore(db: Release) -> None:
    with db.written() as driver:
        rows(driver, "CREATE (:Kept)", "neo4j")
        run("kubectl", "create", "job", "now", "--from=cronjob/db-backup")
        run("kubectl", "wait", "--for=condition=Complete", "--timeout=3m", "job/now")
        [file] = re.findall(r"s3://backups/db/neo4j-\S*\.backup", run("kubectl", "logs", "job/now"))
        rows(driver, "CREATE DATABASE restored TOPOLOGY 3 PRIMARIES OPTIONS {seedURI: $uri} WAIT", uri=file)
        assert rows(driver, "MATCH (k:Kept) RETURN count(k)", "restored") == [[1]]


def test_lose_a_volume(db: Release) -> None:
    """An eviction must be refused for as long as it would cost a quorum."""
    eventually(lambda: may_evict("db-primary-1"))
    with db.written(crashes=True):
        run("kubectl", "delete", "pvc", "--wait=false", "data-db-primary-0")
        db.kill(["db-primary-0"])
        eventually(lambda: not may_evict("db-primary-1"), 30)
        eventually(lambda: may_evict("db-primary-1"), PATIENCE)
        run("kubectl", "exec", "db-primary-0", "--", "graticule", "health", "--quorum", "--votes")
        db.replicated("--database=neo4j,restored")


@pytest.mark.parametrize("victims", ["db-primary-1", "db-primary-[02]", ".*"])
def test_kill(db: Release, victims: str) -> None:
    with db.written(crashes=True):
        db.kill([name for name in db.pods() if re.fullmatch(victims, name)])


def test_rolling_restart(db: Release) -> None:
    before = db.uids()
    with db.written():
        db.upgrade("podAnnotations.round=two")
    assert not db.uids() & before


def test_upgrade_from_the_last_release(node: OneNode, tmp_path: Path) -> None:
    run("helm", "uninstall", "db", "--ignore-not-found")  # frees the processors
    run("kubectl", "delete", "pods", "--all", "--grace-period=1")
    node.import_server("localhost/graticule:released", ROOT / f"build/graticule-{RELEASED}")
    run("git", "-C", ROOT, "archive", "-o", tmp_path / "chart.tar", RELEASED, "deploy/helm")
    run("tar", "-xf", "chart.tar", cwd=tmp_path)
    old = Release("old", tmp_path)
    old.install(tmp_path / "deploy/helm/graticule", "localhost/graticule:released")
    with old.written() as driver:
        level = "CALL dbms.cluster.formatLevel() YIELD clusterLevel RETURN DISTINCT clusterLevel"
        assert rows(driver, level) == [[3]]
        old.upgrade("image=localhost/graticule:new")
        eventually(lambda: rows(driver, level)[0][0] > 3)
        assert "Succeeded" in run("helm", "test", "old")
