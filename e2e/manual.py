"""Runs the code blocks of Markdown pages as a reader would, on the default ports.

    python3 e2e/manual.py README.md docs/tutorial.md

Every sh, python and cypher block must succeed. Shell variables carry over between blocks. A text block directly below
a block must appear in its output. Comments of the form <!-- test: VERB PATTERN --> say what the prose tells a reader:

    start [PATTERN]   the next block keeps running in a terminal of its own; wait until it prints the pattern
    await PATTERN     wait until the block started last prints the pattern from now on
    stop              press Ctrl-C in that terminal
    expect PATTERN    the output of the block above matches
    dry-run           the next block names other test suites: only check that make knows them
    until PATTERN     repeat the next block until its output matches
    scene NAME        bring about the fault of that name in scenes.py
"""
import contextlib
import os
import pathlib
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time

import scenes

ROOT = pathlib.Path(__file__).resolve().parent.parent
TIMEOUT = 600  # seconds for one step, which may include a build
STEP = re.compile(
    r"^<!-- test: (?P<verb>\S+) ?(?P<pattern>[^\n]*?) -->$"
    r"|^```(?P<language>\w*)\n(?P<code>.*?)^```$(?:\n```text\n(?P<output>.*?)^```$)?",
    re.M | re.S,
)
INTERPRETERS = {"python": "build/venv/bin/python -u -c", "cypher": "bin/graticule shell --format plain <<<"}


class Failure(Exception):
    pass


def wait_until(condition, timeout=TIMEOUT):
    deadline = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.05)
    return True


class Terminal:
    """One script in a process group of its own."""

    def __init__(self, script, folder):
        env = {k: v for k, v in os.environ.items() if not k.startswith(("NEO4J_", "GRATICULE_", "OTEL_"))}
        env["XDG_RUNTIME_DIR"] = str(folder)  # keeps `demo kill` away from any other demo
        self.process = subprocess.Popen(
            ["bash", "-e", "-o", "pipefail", "-c", script], cwd=folder, env=env, start_new_session=True,
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),  # background jobs inherit SIG_IGN
        )
        os.set_blocking(self.process.stdout.fileno(), False)
        self.output = ""

    def ended(self):
        """Collects new output. The pipe closes once the script and its children have exited."""
        while data := self.process.stdout.read():
            self.output += data.decode(errors="replace")
        return data is not None

    def finish(self):
        if not wait_until(self.ended) or self.process.wait() != 0:
            raise Failure(f"the block failed or timed out:\n{self.output}")

    def await_output(self, pattern):
        start, wanted = len(self.output), re.compile(pattern)
        wait_until(lambda: self.ended() or wanted.search(self.output, start))
        if not wanted.search(self.output, start):
            raise Failure(f"{pattern!r} was not printed:\n{self.output}")

    def check_running(self):
        if self.ended():
            raise Failure(f"a block that should keep running has ended:\n{self.output}")

    def stop(self):
        for sig in (signal.SIGINT, signal.SIGKILL):
            if not self.ended():
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(self.process.pid, sig)
                wait_until(self.ended, 60)
        self.process.wait()


class Reader:
    """Follows one page in a scratch folder that stands in for the repository."""

    def __init__(self, cleanup):
        self.cleanup = cleanup
        self.folder = pathlib.Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        (self.folder / "bin").symlink_to(ROOT / "bin")
        (self.folder / "variables").touch()
        self.running, self.output, self.blocks = [], "", 0
        self.pending = (None, "")
        self.scenes = scenes.Scenes(self.folder)
        cleanup.callback(self.scenes.close)

    def directive(self, verb, pattern):
        if verb in ("start", "dry-run", "until"):
            self.pending = (verb, pattern)
        elif verb == "scene":
            getattr(self.scenes, pattern.replace("-", "_"))()
        elif verb == "await":
            self.running[-1].await_output(pattern)
        elif verb == "stop":
            self.running.pop().stop()
        elif verb == "expect":
            self.expect(pattern)
        else:
            raise Failure(f"unknown directive {verb!r}")

    def expect(self, pattern):
        if not re.search(pattern, self.output):
            raise Failure(f"the output does not match {pattern!r}:\n{self.output}")

    def block(self, language, code):
        if language in INTERPRETERS:
            code = f"{INTERPRETERS[language]} {shlex.quote(code)}"
        elif language != "sh":
            raise Failure(f"cannot run a block of language {language!r}")
        (verb, pattern), self.pending = self.pending, (None, "")
        make = f"command make {'-n' if verb == 'dry-run' else ''} -C {shlex.quote(str(ROOT))}"
        script = f'. ./variables\nmake() {{ {make} "$@"; }}\nset -a\n{code}\n'
        terminal = Terminal(script if verb == "start" else script + "export -p > variables", self.folder)
        self.cleanup.callback(terminal.stop)
        if verb == "start":
            self.running.append(terminal)
            terminal.await_output(pattern)
        else:
            deadline = time.monotonic() + scenes.TIMEOUT
            while verb == "until" and wait_until(terminal.ended) and not re.search(pattern, terminal.output):
                if time.monotonic() > deadline:
                    raise Failure(f"the output never matches {pattern!r}:\n{terminal.output}")
                time.sleep(0.5)
                terminal = Terminal(script, self.folder)
                self.cleanup.callback(terminal.stop)
            terminal.finish()
        self.output = terminal.output
        self.blocks += 1

    def step(self, step):
        if step["verb"]:
            self.directive(step["verb"], step["pattern"])
        elif step["language"] not in ("text", "mermaid"):
            self.block(step["language"], step["code"])
            if step["output"]:
                self.expect(re.escape(step["output"]))
        for terminal in self.running:
            terminal.check_running()


def follow(page):
    text = pathlib.Path(page).read_text(encoding="utf-8")
    with contextlib.ExitStack() as cleanup:
        reader = Reader(cleanup)
        for step in STEP.finditer(text):
            try:
                reader.step(step)
            except Failure as failure:
                line = text.count("\n", 0, step.start()) + 1
                sys.exit(f"{page}:{line}: {failure}")
    if not reader.blocks:
        sys.exit(f"{page}: no code blocks")
    print(f"{page}: {reader.blocks} blocks passed", flush=True)


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
    for name in sys.argv[1:] or sys.exit(__doc__):
        follow(name)
