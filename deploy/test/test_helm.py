"""The chart against a real API server, scheduler and controllers, under the restricted Pod Security Standard."""

import contextlib
import json
import os
import re

import pytest
from clients import archive_and_restore, checked_load, connect, rows, write_and_read
from hosts import GATEWAY
from identities import LDAP_USER, SEARCH_PASSWORD, backup_key, whoami
from kubelet import ZONE_LABEL, Kubelet, get
from processes import BINARY, PASSWORD, ROOT, background, eventually, run

API_SERVER = f"""kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --cert-dir=certs
    --advertise-address={GATEWAY} --endpoint-reconciler-type=none --token-auth-file=tokens.csv
    --service-account-key-file=sa.key --service-account-signing-key-file=sa.key
    --service-account-issuer=https://localhost --service-cluster-ip-range=10.96.0.0/24
    --disable-admission-plugins=TaintNodesByCondition"""
CONTROLLERS = "--controllers=statefulset,persistentvolume-binder,job,disruption,garbagecollector"
SECRET = "a cluster secret for the tests"


def create(kind, metadata, api="v1", **fields):
    run("kubectl", "create", "-f-", input=json.dumps({"apiVersion": api, "kind": kind, "metadata": metadata, **fields}))


@pytest.fixture(scope="module")
def control_plane(network, tmp_path_factory):
    home = tmp_path_factory.mktemp("kubernetes")
    run("openssl", "genrsa", "-out", home / "sa.key", 2048)
    (home / "tokens.csv").write_text("dummy,admin,1,system:masters\n")
    for command in (
        f"set-cluster test --server=https://127.0.0.1:6443 --certificate-authority={home}/certs/apiserver.crt",
        "set-credentials test --token=dummy", "set-context test --cluster=test --user=test", "use-context test",
    ):
        run("kubectl", "config", *command.split())
    with contextlib.ExitStack() as stack:
        stack.enter_context(background(home / "etcd.log", "etcd"))
        stack.enter_context(background(home / "api.log", *API_SERVER.split()))
        eventually(lambda: run("kubectl", "get", "--raw=/readyz"))
        flags = [f"--kubeconfig={os.environ['KUBECONFIG']}", "--secure-port=0", "--leader-elect=false"]
        stack.enter_context(background(home / "controllers.log", "kube-controller-manager", CONTROLLERS, *flags))
        stack.enter_context(background(home / "scheduler.log", "kube-scheduler", *flags))
        for zone in "abc":
            capacity = {"cpu": "64", "memory": "256Gi", "pods": "99"}
            create("Node", {"name": zone, "labels": {ZONE_LABEL: zone}}, status={"capacity": capacity})
        for i in range(8):
            volume = {"capacity": {"storage": "20Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/none"}}
            create("PersistentVolume", {"name": f"volume-{i}"}, spec=volume)
        anything = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
        create(
            "CustomResourceDefinition", {"name": "servicemonitors.monitoring.coreos.com"}, "apiextensions.k8s.io/v1",
            spec={
                "group": "monitoring.coreos.com", "scope": "Namespaced",
                "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"},
                "versions": [{"name": "v1", "served": True, "storage": True, "schema": anything}],
            },
        )
        yield


@pytest.fixture
def kubelet(image, control_plane, network, tmp_path, request):
    namespace = request.node.name.removeprefix("test_").replace("_", "-")
    create("Namespace", {"name": namespace, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}})
    run("kubectl", "config", "set-context", "test", f"--namespace={namespace}")
    with Kubelet(network, tmp_path) as running:
        yield running


def install(release, **values):
    run("helm", "upgrade", "--install", release, ROOT / "deploy/helm/graticule", "-f-", input=json.dumps(values))


