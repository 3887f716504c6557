"""Fixtures. Run the tests through scripts/deploy-test, which installs the tools."""

import os
from pathlib import Path

import pytest
from hosts import GATEWAY, Network
from identities import Providers
from processes import ROOT, background, eventually, run

CONTAINERS_CONF = """
[containers]
default_ulimits = ["nofile=16384:16384", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "file"
[network]
network_backend = "netavark"
network_config_dir = "/run/podman-networks"
"""


@pytest.fixture(scope="session", autouse=True)
def environment(tmp_path_factory):
    """Pinned tools, providers from a local mirror, and no way to find a real account or cluster."""
    tools, home = Path(os.environ["DEPLOY_TOOLS"]), tmp_path_factory.mktemp("tools")
    for provider in tools.glob("*/plugins/*/hashicorp/*/*/*"):
        host, *address = provider.parts[-5:]
        for registry in (host, host.replace("terraform.io", "opentofu.org")):
            directory = home.joinpath("mirror", registry, *address)
            directory.mkdir(parents=True, exist_ok=True)
            for file in provider.iterdir():
                (directory / file.name).symlink_to(file)
    mirrors = "".join(f'filesystem_mirror {{ path = "{p}" }}\n' for p in (home / "mirror", ROOT / "build/plugins"))
    (home / "terraformrc").write_text(f"provider_installation {{\n{mirrors}}}\n")
    for name in list(os.environ):
        if name.startswith(("AWS_", "GOOGLE_", "NEO4J_", "GRATICULE_", "OTEL_", "TF_", "DOCKER_", "CONTAINER_")):
            del os.environ[name]
    os.environ.update(
        PATH=f"{tools}/python/bin:{tools}/quick/bin:{tools}/full/bin:{os.environ['PATH']}",
        TF_CLI_CONFIG_FILE=f"{home}/terraformrc", TF_INPUT="0", CHECKPOINT_DISABLE="1",
        AWS_ACCESS_KEY_ID="dummy", AWS_SECRET_ACCESS_KEY="dummy-secret", AWS_DEFAULT_REGION="us-east-1",
        AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull, AWS_SHARED_CREDENTIALS_FILE=os.devnull,
        KUBECONFIG=f"{home}/kubeconfig", KUBECACHEDIR=f"{home}/kube", NO_PROXY="*", no_proxy="*",
    )


@pytest.fixture(scope="session")
def network(tmp_path_factory):
    assert os.environ.get("DEPLOY_TEST_ISOLATED"), "this test changes mounts and interfaces: use `make deploy-test`"
    return Network(tmp_path_factory.mktemp("network"))


@pytest.fixture(scope="session")
def package():
    return next(ROOT.glob("build/test-dist/*_linux_*.tar.gz"))


@pytest.fixture(scope="session")
def image(network, tmp_path_factory):
    """Builds the image with a Podman whose state is all in this run's own mounts."""
    directory = tmp_path_factory.mktemp("podman")
    for path in ("/run", "/dev/shm", "/var/lib/containers"):
        run("mount", "--mkdir", "-t", "tmpfs", "tmpfs", path)
    (directory / "containers.conf").write_text(CONTAINERS_CONF)
    os.environ.update(CONTAINERS_CONF=f"{directory}/containers.conf", STORAGE_DRIVER="vfs")
    run(ROOT / "scripts/image", env={"ENGINE": "podman", "VERSION": "0.0.1", "IMAGE": "localhost/graticule"})


@pytest.fixture
def s3(network, tmp_path):
    """A SeaweedFS server with the bucket `backups`. Yields the environment that reaches it."""
    env = {name: os.environ[name] for name in os.environ if name.startswith("AWS_")}
    env["AWS_ENDPOINT_URL_S3"] = f"http://{GATEWAY}:8333"
    flags = "-master.telemetry=false -master.volumeSizeLimitMB=64 -volume.max=30 -s3 -s3.port.iceberg=0".split()
    with background(tmp_path / "weed.log", "weed", "server", f"-dir={tmp_path}", f"-ip={GATEWAY}", *flags) as server:
        eventually(lambda: run("ss", "-Hltn", "sport = 8333"))
        eventually(lambda: run("aws", "s3", "mb", "s3://backups", env=env))
        yield env
        server.kill()


@pytest.fixture
def providers(network, tmp_path):
    with Providers(tmp_path / "providers") as running:
        yield running
