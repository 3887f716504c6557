"""Links that lose, block, translate or limit packets."""

import time

from addresses import pause
from lab import Lab, Machine, sh, wait_for


def named(at: Machine, peer: Machine, cause: str) -> None:
    """Waits until the procedure, the log, the metrics and diagnose at one server name a cause for another."""
    check = f"CALL dbms.cluster.checkConnectivity(null, '{peer.name}') YIELD cause"
    wait_for(f"checkConnectivity() says {cause}", 30, lambda: at.query(check, "system") == [[cause]])
    wait_for(f"the log says {cause}", 60, lambda: f"name={peer.name} cause={cause}" in at.log())
    assert at.metric("link_problem", f'peer="{peer.name}"', cause) == 1
    words = {
        "UDP_BLOCKED": "is-blocked",
        "MTU_TOO_SMALL": "MTU",
        "LOOPBACK_ADDRESS": "loopback",
        "STALE_ADDRESS": "stale",
    }
    diagnosis = at.diagnose()
    assert words[cause] in diagnosis, diagnosis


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


def case_udp_blocked_one_way_is_named(lab: Lab) -> None:
    one, two, _ = lab.add()
    lab.start()
    lab.converge()
    lab.rules("iifname to1 oifname to2 meta l4proto udp drop")
    named(one, two, "UDP_BLOCKED")
    named(two, one, "UDP_BLOCKED")
    lab.rules()
    lab.converge(20)


def case_small_udp_buffers(lab: Lab) -> None:
    machines = lab.add()
    lab.far_apart()
    leader = lab.start()
    for m in machines:
        m.shrink_udp_buffers(208 << 10)
    for _ in range(3):
        lab.write(leader, size=10_000_000)
    lab.converge()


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
