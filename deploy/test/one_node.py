"""A real Kubernetes of one node: control plane, kubelet, containerd, kube-proxy and CoreDNS. It needs sandbox.py."""

import contextlib
import hashlib
import io
import json
import os
import tarfile
from pathlib import Path
from typing import Any

from certificates import Authority
from processes import background, eventually, run

NODE, PODS, SERVICES = "10.77.0.1", "10.77.0.0/24", "10.78.0.0/24"
SOCKET = "/run/containerd/containerd.sock"


def apply(kind: str, name: str, api: str = "v1", **fields: Any) -> None:
    run("kubectl", "apply", "-f-", input=json.dumps({"apiVersion": api, "kind": kind, "metadata": {"name": name}, **fields}))


def tar(entries: dict[str, bytes | None]) -> bytes:
    """None is a folder of the servers' user."""
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        for name, content in entries.items():
            info = tarfile.TarInfo(name)
            info.mode, info.size = 0o755, len(content or b"")
            if content is None:
                info.type, info.uid, info.gid = tarfile.DIRTYPE, 65532, 65532
            archive.addfile(info, io.BytesIO(content or b""))
    return out.getvalue()


class OneNode(contextlib.ExitStack):
    def __init__(self, directory: Path) -> None:
        super().__init__()
        assert os.environ.get("NODE_STATE"), "a kubelet changes the machine: use `make kubernetes-test`"
        self.directory, tools = directory, Path(os.environ["DEPLOY_TOOLS"])
        self.runtime, self.kubeconfig = tools / "runtime", os.environ["KUBECONFIG"]
        os.environ["PATH"] = f"{tools}/kubernetes/bin:{self.runtime}/usr/bin:{self.runtime}/usr/sbin:{os.environ['PATH']}"

    def daemon(self, *command: object) -> None:
        process = self.enter_context(background(self.directory / f"{command[0]}.log", *command))
        self.callback(process.kill)

    def file(self, name: str, content: object) -> Path:
        path = self.directory / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(content if isinstance(content, str) else json.dumps(content))
        return path

    def start(self) -> None:
        bridge = f"link add pods up type bridge\naddress add {NODE}/24 dev pods\nroute add default dev pods\n"
        run("ip", "-batch", "-", input=bridge)
        for setting in ("ipv4/ip_forward", "bridge/bridge-nf-call-iptables"):
            Path("/proc/sys/net", setting).write_text("1")
        Path("/etc/resolv.conf").write_text(f"nameserver {NODE}\n")
        self.start_runtime()
        self.start_control_plane()
        self.start_node()
        for number in range(20):
            volume = Path(f"/var/lib/volumes/{number}")
            volume.mkdir(parents=True)
            anywhere = {"matchExpressions": [{"key": "kubernetes.io/os", "operator": "Exists"}]}
            apply("PersistentVolume", f"local-{number}", spec={
                "capacity": {"storage": "20Gi"}, "accessModes": ["ReadWriteOnce"], "local": {"path": str(volume)},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [anywhere]}},
            })
        run("kubectl", "label", "namespace", "default", "pod-security.kubernetes.io/enforce=restricted")
        eventually(lambda: run("kubectl", "wait", "--for=condition=Ready", "node/node"))

    def start_runtime(self) -> None:
        addresses = {"type": "host-local", "subnet": PODS, "gateway": NODE, "routes": [{"dst": "0.0.0.0/0"}]}
        plugin = {"type": "bridge", "bridge": "pods", "hairpinMode": True, "ipam": addresses}
        network = self.file("cni/pods.conflist", {"cniVersion": "1.0.0", "name": "pods", "plugins": [plugin]})
        self.daemon("containerd", "--config", self.file("containerd.toml", f"""
            version = 2
            [plugins."io.containerd.internal.v1.opt"]
              path = "/run/containerd/opt"
            [plugins."io.containerd.grpc.v1.cri"]
              sandbox_image = "localhost/pause:1"
              disable_apparmor = true
              disable_hugetlb_controller = true
              restrict_oom_score_adj = true
              cni.bin_dir = "{self.runtime}/usr/lib/cni"
              cni.conf_dir = "{network.parent}"
        """))
        eventually(lambda: run("ctr", "version"))
        pause = (self.runtime / "usr/bin/catatonit").read_bytes()
        self.import_image("localhost/pause:1", {"pause": pause}, {"Entrypoint": ["/pause", "-P"], "User": "65535"})

    def start_control_plane(self) -> None:
        pems = {name: self.file(f"{name}.pem", pem) for name, pem in Authority().issue(names=[NODE]).items()}
        self.file(self.kubeconfig, {
            "apiVersion": "v1", "kind": "Config", "current-context": "node",
            "clusters": [{"name": "node", "cluster": {"server": f"https://{NODE}:6443", "certificate-authority": str(pems["ca"])}}],
            "users": [{"name": "admin", "user": {"token": "dummy"}}],
            "contexts": [{"name": "node", "context": {"cluster": "node", "user": "admin"}}],
        })
        self.daemon("etcd", "--data-dir=/run/etcd")
        self.daemon(
            "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", f"--advertise-address={NODE}",
            f"--tls-cert-file={pems['certificate']}", f"--tls-private-key-file={pems['private_key']}",
            f"--token-auth-file={self.file('tokens.csv', 'dummy,admin,1,system:masters')}",
            f"--service-account-key-file={pems['certificate']}", f"--service-account-signing-key-file={pems['private_key']}",
            f"--service-account-issuer=https://{NODE}", f"--service-cluster-ip-range={SERVICES}",
            "--kubelet-preferred-address-types=InternalIP",
        )
        eventually(lambda: run("kubectl", "get", "--raw=/readyz"))
        flags = [f"--kubeconfig={self.kubeconfig}", "--leader-elect=false", "--secure-port=0"]
        self.daemon("kube-scheduler", *flags)
        self.daemon("kube-controller-manager", *flags, "--flex-volume-plugin-dir=/run/flex", "--node-monitor-grace-period=10m")

    def start_node(self) -> None:
        kubelet = self.file("kubelet.json", {
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "authentication": {"anonymous": {"enabled": True}, "webhook": {"enabled": False}},
            "authorization": {"mode": "AlwaysAllow"}, "containerRuntimeEndpoint": f"unix://{SOCKET}",
            "clusterDNS": [NODE], "clusterDomain": "cluster.local", "cgroupDriver": "cgroupfs", "failSwapOn": False,
            "protectKernelDefaults": True, "makeIPTablesUtilChains": False, "volumePluginDir": "/run/flex",
            # The machine's disk and limits are not the test's to manage.
            "evictionHard": {"memory.available": "50Mi"}, "imageGCHighThresholdPercent": 100, "oomScoreAdj": 0,
            "featureGates": {"KubeletInUserNamespace": True},
        })
        self.daemon("kubelet", f"--config={kubelet}", f"--kubeconfig={self.kubeconfig}", f"--node-ip={NODE}")
        self.daemon("kube-proxy", "--config", self.file("kube-proxy.json", {
            "apiVersion": "kubeproxy.config.k8s.io/v1alpha1", "kind": "KubeProxyConfiguration", "mode": "nftables",
            "clientConnection": {"kubeconfig": self.kubeconfig}, "clusterCIDR": PODS, "oomScoreAdj": 0,
            "conntrack": {"maxPerCore": 0, "tcpEstablishedTimeout": "0s", "tcpCloseWaitTimeout": "0s"},
        }))
        # Answers are cached for 30 s, as in the usual installations.
        zone = f"kubernetes cluster.local {{\nkubeconfig {self.kubeconfig}\nttl 30\n}}"
        self.daemon("coredns", "-conf", self.file("Corefile", f". {{\nbind {NODE}\ncache 30\n{zone}\n}}\n"))

    def import_image(self, name: str, files: dict[str, bytes | None], config: dict[str, Any]) -> None:
        layer = tar(files)
        rootfs = {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}
        architecture = run("dpkg", "--print-architecture").strip()
        description = {"os": "linux", "architecture": architecture, "config": config, "rootfs": rootfs}
        manifest = [{"RepoTags": [name], "Config": "image.json", "Layers": ["layer.tar"]}]
        archive = self.directory / "image.tar"
        archive.write_bytes(tar({
            "manifest.json": json.dumps(manifest).encode(), "image.json": json.dumps(description).encode(), "layer.tar": layer,
        }))
        run("ctr", "--namespace=k8s.io", "images", "import", archive)
        archive.unlink()

    def import_server(self, name: str, binary: Path) -> None:
        """An image with the files, user and environment of deploy/Dockerfile, which needs no container engine."""
        self.import_image(name, {"usr/bin/graticule": binary.read_bytes(), "data": None, "tmp": None}, {
            "User": "65532:65532", "Entrypoint": ["/usr/bin/graticule"], "Cmd": ["server"],
            "Env": ["PATH=/usr/bin", "NEO4J_server_directories_data=/data", "NEO4J_server_default__listen__address=0.0.0.0"],
        })
