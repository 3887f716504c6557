"""Prints the rates of docs/network.md. Their targets are not asserted, since they depend on the machine."""

import os
import statistics
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from lab import Lab, Machine, wait_for

MEGABYTES = int(os.environ.get("MEGABYTES", "128"))


def start_pair(lab: Lab) -> None:
    """Starts two servers 80 ms apart. A third would let commits go round the link that is measured."""
    lab.add(2)
    lab.settings["db.cluster.raft.log.retained_size"] = "8m"  # so that a new replica needs a checkpoint
    lab.far_apart()
    lab.settings["dbms.cluster.endpoints"] = "db1:6000,db2:6000"
    lab.settings["dbms.cluster.minimum_initial_system_primaries_count"] = 2
    lab.settings["initial.dbms.default_primaries_count"] = 2
    lab.start()


def lose(lab: Lab, per_mille: int) -> None:
    lab.rules(f"meta l4proto udp numgen random mod 1000 < {per_mille} drop" if per_mille else "")


def beside_small_commits(lab: Lab, work: Callable[[], object]) -> tuple[float, str]:
    """Returns the seconds that the work takes, and the p99 of small commits to another database meanwhile."""
    leader, done = lab.leader(), threading.Event()
    took: list[float] = []

    def client() -> None:
        with leader.driver() as driver, driver.session(database="neo4j") as session:
            while not done.is_set():
                began = time.monotonic()
                session.run("CREATE (:Small)").consume()
                took.append(time.monotonic() - began)

    with ThreadPoolExecutor() as pool:
        running, began = pool.submit(client), time.monotonic()
        try:
            work()
            seconds = time.monotonic() - began
        finally:
            done.set()
    running.result()
    return seconds, f"p99 {1000 * statistics.quantiles(took, n=100, method='inclusive')[98]:.0f} ms of {len(took)}"


def measure_copies(lab: Lab, what: str, losses: tuple[int, ...]) -> Machine:
    """Times a new secondary from the command until it has applied everything. Returns the source."""
    machines = lab.machines
    machines[0].query("CREATE DATABASE big TOPOLOGY 1 PRIMARY WAIT", "system")
    source = lab.leader("big")
    for _ in range(MEGABYTES // 2):
        lab.write(source, "big", 2_000_000)
    last = source.metric("applied_index", '"big"')

    def copies() -> int:
        return sum(m.metric("applied_index", '"big"') >= last for m in machines)

    def copy() -> None:
        source.query("ALTER DATABASE big SET TOPOLOGY 1 PRIMARY 1 SECONDARY", "system")
        wait_for("the copy ends", 30 + MEGABYTES, lambda: copies() == 2)

    for per_mille in losses:
        lose(lab, per_mille)
        _, idle = beside_small_commits(lab, lambda: time.sleep(10))
        seconds, beside = beside_small_commits(lab, copy)
        print(f"  {what}, {per_mille / 10} % loss: {MEGABYTES / seconds:.1f} MB/s; {beside}, idle {idle}", flush=True)
        source.query("ALTER DATABASE big SET TOPOLOGY 1 PRIMARY 0 SECONDARIES WAIT", "system")
        wait_for("the copy is removed", 30, lambda: copies() == 1)
    return source


def case_store_copies_under_loss(lab: Lab) -> None:
    start_pair(lab)
    source = measure_copies(lab, "checkpoint", (0, 1, 10))
    assert source.metric("link_packets_lost_total") > 0
    assert any("installed a checkpoint" in m.log() for m in lab.machines)


def case_store_copy_of_the_release(lab: Lab) -> None:
    lab.binary = lab.released
    start_pair(lab)
    measure_copies(lab, "checkpoint with 0.3.0", (0,))


def case_catch_up_under_loss(lab: Lab) -> None:
    machines = lab.add()
    lab.far_apart()
    lab.start()
    measure_copies(lab, "log", (0, 1, 10))
    leader, began = lab.leader(), time.monotonic()
    lab.write(next(m for m in machines if m is not leader), size=5_000_000)
    print(f"  1 % loss: a commit of 5 MB through a follower takes {time.monotonic() - began:.1f} s", flush=True)
    lab.converge(30)
