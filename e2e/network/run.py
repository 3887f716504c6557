"""Usage: run.py BINARY RELEASED_BINARY [PART_OF_A_NAME...]

Runs the cases in network, mount and process namespaces of its own, so that no packet leaves them and nothing outlives
the run. Needs Linux, root, iproute2, nftables, mkfs.ext4, mkfs.xfs and fsfreeze.
"""

import logging
import os
import sys
import tempfile
import time
import traceback
from collections.abc import Callable
from contextlib import ExitStack, suppress
from pathlib import Path

import addresses
import disks
import links
import rates
from lab import Lab, sh


def passes(name: str, case: Callable[[Lab], None], binary: str, released: str) -> bool:
    began = time.monotonic()
    with tempfile.TemporaryDirectory(dir="/run", ignore_cleanup_errors=True) as folder, ExitStack() as cleanup:
        lab = Lab(binary, released, Path(folder), cleanup)
        try:
            case(lab)
        except Exception:
            print(f"FAIL {name}\n{traceback.format_exc()}")
            for log in sorted(Path(folder).glob("*/server.log")):
                with suppress(OSError):  # of a volume that has failed
                    print(f"--- {log.parent.name}", *log.read_text(errors="replace").splitlines()[-40:], sep="\n")
            return False
    print(f"ok   {name} ({time.monotonic() - began:.0f} s)", flush=True)
    return True


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    if os.environ.get("NETWORK_TEST_INSIDE") != "1":
        namespaces = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
        os.execvpe("unshare", [*namespaces, sys.executable, *sys.argv], os.environ | {"NETWORK_TEST_INSIDE": "1"})
    binary, released, parts = os.path.abspath(sys.argv[1]), os.path.abspath(sys.argv[2]), sys.argv[3:] or [""]
    logging.getLogger("neo4j").setLevel(logging.CRITICAL)
    # /run is shared with the mount namespaces of the servers, so that a volume is unmounted there too.
    sh("""mount -t tmpfs tmpfs /run; mount --make-shared /run; ip link set lo up
        touch /run/hosts; mount --bind /run/hosts /etc/hosts; mount --make-private /etc/hosts
        sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1 net.ipv6.conf.default.accept_dad=0""")
    if Path("/etc/resolv.conf").exists():  # else it is a link into /run
        sh("mount --bind /dev/null /etc/resolv.conf")
    cases = {
        name.removeprefix("case_"): case
        for module in (addresses, disks, links, rates)
        for name, case in vars(module).items()
        if name.startswith("case_") and any(part in name for part in parts)
    }
    failed = [name for name, case in cases.items() if not passes(name, case, binary, released)]
    print(f"{len(cases) - len(failed)} of {len(cases)} cases passed", *failed)
    return 1 if failed or not cases else 0


if __name__ == "__main__":
    sys.exit(main())
