"""Running the tools under test."""

import contextlib
import os
import socket
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
BINARY = ROOT / "bin/graticule"
PASSWORD = "password123"


def run(*command: object, fails: bool = False, env: dict[str, str] | None = None, **options: Any) -> str:
    """Returns the standard output; with fails, expects a failure and returns all output on one line."""
    done = subprocess.run(
        [str(word) for word in command], capture_output=True, text=True, timeout=1200,
        env=os.environ | (env or {}), **options,
    )
    output = done.stdout + done.stderr
    assert (done.returncode != 0) == fails, f"{command} exited with {done.returncode}:\n{output[-5000:]}"
    return " ".join(output.split()) if fails else str(done.stdout)


@contextlib.contextmanager
def background(log: Path, *command: object, env: dict[str, str] | None = None) -> Iterator[subprocess.Popen[bytes]]:
    with log.open("ab") as out:
        process = subprocess.Popen(
            [str(word) for word in command], stdout=out, stderr=out, cwd=log.parent, env=os.environ | (env or {})
        )
    try:
        yield process
    finally:
        process.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(10)
        process.kill()
        process.wait()


def eventually(condition: Callable[[], Any], timeout: float = 180) -> Any:
    """Polls until condition returns something true without raising."""
    deadline = time.monotonic() + timeout
    while True:
        try:
            result = condition()
            assert result, "the condition never held"
            return result
        except Exception:
            if time.monotonic() > deadline:
                raise
        time.sleep(0.5)


def free_ports(count: int) -> int:
    """Returns the first of count unused ports, below those that the kernel hands out."""
    for first in range(int(os.environ.get("DEPLOY_TEST_PORT", 24000)), 32000, count):
        with contextlib.suppress(OSError):
            for port in range(first, first + count):
                socket.create_server(("127.0.0.1", port)).close()
            return first
    raise OSError("no free ports")
