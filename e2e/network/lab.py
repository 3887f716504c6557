"""Machines for the cases of run.py: network namespaces around a router, and file systems on loop devices."""

import ctypes
import fcntl
import os
import signal
import socket
import stat
import struct
import subprocess
import sys
import threading
import time
import urllib.error
import urllib.request
from base64 import b64encode
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import neo4j

sys.path.append(str(Path(__file__).resolve().parents[1]))
from server_process import Process, start_server

LOGIN = ("neo4j", "network-test")
FS_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, 2
SYS_PIDFD_GETFD = 438


def sh(script: str) -> None:
    subprocess.run(["sh", "-ec", script], check=True, stdout=subprocess.DEVNULL)


def wait_for(what: str, seconds: float, condition: Callable[[], Any]) -> Any:
    """Returns the first true result. Errors of a connection or a query count as false."""
    deadline, last = time.monotonic() + seconds, None
    while time.monotonic() < deadline:
        try:
            if last := condition():
                return last
        except (OSError, neo4j.exceptions.Neo4jError, neo4j.exceptions.DriverError) as error:
            last = error
        time.sleep(0.2)
    raise AssertionError(f"not within {seconds:.0f} s: {what} (last: {last})")


class Volume:
    def __init__(self, path: Path, cleanup: ExitStack, kind: str) -> None:
        self.path = path
        sh(f"mkdir {path}; truncate -s 1G {path}.img; mkfs.{kind} -q {path}.img; mount -o loop {path}.img {path}")
        cleanup.callback(subprocess.run, ["umount", "--lazy", path], check=False)

    def fail(self) -> None:
        """Loses all that was not synced, and fails all later I/O."""
        assert self.path.is_mount()
        fd = os.open(self.path, os.O_RDONLY)
        fcntl.ioctl(fd, FS_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
        os.close(fd)

    def remount(self) -> None:
        sh(f"umount {self.path}; mount -o loop {self.path}.img {self.path}")

    def freeze(self, cleanup: ExitStack) -> None:
        assert self.path.is_mount()
        sh(f"fsfreeze --freeze {self.path}")
        cleanup.callback(sh, f"fsfreeze --unfreeze {self.path}")


class Machine:
    """Machine n runs the server dbN, in the networks 10.9.n.0/24 and fd09:n::/64 of the router's link toN."""

    def __init__(self, lab: "Lab", n: int, volume: bool) -> None:
        self.lab, self.n, self.name, self.binary = lab, n, f"db{n}", lab.binary
        self.home = lab.folder / self.name
        if volume:
            self.volume = Volume(self.home, lab.cleanup, lab.file_system)
        self.home.mkdir(exist_ok=True)
        self.settings: dict[str, object] = {"server.name": self.name, "server.region": f"region{n}"}
        self.names: dict[str, str] = {}  # what resolves differently here
        self.process: Process | None = None
        sh(f"""ip netns add m{n}; ip link add to{n} type veth peer name eth0 netns m{n}; ip link set to{n} up
            ip address add 10.9.{n}.1/24 dev to{n}; ip address add fd09:{n}::1/64 dev to{n} nodad""")
        lab.cleanup.callback(sh, f"ip link delete to{n}; ip netns delete m{n}")
        lab.cleanup.callback(self.kill)
        self.sh("ip link set lo up; ip link set eth0 gso_max_segs 1 up")  # so that single packets are lost
        self.readdress(2)

    def sh(self, script: str) -> None:
        sh(f"ip netns exec m{self.n} sh -ec '{script}'")

    def readdress(self, host: int) -> None:
        self.ip, self.ip6 = f"10.9.{self.n}.{host}", f"fd09:{self.n}::{host}"
        self.sh(f"""ip address flush dev eth0 scope global; ip address add {self.ip}/24 dev eth0
            ip address add {self.ip6}/64 dev eth0 nodad; ip route replace default via 10.9.{self.n}.1
            ip -6 route replace default via fd09:{self.n}::1""")

    def start(self) -> None:
        settings = {"server.default_advertised_address": self.name} | self.lab.settings | self.settings
        hosts = self.lab.folder / f"hosts{self.n}"
        prefix = ["ip", "netns", "exec", f"m{self.n}", "sh", "-ec", f'mount --bind {hosts} /etc/hosts; exec "$@"', "-"]
        self.process = start_server(
            self.home / "server.log", f"--data={self.home}/data", settings=settings, binary=self.binary, prefix=prefix,
            env={"PATH": os.environ["PATH"], "NEO4J_AUTH": "/".join(LOGIN)},
        )

    def kill(self) -> None:
        if self.process:
            self.process.stop(signal.SIGKILL)

    def exit_code(self) -> int | None:
        assert self.process
        return self.process.poll()

    def shrink_udp_buffers(self, size: int) -> None:
        """Sets them on the server's socket, because the sysctl that limits them is one for all namespaces."""
        assert self.process
        process, shrunk = os.pidfd_open(self.process.pid), 0
        for entry in Path(f"/proc/{self.process.pid}/fd").iterdir():
            if (fd := ctypes.CDLL(None).syscall(SYS_PIDFD_GETFD, process, int(entry.name), 0)) < 0:
                continue  # closed meanwhile
            if stat.S_ISSOCK(os.fstat(fd).st_mode):
                with socket.socket(fileno=os.dup(fd)) as s:
                    if s.type == socket.SOCK_DGRAM and s.getsockname()[1] == 6000:
                        s.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, size)
                        s.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, size)
                        shrunk += 1
            os.close(fd)
        os.close(process)
        assert shrunk == 1

    def diagnose(self) -> str:
        archive = self.lab.folder / f"{time.time_ns()}.zip"
        command = [self.binary, "diagnose", "--cpu-seconds=0", "--timeout=8s", f"--to-path={archive}"]
        command += ["-u", LOGIN[0], "-p", LOGIN[1], f"{self.ip}:7474"]
        done = subprocess.run(command, env={}, capture_output=True, text=True, check=True)
        return done.stdout + done.stderr

    def log(self) -> str:
        return (self.home / "server.log").read_text(errors="replace")

    def get(self, path: str) -> tuple[int, str]:
        login = {"Authorization": "Basic " + b64encode(":".join(LOGIN).encode()).decode()}
        request = urllib.request.Request(f"http://{self.ip}:7474{path}", headers=login)
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=5) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as refusal:
            return refusal.code, ""

    def metric(self, name: str, *labels: str) -> float:
        lines = [line for line in self.get("/metrics")[1].splitlines() if line.startswith(f"graticule_{name}")]
        return sum(float(line.split()[-1]) for line in lines if all(label in line for label in labels))

    def driver(self, scheme: str = "bolt") -> neo4j.Driver:
        return neo4j.GraphDatabase.driver(f"{scheme}://{self.ip}:7687", auth=LOGIN, connection_timeout=2)

    def query(self, text: str, database: str = "neo4j", **parameters: Any) -> list[list[Any]]:
        with self.driver() as driver, driver.session(database=database) as session:
            return session.run(text, parameters).values()


