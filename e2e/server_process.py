"""Starts, waits for, signals and stops the real processes of tests, as internal/testing/process does for Go.

GRATICULE names the program (bin/graticule). Scripts in other folders append this one to sys.path.
"""

import contextlib
import os
import signal
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
BINARY = os.environ.get("GRATICULE", str(ROOT / "bin" / "graticule"))


class Process(subprocess.Popen[bytes]):
    """One run of any program. Its output is appended to log, and env is its whole environment.

    At the end of a `with` block it gets SIGTERM, and SIGKILL 10 s later.
    """

    def __init__(
        self, log: Path | str, command: Sequence[object], env: Mapping[str, str] | None = None, cwd: Path | None = None
    ) -> None:
        self.log = Path(log)
        with self.log.open("ab") as out:
            super().__init__([str(word) for word in command], stdout=out, stderr=out, env=env, cwd=cwd)

    def __exit__(self, *_: object) -> None:
        self.terminate()
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.wait(10)
        self.stop(signal.SIGKILL)

    def stop(self, how: signal.Signals = signal.SIGTERM) -> int:
        """Sends a signal unless the process has ended, and waits for its exit code."""
        self.send_signal(how)
        return self.wait()

    def wait_until(self, ready: Callable[[], object], seconds: float = 120, pause: float = 0.1) -> None:
        """Polls ready. If the process ends or the time passes first, it is killed and the error quotes its log."""
        deadline = time.monotonic() + seconds
        while not ready():
            if self.poll() is not None or time.monotonic() > deadline:
                cause = f"is not ready after {seconds} s" if self.returncode is None else f"exited with {self.returncode}"
                self.stop(signal.SIGKILL)
                raise RuntimeError(f"{self.args!r} {cause}:\n{self.log.read_text(errors='replace')[-3000:]}")
            time.sleep(pause)


def start_server(
    log: Path | str,
    *arguments: object,
    settings: Mapping[str, object] | None = None,
    binary: Path | str = BINARY,
    prefix: Sequence[str] = (),
    env: Mapping[str, str] | None = None,
    cwd: Path | None = None,
) -> Process:
    """Starts `graticule server` and does not wait for it. A prefix, such as `ip netns exec NAME`, must exec it."""
    flags = [f"--set={name}={value}" for name, value in (settings or {}).items()]
    return Process(log, [*prefix, binary, "server", *arguments, *flags], env, cwd)
