"""Links that lose, block, translate or limit packets."""

import os
import statistics
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from addresses import pause
from lab import Lab, Machine, sh, wait_for


def named(at: Machine, peer: Machine, cause: str) -> None:
    """Waits until the procedure, the log and the metrics of one server name a cause for another."""
    check = f"CALL dbms.cluster.checkConnectivity(null, '{peer.name}') YIELD cause"
    wait_for(f"checkConnectivity() says {cause}", 30, lambda: at.query(check, "system") == [[cause]])
    wait_for(f"the log says {cause}", 60, lambda: f"name={peer.name} cause={cause}" in at.log())
    assert at.metric("link_problem", f'peer="{peer.name}"', cause) == 1


def case_blocked_udp_is_named(lab: Lab) -> None:
    one, two, _ = lab.add()
    lab.rules("meta l4proto udp drop")
    for m in lab.machines:
        m.start()
    wait_for("the seeds are named", 30, lambda: all(f"seed=db{n}:6000 cause=NO_UDP" in one.log() for n in (2, 3)))
    lab.rules()
    lab.ready()
    lab.converge()
    lab.rules("iifname { to1, to2 } oifname { to1, to2 } meta l4proto udp drop")
    named(one, two, "UDP_BLOCKED")


def case_a_small_mtu_is_named(lab: Lab) -> None:
    one, two, _ = lab.add()
    lab.start()
    for mtu in (1380, 1280):
        lab.rules(f"meta length > {mtu} drop")
        lab.converge()
    lab.rules("oifname to2 meta length > 1200 drop")
    named(one, two, "MTU_TOO_SMALL")


def case_loopback_and_stale_addresses_are_named(lab: Lab) -> None:
    one, two, three = lab.add()
    two.names["db2"] = "127.0.1.1"  # as Debian writes it
    lab.publish()
    lab.start()
    lab.converge()
    one.names["db3"] = "10.9.3.99"
    lab.publish()
    named(two, two, "LOOPBACK_ADDRESS")
    named(one, two, "LOOPBACK_ADDRESS")
    named(one, three, "STALE_ADDRESS")
    lab.converge()


def case_ipv6_and_dual_stack(lab: Lab) -> None:
    machines = lab.add()
    lab.publish(lambda m: [m.ip, m.ip6])
    lab.start()
    lab.converge()
    lab.rules("meta nfproto ipv4 drop")
    lab.converge(45)
    for m in machines:
        m.kill()
    lab.publish(lambda m: [m.ip6])
    lab.start()
    lab.converge()


def case_nat(lab: Lab) -> None:
    machines = lab.add()
    lab.publish(lambda m: [f"10.8.0.{m.n}"])
    sh("sysctl -w net.netfilter.nf_conntrack_udp_timeout=2 net.netfilter.nf_conntrack_udp_timeout_stream=2")
    lab.rules(
        before="\n".join(f"ip daddr 10.8.0.{m.n} dnat ip to {m.ip}" for m in machines),
        after="\n".join(f"ip saddr {m.ip} snat ip to 10.8.0.{m.n}" for m in machines),
    )
    lab.start()
    lab.converge()
    time.sleep(6)  # in which the router forgets what is idle
    lab.converge()


def case_nat_rebinding(lab: Lab) -> None:
    machines = lab.add()
    sh("sysctl -w net.netfilter.nf_conntrack_udp_timeout=2 net.netfilter.nf_conntrack_udp_timeout_stream=2")
    masquerade = "iifname to1 meta l4proto udp masquerade random"
    lab.rules(after=masquerade)
    lab.start()
    lab.keep_writing(machines)
    for _ in range(3):
        lab.rules("meta l4proto udp drop", after=masquerade)
        pause(machines, True)  # until the router has forgotten its bindings
        time.sleep(2.5)
        lab.rules(after=masquerade)
        pause(machines, False)
        lab.converge(30)


def case_blackouts(lab: Lab) -> None:
    lab.add()
    lab.start()
    for seconds in (3, 8, 25):
        lab.rules("drop")
        time.sleep(seconds)
        lab.rules()
        lab.converge()


def case_few_packets_and_a_one_way_cut_cause_no_election(lab: Lab) -> None:
    machines = lab.add()
    leader = lab.start()
    lab.converge()
    time.sleep(5)  # in which the leadership settles
    leader = lab.leader()
    term = leader.metric("raft_term", '"neo4j"')
    lab.rules("meta l4proto udp limit rate over 500/second burst 100 packets drop")
    lab.write(leader, size=500_000)
    follower = next(m for m in machines if m is not leader)
    lab.rules(f"iifname to{leader.n} oifname to{follower.n} drop")
    time.sleep(8)
    lab.write(leader)
    assert leader.metric("raft_term", '"neo4j"') == term
    lab.rules()
    lab.converge(20)


def small_commits(at: Machine, until: Callable[[], bool]) -> list[float]:
    took = []
    with at.driver() as driver, driver.session(database="neo4j") as session:
        while not until():
            began = time.monotonic()
            session.run("CREATE (:Small)").consume()
            took.append(time.monotonic() - began)
    return took


def p99(took: list[float]) -> str:
    return f"{1000 * statistics.quantiles(took, n=100, method='inclusive')[98]:.0f} ms of {len(took)}"


def case_store_copies_under_loss(lab: Lab) -> None:
    """Prints the rates. Their targets are not asserted, since they depend on the machine."""
    machines = lab.add()
    for m in machines:
        m.settings["server.cluster.emulated_round_trips"] = ",".join(f"{o.ip}:6000=80ms" for o in machines if o is not m)
    lab.start().query("CREATE DATABASE big TOPOLOGY 1 PRIMARY WAIT", "system")
    source, megabytes = lab.leader("big"), int(os.environ.get("MEGABYTES", "128"))
    for _ in range(megabytes // 2):
        lab.write(source, "big", 2_000_000)

    def copies() -> float:
        return sum(m.metric("applied_index", '"big"') >= last for m in machines)

    last = source.metric("applied_index", '"big"')
    for per_mille in (0, 1, 10):
        lab.rules(f"meta l4proto udp numgen random mod 1000 < {per_mille} drop" if per_mille else "")
        idle_until = time.monotonic() + 10
        idle = small_commits(lab.leader(), lambda: time.monotonic() > idle_until)
        began, done = time.monotonic(), threading.Event()
        source.query("ALTER DATABASE big SET TOPOLOGY 1 PRIMARY 1 SECONDARY", "system")
        with ThreadPoolExecutor() as pool:
            beside = pool.submit(small_commits, lab.leader(), done.is_set)
            try:
                wait_for("the copy ends", megabytes, lambda: copies() == 2)
            finally:
                done.set()
        rate = megabytes / (time.monotonic() - began)
        print(f"  {per_mille / 10} % loss: {rate:.1f} MB/s; p99 {p99(beside.result())}, idle {p99(idle)}", flush=True)
        source.query("ALTER DATABASE big SET TOPOLOGY 1 PRIMARY 0 SECONDARIES WAIT", "system")
        wait_for("the copy is removed", 30, lambda: copies() == 1)
    assert source.metric("link_packets_lost_total") > 0
    leader, began = lab.leader(), time.monotonic()
    lab.write(next(m for m in machines if m is not leader), size=5_000_000)
    print(f"  1 % loss: a commit of 5 MB through a follower takes {time.monotonic() - began:.1f} s", flush=True)
    lab.converge(30)
