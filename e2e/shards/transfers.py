"""examples/bank while servers and its relay are killed, a customer moves and a shard is split: transfers.py COUNT SEED.

The faults follow the count of finished transfers, so a slow machine meets as many as a fast one.
"""
import collections
import contextlib
import functools
import importlib
import os
import random
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor

from cluster import BINARY, REGIONS, ROOT, Cluster, wait_until

EXAMPLE = ROOT / "examples" / "bank"
sys.path.insert(0, str(EXAMPLE))
example = importlib.import_module("bank")

ACCOUNTS = {f"{region}-{n:02}": f"bank.{region}" for region in REGIONS for n in range(40)}
OPENING, CLIENTS, TRAVELLER = 1000, 12, "us-00"
PATIENCE = 600  # seconds for one step
Transfer = collections.namedtuple("Transfer", "id payer payee amount")


def planned(count: int, seed: int) -> list[Transfer]:
    """Each transfer is between two regions, and the traveller takes part in many."""
    rng, transfers = random.Random(seed), []
    accounts = [*ACCOUNTS, *[TRAVELLER] * 10]
    while len(transfers) < count:
        payer, payee = rng.sample(accounts, 2)
        if ACCOUNTS[payer] != ACCOUNTS[payee]:
            transfers.append(Transfer(f"t{len(transfers)}", payer, payee, rng.randint(1, 20)))
    return transfers


