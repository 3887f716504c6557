"""Volumes that hang, fail or lose power. The server's own log is on its volume too."""

import random
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

from lab import Lab, Machine, wait_for


def case_a_hung_leader_is_replaced(lab: Lab) -> None:
    machines = lab.add(volumes=True)
    lab.start()
    lab.converge()
    leader = lab.leader()
    others = [m for m in machines if m is not leader]
    leader.volume.freeze(lab.cleanup)

    def new_driver_writes() -> object:
        with others[0].driver("neo4j") as driver:
            return driver.execute_query("CREATE (:AfterTheFreeze)", database_="neo4j")

    began = time.monotonic()
    written = ThreadPoolExecutor().submit(wait_for, "a write", 15, new_driver_writes)  # the first outcome is unknown
    wait_for("it is not ready", 8, lambda: leader.get("/ready")[0] == 503)
    written.result(began + 15 - time.monotonic())
    print(f"  a new driver wrote after {time.monotonic() - began:.1f} s", flush=True)
    lab.converge(machines=others)


def case_an_idle_hung_leader_is_replaced(lab: Lab) -> None:
    machines = lab.add(volumes=True)
    lab.start()
    lab.converge()
    leader = lab.leader()
    leader.volume.freeze(lab.cleanup)
    others = [m for m in machines if m is not leader]
    wait_for("another leader", 15, lambda: any(m.get("/db/neo4j/cluster/writable")[0] == 200 for m in others))


def case_frozen_volumes_thaw(lab: Lab) -> None:
    machines = lab.add(volumes=True)
    lab.start()
    lab.keep_writing(machines)
    for leads, seconds in ((True, 5), (False, 5), (True, 14), (False, 14)):
        leader = lab.leader()
        frozen = leader if leads else next(m for m in machines if m is not leader)
        with ExitStack() as thaw:
            frozen.volume.freeze(thaw)
            time.sleep(seconds)
        if seconds > 10:
            assert wait_for("it exits", 5, frozen.exit_code) == 3
            frozen.start()
        lab.ready()
        lab.converge()


def case_a_full_disk_is_not_taken_for_a_hung_one(lab: Lab) -> None:
    machines = lab.add(volumes=True)
    leader = lab.start()
    lab.keep_writing(machines)
    others, filler = [m for m in machines if m is not leader], leader.home / "filler"
    subprocess.run(["fallocate", "-l", "1G", filler], check=False, stderr=subprocess.DEVNULL)  # takes what there is
    time.sleep(12)
    lab.converge(machines=others)
    diagnosis = others[0].diagnose()
    assert "full" in diagnosis, diagnosis
    filler.unlink()
    lab.converge(30)


def case_io_errors_end_the_leader(lab: Lab) -> None:
    machines = lab.add(volumes=True)
    leader = lab.start()
    lab.keep_writing(machines)
    leader.volume.fail()
    assert wait_for("it exits", 15, leader.exit_code) == 3
    lab.converge(machines=[m for m in machines if m is not leader])


def cut_power(lab: Lab, machines: list[Machine]) -> None:
    for m in machines:
        m.volume.fail()
    for m in machines:
        m.kill()
        m.volume.remount()
    lab.start(machines)


def case_power_cuts(lab: Lab) -> None:
    machines, chance = lab.add(volumes=True), random.Random(1)
    lab.settings["db.cluster.raft.log.retained_size"] = "1m"  # for snapshots
    lab.start()
    lab.keep_writing(machines)
    for n in range(6):
        lab.write(lab.leader(), size=600_000)
        lab.leader().query(f"CREATE INDEX index{n} FOR (w:Write) ON (w.p{n})")
        time.sleep(chance.random())
        cut_power(lab, machines if n % 2 else chance.sample(machines, 1))
        lab.converge(30)


def case_power_cuts_on_xfs(lab: Lab) -> None:
    lab.file_system = "xfs"
    case_power_cuts(lab)


def case_power_cuts_of_a_single_server(lab: Lab) -> None:
    lab.settings = {"server.default_listen_address": "0.0.0.0"}
    machines, chance = lab.add(1, volumes=True), random.Random(2)
    lab.start()
    lab.keep_writing(machines)
    for n in range(5):
        machines[0].query(f"CREATE DATABASE db{n}", "system")
        time.sleep(chance.random())
        cut_power(lab, machines)
        lab.converge()
        lab.converge(database=f"db{n}")


def case_power_cuts_during_store_copies(lab: Lab) -> None:
    machines = lab.add(volumes=True)
    lab.start().query("CREATE DATABASE big TOPOLOGY 1 PRIMARY WAIT", "system")
    source = lab.leader("big")
    others = [m for m in machines if m is not source]
    written = [lab.write(source, "big", 1_000_000) for _ in range(30)]
    lab.rules("meta l4proto udp limit rate over 4 mbytes/second drop")
    source.query("ALTER DATABASE big SET TOPOLOGY 2 PRIMARIES 1 SECONDARY", "system")
    for _ in range(2):
        time.sleep(1)
        cut_power(lab, others)
    lab.rules()
    wait_for("the copies end", 60, lambda: all(m.get("/db/big/cluster/available")[0] == 200 for m in machines))
    lab.converge(30, "big")
    for m in machines:
        assert m.query("MATCH (w:Write) WHERE w.id IN $ids RETURN count(*)", "big", ids=written) == [[len(written)]]