def test_one_release(kubelet, s3, providers, tmp_path):
    host, ca, key = "db.one-release.svc.cluster.local", tmp_path / "tls.crt", tmp_path / "tls.key"
    request = f"req -x509 -newkey rsa:2048 -nodes -subj /CN=db -addext subjectAltName=DNS:{host}"
    run("openssl", *request.split(), "-keyout", key, "-out", ca)
    files = {"tls.crt": ca.read_text(), "ca.crt": ca.read_text(), "tls.key": key.read_text()}
    create("Secret", {"name": "tls"}, stringData=files)
    identity, recipient = backup_key(tmp_path)
    create("Secret", {"name": "key"}, stringData={"identity": identity.read_text()})
    create("Secret", {"name": "ldap"}, stringData={"password": SEARCH_PASSWORD})
    create("Secret", {"name": "providers"}, stringData={"ca.crt": providers.ca})
    shared = {"accessModes": ["ReadWriteMany"]}
    volume = {"capacity": {"storage": "1Gi"}, "hostPath": {"path": "/none"}}
    create("PersistentVolume", {"name": "shared"}, spec=shared | volume)
    create("PersistentVolumeClaim", {"name": "shared"}, spec=shared | {"resources": {"requests": {"storage": "1Gi"}}})
    values = {
        "auth": {"password": PASSWORD, "clusterSecret": SECRET}, "tls": {"existingSecret": "tls"},
        "analytics": {"replicas": 1}, "zoneSpread": "DoNotSchedule", "serviceMonitor": {"enabled": True},
        "backup": {"destination": "s3://backups/helm", "recipients": [recipient]}, "env": s3, "drainSeconds": 1,
        "archive": {"identitySecret": "key", "existingClaim": "shared"},
        "signOn": {"ldapPasswordSecret": "ldap", "caSecret": "providers"},
        "networkPolicy": {"clients": [{"ipBlock": {"cidr": "10.0.0.0/8"}}]},
    }
    install("db", **values)
    eventually(kubelet.sync)
    eventually(lambda: get("pdb", "db-primary")["status"]["disruptionsAllowed"] == 1)
    with connect(f"neo4j+s://{host}", ca=ca) as driver:
        zones = "SHOW SERVERS YIELD zone, modeConstraint WHERE modeConstraint = 'PRIMARY' RETURN zone ORDER BY zone"
        assert rows(driver, zones) == [["a"], ["b"], ["c"]]
        eventually(lambda: write_and_read(driver))
        with checked_load(driver):
            install("db", **values, settings={"db.transaction.timeout": "1h"} | providers.settings)
            eventually(kubelet.sync, 600)  # four restarts in turn
        assert len(kubelet.started) == 8 and kubelet.most_primaries_stopping == 1
        assert rows(driver, "SHOW SETTINGS 'db.transaction.timeout' YIELD value", "neo4j") == [["1h"]]
        assert whoami(f"neo4j+s://{host}", providers, ca) == ["ada", LDAP_USER]
        archive_and_restore(driver, "file:///archives/orders", recipient)

    upgrade = ["helm", "upgrade", "db", ROOT / "deploy/helm/graticule", "--reuse-values"]
    assert "auth.acceptedSecret" in run(*upgrade, "--set=auth.clusterSecret=another", fails=True)

    run("kubectl", "create", "job", "now", "--from=cronjob/db-backup")
    [pod] = eventually(lambda: get("pods", "-l", "job-name=now")["items"])
    [file] = re.findall(r"s3://backups/helm/neo4j-.*\.backup", kubelet.start(pod))
    assert "encrypted" in run(BINARY, "backup", "check", file, env=s3, fails=True)
    run(BINARY, "backup", "check", file, "--identity-file", identity, env=s3)
    assert "identity" not in json.dumps(pod["spec"]["volumes"]), "the job needs no secret key"
    run("helm", "uninstall", "db")
    assert len(get("pvc")["items"]) == 5, "the data must outlive the release"


def test_release_per_region(kubelet):
    create("Secret", {"name": "shared"}, stringData={"auth": f"neo4j/{PASSWORD}", "cluster-secret": SECRET})
    hosts = {region: f"{region}-primary-0.db.test" for region in ("eu", "us", "ap")}
    for region, own in hosts.items():
        install(
            region, region=region, auth={"existingSecret": "shared"}, primary={"replicas": 1}, drainSeconds=1,
            seeds=[host for host in hosts.values() if host != own],
            external={"domain": "db.test", "sourceRanges": ["10.0.0.0/8"]},
        )
    eventually(kubelet.sync)
    run("kubectl", "rollout", "restart", "statefulset/eu-primary")
    eventually(kubelet.sync)
    for region, host in hosts.items():
        with connect(f"neo4j://{host}?region={region}") as driver:
            write_and_read(driver)
            assert sorted(rows(driver, "SHOW SERVERS YIELD region")) == [["ap"], ["eu"], ["us"]]
