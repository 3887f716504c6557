"""A stand-in for the kubelet and cluster DNS. It runs the pods that the real controllers create, in the real image."""

import base64
import contextlib
import json
import re
import urllib.request
from pathlib import Path
from typing import Any

from hosts import Host, Network
from processes import run

ZONE_LABEL = "topology.kubernetes.io/zone"


def get(*what: str) -> Any:
    return json.loads(run("kubectl", "get", "-o", "json", *what))


class Kubelet(contextlib.ExitStack):
    def __init__(self, network: Network, directory: Path) -> None:
        super().__init__()
        self.network, self.directory = network, directory
        self.hosts: dict[str, Host] = {}
        self.started: set[str] = set()
        self.most_primaries_stopping = 0

    def sync(self) -> bool:
        """Does one round of work, and returns whether all StatefulSets are ready and up to date."""
        pods = [p for p in get("pods", "-l", "app.kubernetes.io/component=server")["items"] if "nodeName" in p["spec"]]
        stopping = [p["metadata"]["name"] for p in pods if "deletionTimestamp" in p["metadata"]]
        self.most_primaries_stopping = max(self.most_primaries_stopping, sum("primary" in name for name in stopping))
        for pod in pods:
            self.host(pod)
        for pod in pods:
            if pod["metadata"]["name"] in stopping:
                self.stop(pod)
            elif pod["metadata"]["uid"] not in self.started:
                self.start(pod, "--detach")
            elif pod["status"]["phase"] != "Running":
                self.probe(pod)
        return all(
            s["status"].get("observedGeneration") == s["metadata"]["generation"]
            and s["status"].get("readyReplicas") == s["status"].get("updatedReplicas") == s["spec"]["replicas"]
            for s in get("statefulsets")["items"]
        )

    def host(self, pod: Any) -> Host:
        name = pod["metadata"]["name"]
        if name not in self.hosts:
            names = [name]
            for service in get("services")["items"]:
                meta, selector = service["metadata"], service["spec"].get("selector")
                if selector and selector.items() <= pod["metadata"]["labels"].items():
                    names.append(f"{meta['name']}.{meta['namespace']}.svc.cluster.local")
                    if meta["name"] == pod["spec"].get("subdomain"):
                        names.append(f"{name}.{names[-1]}")
                    names += [value for key, value in meta["annotations"].items() if key.startswith("external-dns")]
            self.hosts[name] = self.enter_context(Host(self.network, self.directory / name, *names))
            self.callback(run, "podman", "rm", "--force", "--ignore", "--time=0", name)
        return self.hosts[name]

    def start(self, pod: Any, *flags: str) -> str:
        name, spec, host = pod["metadata"]["name"], pod["spec"], self.host(pod)
        [container] = spec["containers"]
        fields = {"metadata.name": name, f"metadata.labels['{ZONE_LABEL}']": spec.get("nodeName", "")}
        env = {e["name"]: e.get("value", "") for e in container["env"]}
        for variable, source in ((e["name"], e["valueFrom"]) for e in container["env"] if "valueFrom" in e):
            if ref := source.get("configMapKeyRef"):
                env[variable] = get("configmap", ref["name"])["data"][ref["key"]]
            else:
                env[variable] = fields[source["fieldRef"]["fieldPath"]]
        paths = {}
        for volume in spec["volumes"]:
            claim = volume.get("persistentVolumeClaim", {}).get("claimName")
            path = self.directory / "claims" / claim if claim else host.directory / volume["name"]
            paths[volume["name"]] = path
            run("install", "-d", "-m", "770", "-g", spec["securityContext"]["fsGroup"], path)
            for source in volume.get("projected", {}).get("sources", []):
                data = get("secret", source["secret"]["name"])["data"]
                for item in source["secret"].get("items") or [{"key": key, "path": key} for key in data]:
                    (path / item["path"]).write_bytes(base64.b64decode(data[item["key"]]))
        self.started.add(pod["metadata"]["uid"])
        return run(
            "podman", "run", *flags, f"--name={name}", "--pull=never", "--read-only", "--read-only-tmpfs=false",
            "--cap-drop=all", f"--network=ns:/proc/{host.init.pid}/ns/net", f"--log-opt=path={host.directory}.log",
            f"--volume={self.network.hosts_file}:/etc/hosts",
            *(f"--volume={paths[m['name']]}:{m['mountPath']}" for m in container["volumeMounts"]),
            *(f"--env={key}={value}" for key, value in env.items()),
            container["image"], *(re.sub(r"\$\((\w+)\)", lambda m: env[m[1]], arg) for arg in container["args"]),
        )

    def probe(self, pod: Any) -> None:
        [container] = pod["spec"]["containers"]
        ports = {port["name"]: port["containerPort"] for port in container["ports"]}
        with contextlib.suppress(OSError):
            for kind in ("livenessProbe", "readinessProbe"):
                probe = container[kind]["httpGet"]
                url = f"http://{self.host(pod).address}:{ports[probe['port']]}{probe['path']}"
                urllib.request.urlopen(url, timeout=5).close()
            status = json.dumps({"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}})
            run("kubectl", "patch", "pod", pod["metadata"]["name"], "--subresource=status", "-p", status)

    def stop(self, pod: Any) -> None:
        name, [container] = pod["metadata"]["name"], pod["spec"]["containers"]
        if "lifecycle" in container:
            run("podman", "exec", name, *container["lifecycle"]["preStop"]["exec"]["command"])
        run("podman", "stop", "--time=60", name)
        run("podman", "rm", name)
        run("kubectl", "delete", "pod", name, "--force", "--wait=false")
