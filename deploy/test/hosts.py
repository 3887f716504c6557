"""Stand-ins for machines: namespaces on a bridge, each with its own view of the system directories."""

import itertools
import os
import subprocess
from pathlib import Path
from typing import Any

from processes import ROOT, run

GATEWAY = "10.99.0.1"
SETUP = """
for d in etc usr var; do
  mkdir $d $d.work
  mount -t overlay overlay -o "lowerdir=/$d,upperdir=$PWD/$d,workdir=$PWD/$d.work" /$d
done
mount --bind "$1" /etc/hosts
mkdir dev && mount -t tmpfs tmpfs dev
cp -a /dev/{null,zero,random,urandom,fd,loop*} dev
mount --move dev /dev
mount -t tmpfs tmpfs /run
echo ready
read -r
"""


class Network:
    def __init__(self, directory: Path) -> None:
        self.numbers = itertools.count(2)
        self.hosts_file = directory / "hosts"
        self.hosts_file.write_text("127.0.0.1 localhost\n")
        run("mount", "--bind", self.hosts_file, "/etc/hosts")
        run("ip", "-batch", "-", input=f"link add lan up type bridge\naddress add {GATEWAY}/24 dev lan\n")


class Host:
    """Closing it ends every process on the host, since it has a PID namespace of its own."""

    def __init__(self, network: Network, directory: Path, *names: str) -> None:
        number = next(network.numbers)
        self.address = f"10.99.0.{number}"
        self.directory = directory
        self.env = {"PATH": f"{ROOT}/deploy/test/stubs:{os.environ['PATH']}"}
        directory.mkdir(parents=True)
        unshare = ["unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc"]
        self.init = subprocess.Popen(
            [*unshare, "bash", "-ec", SETUP, "-", str(network.hosts_file)],
            cwd=directory, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
        )
        assert self.init.stdout and self.init.stdout.readline() == b"ready\n"
        pid = self.init.pid
        self.enter = ["nsenter", f"--target={pid}", "--net", "--mount", f"--pid=/proc/{pid}/ns/pid_for_children"]
        run(*f"ip link add host{number} up master lan type veth peer name eth0 netns {pid}".split())
        self.shell(f"ip link set lo up; ip link set eth0 up; ip address add {self.address}/24 dev eth0")
        self.hosts_file, self.record = network.hosts_file, f"{self.address} {' '.join(names)}\n"
        with self.hosts_file.open("a") as file:
            file.write(self.record)

    def shell(self, script: str, **options: Any) -> str:
        return run(*self.enter, "bash", "-ec", script, env=self.env, **options)

    def close(self) -> None:
        if self.init.poll() is None:
            self.init.communicate()
            self.hosts_file.write_text(self.hosts_file.read_text().replace(self.record, ""))

    def __enter__(self) -> "Host":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()