class Run:
    def __init__(self, cluster: Cluster, count: int, seed: int) -> None:
        self.cluster, self.transfers = cluster, planned(count, seed)
        os.environ |= {"NEO4J_URI": f"neo4j://{cluster.servers[0].address()}", "GRATICULE": BINARY}
        os.environ.pop("NEO4J_PASSWORD", None)
        self.bank = example.Bank()
        self.outcomes: dict[str, bool] = {}
        self.tasks: list[Future[None]] = []
        self.counts: collections.Counter[str] = collections.Counter()
        self.relay: subprocess.Popen[bytes] | None = None
        self.stopped = self.shard_added = self.split_done = False

    def command(self, *arguments: str) -> subprocess.Popen[bytes]:
        return subprocess.Popen([sys.executable, EXAMPLE / "bank.py", *arguments])

    def reach(self, share: float) -> None:
        """Waits for a share of the transfers, for as long as they go on."""
        def moved(since: int) -> bool:
            for task in self.tasks:
                if task.done():
                    task.result()
            assert not self.relay or self.relay.poll() in (None, -signal.SIGKILL), "the relay has ended by itself"
            return self.stopped or len(self.outcomes) > since

        while (done := len(self.outcomes)) < share * len(self.transfers):
            wait_until("another transfer", functools.partial(moved, done), PATIENCE)
            assert not self.stopped
            time.sleep(0.1)

    def send(self, client: int) -> None:
        mine = self.transfers[client::CLIENTS]
        for i, t in enumerate(mine):
            if i == len(mine) * 9 // 10:  # so that some transfers follow the split, however slow it is
                wait_until("the split", lambda: self.split_done or self.stopped, PATIENCE)
            assert not self.stopped
            self.outcomes[t.id] = self.bank.transfer(*t)
            if i % 20 == 19 and self.outcomes[(old := mine[i // 2]).id]:  # perhaps in another shard by now
                assert self.bank.transfer(*old), old

    def restart_relay(self) -> None:
        if self.relay:
            self.relay.kill()
            self.relay.wait()
            self.counts["relay kills"] += 1
        # It has one address to begin with, so that server must be up.
        server = next(s for s in self.cluster.servers if s.name == "ap-3")
        environment = os.environ | {"NEO4J_URI": f"neo4j://{server.address()}"}
        self.relay = subprocess.Popen([sys.executable, EXAMPLE / "relay.py"], env=environment, start_new_session=True)

    def kill_relays(self) -> None:
        for i in range(1, 15):
            self.reach(i / 15)
            self.restart_relay()
            print(f"{len(self.outcomes)} transfers", flush=True)

    def kill_servers(self) -> None:
        """Kills the leader of each shard in turn, and starts it again once transfers have gone on without it."""
        for i in range(9):
            self.reach((i + 0.5) / 10)
            query = "SHOW DATABASE $name YIELD address, writer WHERE writer RETURN address"
            leaders = [row[0] for row in self.bank.run("system", query, name=f"bank-{REGIONS[i % 3]}")]
            candidates = [s for s in self.cluster.region(REGIONS[i % 3]) if s.name != "ap-3"]
            server = max(candidates, key=lambda s: s.address() in leaders)
            self.cluster.kill(server)
            self.counts["server kills"] += 1
            self.counts["of them leaders"] += server.address() in leaders
            self.reach((i + 0.8) / 10)
            self.cluster.start(server)
            wait_until(f"{server.name} is back", server.ready, PATIENCE)
            if i == 2:  # a new shard needs all three zones of its region
                wait_until("the new shard exists", lambda: self.command("add-shard", "bank.eu2", "eu").wait() == 0)
                self.shard_added = True

    def travel(self) -> None:
        for share, shard in ((0.15, "bank.eu"), (0.35, "bank.us"), (0.55, "bank.eu"), (0.75, "bank.ap")):
            self.reach(share)
            self.bank.move(TRAVELLER, shard)
            self.counts["moves"] += 1

    def split(self) -> None:
        self.reach(0.4)
        wait_until("the new shard exists", lambda: self.shard_added or self.stopped, PATIENCE)
        self.bank.split("bank.eu", "bank.eu2", "eu", "eu-20")
        print(f"split after {len(self.outcomes)} transfers", flush=True)
        self.split_done = True

    def run(self) -> None:
        for region in REGIONS:
            assert self.command("add-shard", f"bank.{region}", region).wait() == 0
        for account, shard in ACCOUNTS.items():
            self.bank.open(shard, account, OPENING)
        began = time.monotonic()
        faults: list[Callable[[], None]] = [self.kill_relays, self.kill_servers, self.travel, self.split]
        pool = ThreadPoolExecutor(CLIENTS + len(faults))
        try:
            self.restart_relay()
            self.tasks = [pool.submit(self.send, i) for i in range(CLIENTS)] + [pool.submit(f) for f in faults]
            self.reach(1)
            for task in self.tasks:
                task.result()
            wait_until("the outboxes are empty and the shards quiet", self.settled, PATIENCE)
            self.check()
        finally:
            self.stopped = True
            example.PATIENCE = 0  # or the threads would retry for minutes
            pool.shutdown(wait=False)
            if self.relay:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(self.relay.pid, signal.SIGKILL)  # with its graticule cdc, which would retry for ever
        print(f"{len(self.outcomes)} transfers in {time.monotonic() - began:.0f} s, {sum(self.outcomes.values())} of",
              f"them acknowledged and booked once; the total is unchanged; {dict(self.counts)}")

    def each_shard(self, fragment: str, columns: str) -> list[list[object]]:
        return list(self.bank.run("bank", f"{example.EACH_SHARD}{fragment} }} RETURN {columns}"))

    def settled(self) -> bool:
        """A message on its way could slip between the snapshots of two shards, but it would move their positions."""
        def look() -> list[object]:
            query = "CALL db.cdc.current() YIELD id RETURN COUNT { (:Outbox) }, id"
            return [self.bank.run(shard, query)[0] for shard in (*sorted(set(ACCOUNTS.values())), "bank.eu2")]

        first = look()
        return not any(pending for pending, _ in first) and look() == first

    def check(self) -> None:
        acknowledged = [t for t in self.transfers if self.outcomes[t.id]]
        assert len(acknowledged) > 0.9 * len(self.transfers)
        wanted = collections.Counter(booking for t in acknowledged for booking in (
            (t.payer, f"{t.id}/debit", -t.amount), (t.payee, f"{t.id}/credit", t.amount)))
        found = collections.Counter(map(tuple, self.each_shard(
            "MATCH (b:Booking) OPTIONAL MATCH (a)-[:BOOKED]->(b) RETURN a.id AS account, b.id AS id, b.amount AS amount",
            "account, id, amount")))
        assert found == wanted, f"missing: {list(wanted - found)[:10]}, extra: {list(found - wanted)[:10]}"

        balances = dict.fromkeys(ACCOUNTS, OPENING)
        for account, _, amount in wanted:
            balances[account] += amount
        homes = {a: "bank.eu2" if "eu-20" <= a < "f" else shard for a, shard in ACCOUNTS.items()}
        homes[TRAVELLER] = "bank.ap"
        shown = self.bank.run("bank", example.SHOW)
        assert shown == [[a, homes[a], balances[a]] for a in sorted(ACCOUNTS)], shown
        assert sum(row[2] for row in shown) == OPENING * len(ACCOUNTS) and min(balances.values()) >= 0


if __name__ == "__main__":
    with Cluster(dict.fromkeys(REGIONS, 3)) as servers:
        Run(servers, int(sys.argv[1]), int(sys.argv[2])).run()
