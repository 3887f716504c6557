"""Running the tools under test."""

import contextlib
import os
import socket
import subprocess
import sys
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2] / "e2e"))
from server_process import ROOT, Process, start_server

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


def background(log: Path, *command: object) -> Process:
    """Runs a tool in the folder of its log, until the end of a `with` block."""
    return Process(log, command, cwd=log.parent)


def server(log: Path, *arguments: object, settings: Mapping[str, object], env: dict[str, str] | None = None) -> Process:
    """The same for a Graticule server."""
    return start_server(log, *arguments, settings=settings, binary=BINARY, env=os.environ | (env or {}), cwd=log.parent)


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
