"""Stand-ins for the machines of a cloud module, which run its scripts unchanged."""

import contextlib
import re
from concurrent.futures import ThreadPoolExecutor

from hosts import Host
from processes import eventually

POLL = "systemctl start graticule-update.service 2>&1"
STATE = "/var/lib/graticule-update"
SCRIPT = "$(sha256sum < update.sh | cut -c -64)"
SETTLED = f"(cd {STATE}; grep -qsx waiting= reported && grep -qx script={SCRIPT} reported)"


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
