"""Run two Go test binaries in turns and compare their benchmarks: compare.py OLD NEW ROUNDS [test flags]."""

import statistics
import subprocess
import sys


def run(command: list[str], times: dict[str, list[float]]) -> None:
    output = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout
    for fields in map(str.split, output.splitlines()):
        unit = "cpu-ns/op" if "cpu-ns/op" in fields else "ns/op"
        if unit in fields:
            times.setdefault(fields[0], []).append(float(fields[fields.index(unit) - 1]))


def main() -> None:
    old_binary, new_binary, rounds, *flags = sys.argv[1:]
    old: dict[str, list[float]] = {}
    new: dict[str, list[float]] = {}
    for _ in range(int(rounds)):
        run([old_binary, "-test.run=^$", *flags], old)
        run([new_binary, "-test.run=^$", *flags], new)
    ratios = {name: statistics.median(new[name]) / statistics.median(old[name]) for name in old}
    for name, ratio in sorted(ratios.items(), key=lambda item: item[1]):
        print(f"{ratio:5.2f} {statistics.median(new[name]) / 1000:10.1f} µs  {name}")
    slower = sum(ratio > 1.1 for ratio in ratios.values())
    print(f"geometric mean {statistics.geometric_mean(ratios.values()):.2f}; {slower} of {len(ratios)} above 1.1")


if __name__ == "__main__":
    main()
