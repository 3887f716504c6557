"""Checks that start no server."""

import re

import pytest
from processes import ROOT, run
from workspace import Workspace

CHART = ROOT / "deploy/helm/graticule"


@pytest.mark.quick
def test_format_and_shell_scripts():
    run("tofu", "fmt", "-check", "-recursive", ROOT / "terraform")
    scripts = [ROOT / "scripts" / name for name in ("dist", "image", "version", "deploy-test")]
    for pattern in ("terraform/modules/**/*.sh", "deploy/package/*.sh", "deploy/test/stubs/*"):
        scripts += ROOT.glob(pattern)
    run("shellcheck", *scripts)


@pytest.mark.quick
@pytest.mark.parametrize("module", ["config", "machines"])
def test_shared_module(module, tmp_path):
    package = tmp_path / "graticule_linux_amd64.tar.gz"
    package.touch()
    tofu = Workspace("tofu", tmp_path, f"modules/{module}")
    tofu.env["TF_VAR_package"] = str(package)
    assert "Success!" in tofu("test")


@pytest.mark.quick
def test_chart_values():
    run("helm", "lint", "--strict", CHART, "--set=auth.existingSecret=s,backup.destination=s3://b")
    template = ["helm", "template", "db", CHART, "--set=auth.existingSecret=s"]
    rendered = run(*template, "--set-json", 'settings={"a.size": 2000000000, "dbms.routing.default_router": "CLIENT"}')
    assert "a.size=2000000000" in rendered and "default_router=SERVER" not in rendered
    assert '"limits":{"memory":"8Gi"}' in run(*template, "--set=primary.resources.requests.memory=8Gi")
    balanced = run(*template, "--set=service.type=LoadBalancer,service.sourceRanges={10.0.0.0/8}")
    assert "sessionAffinity: None" in balanced and 'loadBalancerSourceRanges: ["10.0.0.0/8"]' in balanced
    for value, error in {
        "service.sourceRanges={10.0.0.0/8}": "LoadBalancer",
        "auth.existingSecret=": "auth.password",
        "primary.replicas=0": "1 to 11 primaries",
        "primaries=3": "primaries",
        "external.domain=db.test": "sourceRanges",
        "backup.recipients={AGE-SECRET-KEY-1}": "recipients",
        "backup.destination=/backups": "destination",
        "ingress.enabled=true": "ingress.host",
        "podLabels.tier=1": "podLabels",
    }.items():
        assert error in run(*template, f"--set={value}", fails=True)
    public = "--set=backup.destination=s3://b,tls.existingSecret=t,tls.privateCA=false,tls.serverName=db.example.com"
    assert "ca-file" not in run(*template, public) and "--from=https://db.example.com:7473" in run(*template, public)


@pytest.mark.quick
def test_scaling_changes_no_pod_template():
    def templates(counts):
        values = ",".join(f"{pool}.replicas={n}" for pool, n in zip(("primary", "secondary", "analytics"), counts, strict=True))
        rendered = run("helm", "template", "db", CHART, f"--set=auth.existingSecret=s,{values}")
        return re.findall(r"\n  template:\n(.*?)\n  volumeClaimTemplates:", rendered, re.DOTALL)

    assert len(templates([3, 1, 1])) == 3 and templates([3, 1, 1]) == templates([5, 2, 3])
    assert templates([3, 0, 0]) == templates([3, 1, 1])[:1]


def test_tflint():
    run("tflint", "--recursive", cwd=ROOT / "terraform")


@pytest.mark.parametrize("tool", ["terraform", "tofu"])
@pytest.mark.parametrize("cloud", ["aws", "gcp"])
def test_cloud_module(tool, cloud, network, package, tmp_path):
    Workspace(tool, tmp_path / "example", f"examples/{cloud}")("validate")
    module = Workspace(tool, tmp_path, f"modules/{cloud}")
    module.set(package=str(package))
    assert "Success!" in module("test")
