"""Point reads and durable commits beside Neo4j and a bare TCP echo: speed.py ECHO_PROGRAM [WARM_UP=100s] [ROUNDS=5]."""

import json
import statistics
import subprocess
import sys
from typing import Any

import servers


def bench(workload: str, clients: int, warm: str, rounds: str) -> list[dict[str, Any]]:
    """Return our result and Neo4j's."""
    command = [servers.BINARY, "bench", workload, "--json", "--password=", f"--clients={clients}", "--duration=1500ms"]
    command += [f"--uri=bolt://{servers.GRATICULE}", f"--compare=bolt://{servers.NEO4J}"]
    output = subprocess.check_output([*command, f"--warm={warm}", f"--rounds={rounds}"], text=True)
    return [json.loads(line) for line in output.splitlines()]


def report(what: str, ours: float, other: float, target: str) -> None:
    print(f"{what:<44} {ours:>10.6g} {other:>10.6g} {ours / other:>6.2f}  {target}", flush=True)


def main(echo: str, warm: str = "100s", rounds: str = "5") -> None:
    with servers.start("-Xmx2g", neo4j_storage="server.memory.pagecache.size=1g\n") as both:
        (both.folder / "seed.csv").write_text(":ID\n1\n")
        if not both.neo4j_import(["--nodes=seed.csv"]):  # which starts it
            raise SystemExit((both.folder / "log").read_text())
        print(f"{'':<44} {'Graticule':>10} {'other':>10} {'ratio':>6}  target")
        ours, theirs = bench("reads", 12, warm, rounds)
        echoes = statistics.median(float(subprocess.check_output([echo])) for _ in range(int(rounds)))
        report("point reads a second, beside the echo", ours["per_second"], echoes, ">= 0.55")
        report("point reads a second, beside Neo4j", ours["per_second"], theirs["per_second"], "")
        report("their p99 in ms, beside Neo4j", ours["p99_ms"], theirs["p99_ms"], "<= 0.5")
        for clients, target in ((64, ">= 4"), (1, ">= 2")):
            ours, theirs = bench("writes", clients, warm, rounds)
            report(f"commits a second of {clients}, beside Neo4j", ours["per_second"], theirs["per_second"], target)


if __name__ == "__main__":
    main(*sys.argv[1:])
