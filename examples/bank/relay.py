"""Delivers the messages in the outboxes of all shards. docs/shard-transfers.md explains it.

It keeps no state, so it may be killed at any time, and several may run at once. GRATICULE names the program.
"""
import json
import logging
import os
import subprocess
import sys
from collections import defaultdict
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from bank import Bank

# Where the account is not, or not yet, the credit goes on to the shard that its stub names.
CREDIT = """
MERGE (a:Account {id: $m.account}) ON CREATE SET a.movedTo = $source
WITH a
CALL (a) {
  WITH a WHERE a.movedTo IS NULL AND NOT EXISTS { (:Booking {id: $m.booking}) }
  SET a.balance = a.balance + $m.amount
  CREATE (a)-[:BOOKED]->(:Booking {id: $m.booking, amount: $m.amount})
}
WITH a, $m AS m WHERE a.movedTo IS NOT NULL
CREATE (forwarded:Outbox) SET forwarded = m {.*, id: randomUUID(), shard: a.movedTo}
"""

ARRIVE = """
MERGE (a:Account {id: $m.account})
WITH a WHERE coalesce(a.moves, 0) < $m.moves
SET a.balance = $m.balance, a.moves = $m.moves, a.movedTo = null
FOREACH (i IN range(0, size($m.bookings) - 1) |
  CREATE (a)-[:BOOKED]->(:Booking {id: $m.bookings[i], amount: $m.amounts[i]}))
"""

FOLLOW = ["cdc", "bank", "--snapshot", "--mark-progress", "1s", "--selectors", '{"select": "n", "labels": ["Outbox"]}']


class Relay:
    def __init__(self) -> None:
        self.bank = Bank()
        # Each shard has its own workers, so that one that is down does not hold up the others.
        self.workers: dict[str, ThreadPoolExecutor] = defaultdict(lambda: ThreadPoolExecutor(4))
        self.tasks: dict[str, list[Future[str | None]]] = defaultdict(list)  # by the shard whose outbox they are for

    def deliver(self, source: str, message: dict[str, Any]) -> str:
        statement = {"credit": CREDIT, "account": ARRIVE}[message["kind"]]
        self.bank.run(message["shard"], statement, key=message["id"], m=message, source=source)
        return str(message["id"])

    def delete(self, source: str, ids: list[str]) -> None:
        self.bank.run(source, "MATCH (m:Outbox) WHERE m.id IN $ids DELETE m", ids=ids)

    def take(self, line: dict[str, Any]) -> None:
        source = line["constituent"]
        if "mark" in line:  # once a second: delete what was delivered, and raise what has failed
            done = {task for task in self.tasks[source] if task.done()}
            self.tasks[source] = [task for task in self.tasks[source] if task not in done]
            if ids := [delivered for task in done if (delivered := task.result())]:
                self.tasks[source].append(self.workers[source].submit(self.delete, source, ids))
        elif line["event"]["operation"] == "c":
            message = line["event"]["state"]["after"]["properties"]
            self.tasks[source].append(self.workers[message["shard"]].submit(self.deliver, source, message))


def main() -> None:
    logging.getLogger("neo4j").setLevel(logging.ERROR)
    relay = Relay()
    changes = subprocess.Popen([os.environ.get("GRATICULE", "graticule"), *FOLLOW], stdout=subprocess.PIPE)
    try:
        for line in changes.stdout or ():
            relay.take(json.loads(line))
    finally:
        changes.kill()
        for workers in relay.workers.values():
            workers.shutdown(wait=False, cancel_futures=True)
    sys.exit("graticule cdc has ended")


if __name__ == "__main__":
    main()
