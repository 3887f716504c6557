"""Checks a history that e2e/faults recorded: python3 e2e/check_history.py history.json"""

import collections
import json
import pathlib
import sys

import anomalies


def main(path: str) -> int:
    recorded = json.loads(pathlib.Path(path).read_text(encoding="utf-8"))
    transactions = [anomalies.Transaction(**t) for t in recorded["transactions"]]
    for t in transactions:
        t.after = [transactions[i] for i in t.after]
    problems = anomalies.History(transactions, recorded["lists"], recorded["sets"]).check()
    outcomes = collections.Counter(t.outcome for t in transactions)
    lost = sum(p.startswith("lost:") for p in problems)
    print(
        f"{outcomes[anomalies.DONE]} transactions acknowledged, {outcomes[anomalies.NOTHING]} refused, "
        f"{outcomes[anomalies.UNKNOWN]} unknown: {len(problems)} anomalies, {lost} lost writes"
    )
    for problem in sorted(problems, key=len)[:5]:
        print(problem)
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
