"""`sandbox.py COMMAND...` runs a command where a kubelet cannot affect the machine.

The command gets network, mount, PID, UTS, IPC and cgroup namespaces of its own, and cgroups below the caller's. There is
no route out, the kernel's global settings are read-only, and all processes end with the command.
"""

import contextlib
import os
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

from processes import eventually, run

CGROUPS = Path("/sys/fs/cgroup")
# The kubelet insists on these. It is shown files that hold them, and is told not to write any.
EXPECTED_SYSCTLS = {
    "vm/overcommit_memory": 1, "vm/panic_on_oom": 0, "kernel/panic": 10, "kernel/panic_on_oops": 1,
    "kernel/keys/root_maxkeys": 1000000, "kernel/keys/root_maxbytes": 25000000,
}


def hierarchies() -> dict[str, str]:
    """This process's cgroup by the mount options of its hierarchy, which are empty for cgroup v2."""
    return dict(line.split(":", 2)[1:] for line in Path("/proc/self/cgroup").read_text().splitlines())


def mount_point(options: str) -> Path:
    return CGROUPS / (options.removeprefix("name=") or "unified")


def remove_cgroup(group: Path) -> bool:
    for directory, _, _ in os.walk(group, topdown=False):
        os.rmdir(directory)
    return True


def outside(command: list[str]) -> int:
    if "memory" not in hierarchies():
        sys.exit("This test needs the cgroup v1 hierarchies: boot with systemd.unified_cgroup_hierarchy=0.")
    with contextlib.ExitStack() as stack:
        groups = [mount_point(o) / path.lstrip("/") / f"graticule-test-{os.getpid()}" for o, path in hierarchies().items()]
        for group in groups:
            group.mkdir()
            stack.callback(eventually, lambda group=group: remove_cgroup(group), 60)
            for inherited in ("cpuset.cpus", "cpuset.mems"):
                if (group / inherited).exists():
                    (group / inherited).write_text((group.parent / inherited).read_text())

        def join() -> None:
            for group in groups:
                (group / "cgroup.procs").write_text("0")

        state = stack.enter_context(tempfile.TemporaryDirectory(prefix="node-"))
        namespaces = ["--net", "--mount", "--pid", "--uts", "--ipc", "--cgroup", "--fork", "--kill-child", "--mount-proc"]
        child = subprocess.Popen(
            ["unshare", *namespaces, sys.executable, __file__, *command], preexec_fn=join,
            env=os.environ | {"DEPLOY_TEST_ISOLATED": "1", "NODE_STATE": state},
        )
        stack.callback(child.wait)
        stack.callback(child.kill)
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
        return child.wait()


def inside(command: list[str], state: Path) -> int:
    own = hierarchies()
    run("mount", "-t", "sysfs", "-o", "ro", "sysfs", "/sys")
    run("mount", "-t", "tmpfs", "tmpfs", CGROUPS)
    for options in own:
        kind = ["cgroup", "-o", f"none,{options}" if "=" in options else options] if options else ["cgroup2"]
        run("mount", "--mkdir", "-t", *kind, "cgroup", mount_point(options))
    for directory in Path("/proc/sys").iterdir():
        if directory.name != "net":  # which belongs to the network namespace
            run("mount", "--bind", "-o", "ro", directory, directory)
    files = {f"/proc/sys/{name}": f"{value}\n" for name, value in EXPECTED_SYSCTLS.items()} | {"/etc/resolv.conf": ""}
    for number, (path, content) in enumerate(files.items()):
        (state / f"file-{number}").write_text(content)
        run("mount", "--bind", state / f"file-{number}", path)
    for path in ("/var/lib", "/var/log"):
        (state / path[1:]).mkdir(parents=True)
        run("mount", "--bind", state / path[1:], path)
    run("mount", "-t", "tmpfs", "tmpfs", "/run")
    run("mount", "--make-rshared", "/")  # the kubelet wants that; unshare has cut the ties to the machine's mounts
    run("hostname", "node")
    run("ip", "link", "set", "lo", "up")
    child = os.spawnvp(os.P_NOWAIT, command[0], command)
    while True:  # as process 1, this also reaps the container shims
        pid, status = os.wait()
        if pid == child:
            return os.waitstatus_to_exitcode(status)


if __name__ == "__main__":
    sys.exit(inside(sys.argv[1:], Path(os.environ["NODE_STATE"])) if os.getpid() == 1 else outside(sys.argv[1:]))