class Lab:
    """The machines of one case. The router is the namespace of this process, and so are the clients."""

    def __init__(self, binary: str, released: str, folder: Path, cleanup: ExitStack) -> None:
        self.binary, self.released, self.folder, self.cleanup = binary, released, folder, cleanup
        self.machines: list[Machine] = []
        self.file_system = "ext4"
        self.acknowledged: list[int] = []
        self.settings: dict[str, object] = {
            "server.cluster.secret": "the secret of the cluster in make network-test",
            "dbms.cluster.endpoints": "db1:6000,db2:6000,db3:6000",
            "server.default_listen_address": "0.0.0.0",
            "initial.dbms.default_primaries_count": 3,
            "initial.dbms.automatically_enable_free_servers": "true",
        }
        self.rules()

    def add(self, count: int = 3, volumes: bool = False) -> list[Machine]:
        added = [Machine(self, len(self.machines) + i + 1, volumes) for i in range(count)]
        self.machines += added
        self.publish()
        return added

    def far_apart(self) -> None:
        """Puts a round trip of 80 ms between all machines."""
        for m in self.machines:
            others = [other for other in self.machines if other is not m]
            m.settings["server.cluster.emulated_round_trips"] = ",".join(f"{other.ip}:6000=80ms" for other in others)

    def publish(self, address: Callable[[Machine], list[str]] = lambda m: [m.ip]) -> None:
        """Writes the names of the machines, for them and for the clients."""
        for at in self.machines:
            names = {m.name: address(m) for m in reversed(self.machines)} | {k: [v] for k, v in at.names.items()}
            lines = [f"{ip} {name}\n" for name, ips in names.items() for ip in ips]
            (self.folder / f"hosts{at.n}").write_text("".join(lines))
        Path("/run/hosts").write_text("".join(f"{m.ip} {m.name}\n" for m in reversed(self.machines)))

    def rules(self, forward: str = "", before: str = "", after: str = "") -> None:
        """Replaces the router's nftables rules: filters between machines, and NAT before and after routing."""
        ruleset = f"""flush ruleset
            table inet lab {{
                chain forward {{ type filter hook forward priority filter\n{forward}\n}}
                chain before {{ type nat hook prerouting priority dstnat\n{before}\n}}
                chain after {{ type nat hook postrouting priority srcnat\n{after}\n}}
            }}"""
        subprocess.run(["nft", "-f", "-"], input=ruleset + "\n", text=True, check=True)

    def start(self, machines: list[Machine] | None = None) -> Machine:
        """Starts machines, by default all, and returns the leader."""
        for m in machines or self.machines:
            m.start()
        return self.ready(machines)

    def ready(self, machines: list[Machine] | None = None) -> Machine:
        wait_for("all are ready", 60, lambda: all(m.get("/ready")[0] == 200 for m in machines or self.machines))
        return self.leader()

    def running(self) -> list[Machine]:
        return [m for m in self.machines if m.process and m.exit_code() is None]

    def leader(self, database: str = "neo4j") -> Machine:
        path = f"/db/{database}/cluster/writable"
        return wait_for("a leader", 30, lambda: [m for m in self.running() if m.get(path)[0] == 200])[0]

    def write(self, at: Machine, database: str = "neo4j", size: int = 1) -> int:
        """Writes a node with a new id, which it returns."""
        new = time.monotonic_ns()
        at.query("CREATE (:Write {id: $id, bytes: $bytes})", database, id=new, bytes=os.urandom(size))
        if database == "neo4j":
            self.acknowledged.append(new)
        return new

    def keep_writing(self, machines: list[Machine]) -> None:
        """Writes through the machines in turn until the case ends."""
        done = threading.Event()

        def loop(at: Machine) -> None:
            while not done.wait(0.1):
                try:
                    self.write(at)
                except (OSError, neo4j.exceptions.Neo4jError, neo4j.exceptions.DriverError):
                    pass  # not acknowledged

        for m in machines:
            threading.Thread(target=loop, args=[m], daemon=True).start()
        self.cleanup.callback(done.set)

    def converge(self, seconds: float = 15, database: str = "neo4j", machines: list[Machine] | None = None) -> None:
        """Checks that a new write reaches all replicas in time, and that each has every acknowledged write once."""
        machines, deadline = machines or self.machines, time.monotonic() + seconds
        new = wait_for("a write", seconds, lambda: self.write(machines[0], database, 5000))
        wanted = {new, *self.acknowledged} if database == "neo4j" else {new}

        def current(m: Machine) -> bool:
            assert m.exit_code() is None, f"{m.name} has exited"
            ids = [row[0] for row in m.query("MATCH (w:Write) RETURN w.id", database)]
            assert len(ids) == len(set(ids)), f"{m.name} has a write twice"
            return wanted <= set(ids)

        wait_for("all are current", max(deadline - time.monotonic(), 1), lambda: all(map(current, machines)))
