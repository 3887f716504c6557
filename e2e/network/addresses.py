"""Servers that return elsewhere, as copies, or empty."""

import shutil
import signal
import time

from lab import Lab, Machine, wait_for


def pause(machines: list[Machine], on: bool) -> None:
    for m in machines:
        assert m.process
        m.process.send_signal(signal.SIGSTOP if on else signal.SIGCONT)


def all_reached(lab: Lab) -> None:
    """Waits until each server has the others' present addresses, by its own account."""
    check = "CALL dbms.cluster.checkConnectivity() YIELD result RETURN collect(DISTINCT result)"
    wait_for("all reach all", 30, lambda: all(m.query(check, "system") == [[["SUCCESSFUL"]]] for m in lab.running()))


def case_new_ip_addresses(lab: Lab) -> None:
    machines = lab.add()
    lab.start()
    for count in (1, 2, 3):
        lab.converge()
        for m in machines[:count]:
            m.kill()
            m.readdress(10 + count)
        lab.publish()
        lab.start(machines[:count])
    lab.converge()
    all_reached(lab)


def case_quick_return_feeds_secondaries(lab: Lab) -> None:
    machines = lab.add()
    lab.start().query("CREATE DATABASE solo TOPOLOGY 1 PRIMARY 2 SECONDARIES WAIT", "system")
    primary = lab.leader("solo")
    others = [m for m in machines if m is not primary]
    for port, host in ((6001, primary.ip), (6001, f"[{primary.ip6}]"), (6001, primary.ip)):
        pause(others, True)  # so that they cannot miss it
        primary.kill()
        primary.settings["server.cluster.listen_address"] = f"0.0.0.0:{port}"
        primary.settings["server.cluster.advertised_address"] = f"{host}:{port}"
        primary.start()
        wait_for("it listens", 30, lambda: primary.get("/live")[0] == 200)
        pause(others, False)
        lab.converge(15, "solo", [primary, *others])
        all_reached(lab)


def case_swapped_addresses(lab: Lab) -> None:
    one, two, _ = lab.add()
    lab.start()
    lab.converge()
    swap(one, two)
    lab.converge()
    all_reached(lab)


def swap(one: Machine, two: Machine) -> None:
    one.kill()
    two.kill()
    one.home, two.home, one.binary, two.binary = two.home, one.home, two.binary, one.binary
    for key in ("server.name", "server.region"):
        one.settings[key], two.settings[key] = two.settings[key], one.settings[key]
    one.start()
    two.start()


def case_swaps_beside_an_old_or_absent_server(lab: Lab) -> None:
    one, two, three = lab.add()
    three.binary = lab.released
    lab.start()
    for _ in range(2):
        lab.converge()
        swap(one, two)
    lab.converge()
    three.kill()
    swap(one, two)
    lab.converge(machines=[one, two])
    three.readdress(50)
    lab.publish()
    three.start()
    lab.converge()


def case_moves_during_a_store_copy(lab: Lab) -> None:
    machines = lab.add()
    lab.far_apart()
    lab.settings["db.cluster.raft.log.retained_size"] = "1m"
    lab.start().query("CREATE DATABASE big TOPOLOGY 1 PRIMARY WAIT", "system")
    source = lab.leader("big")
    others = [m for m in machines if m is not source]
    written = [lab.write(source, "big", 1_000_000) for _ in range(30)]
    lab.rules("meta l4proto udp limit rate over 3 mbytes/second drop")
    source.query("ALTER DATABASE big SET TOPOLOGY 2 PRIMARIES 1 SECONDARY", "system")
    time.sleep(3)
    swap(*others)
    time.sleep(5)
    source.kill()
    source.readdress(60)
    lab.publish()
    source.start()
    lab.rules()
    lab.converge(40, "big")
    for m in machines:
        assert m.query("MATCH (w:Write) WHERE w.id IN $ids RETURN count(*)", "big", ids=written) == [[len(written)]]
    all_reached(lab)


def case_new_names(lab: Lab) -> None:
    machines = lab.add()
    lab.start()
    lab.converge()
    for m in machines:
        m.kill()
        m.name = "new-" + m.name
    lab.settings["dbms.cluster.endpoints"] = "new-db1:6000"
    lab.publish()
    lab.start()
    lab.converge()


def case_stale_records_at_the_start(lab: Lab) -> None:
    machines = lab.add()
    lab.start()
    for m in machines:
        m.kill()
        m.readdress(20)
    for m in machines:
        m.start()
    wait_for("they miss each other", 30, lambda: all("a seed cannot be reached" in m.log() for m in machines))
    lab.publish()
    lab.converge(40)
    wait_for("the change is logged", 60, lambda: "has changed since the start" in machines[0].log())


def case_address_changes_under_a_running_server(lab: Lab) -> None:
    lab.add()
    lab.start().readdress(30)
    lab.publish()
    lab.converge(40)


def case_a_true_copy_is_shut_out(lab: Lab) -> None:
    machines = lab.add()
    lab.start()
    original = machines[2]
    original.kill()
    [copy] = lab.add(1)
    shutil.copytree(original.home / "data", copy.home / "data")
    lab.start([original])
    lab.keep_writing(machines)
    for seeds in ("db1:6000", "db3:6000"):
        copy.settings["dbms.cluster.endpoints"] = seeds
        copy.start()
        wait_for("the copy exits", 30, copy.exit_code)
        assert "another server with this server's id" in copy.log().splitlines()[-1]
        lab.converge(machines=machines)


def case_an_empty_folder_is_replaced_at_once(lab: Lab) -> None:
    one, _, three = lab.add()
    lab.start()
    lab.converge()
    three.kill()
    shutil.rmtree(three.home / "data")
    lab.start([three])
    voters = "SHOW DATABASES YIELD name, role, currentStatus WHERE role = 'primary' AND currentStatus = 'online'"
    wait_for("both databases have three primaries", 40, lambda: len(one.query(voters, "system")) == 6)
    lab.converge()
    assert ["empty-folder"] in one.query("CALL dbms.cluster.events() YIELD kind", "system")
    assert ["EMPTY_FOLDER"] in one.query("CALL dbms.cluster.checkConnectivity() YIELD cause", "system")
    assert "empty" in one.diagnose()


def case_upgrade_under_new_addresses(lab: Lab) -> None:
    machines = lab.add()
    for m in machines:
        m.binary = lab.released
    lab.start()
    for m in machines:
        lab.converge()
        m.kill()
        m.binary = lab.binary
        m.readdress(40)
        lab.publish()
        lab.start([m])
        versions = "SHOW SERVERS YIELD health RETURN collect(DISTINCT health)"
        wait_for("all are up", 20, lambda: all(at.query(versions, "system") == [[["Available"]]] for at in machines))
    lab.converge()
    wait_for("the format level rises", 30, lambda: machines[0].metric("cluster_format_level") >= 4)
