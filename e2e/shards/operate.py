"""Regional shards as an operator meets them: operate.py [capacity] [move] [frozen].

It runs in a mount namespace of its own, because the servers of `capacity` have small file systems.
"""
import itertools
import os
import pathlib
import shutil
import signal
import sys
import threading
import time
import zlib

from cluster import REGIONS, Cluster, Server, rows, wait_until
from neo4j import Driver
from neo4j.exceptions import DriverError, Neo4jError

MIB = 2**20
EACH_SHARD = "UNWIND graph.names() AS g CALL (g) { USE graph.byName(g) "


def stores(server: Server, mark: bytes) -> list[str]:
    """The files of a server that contain mark, with those that are deleted but open."""
    assert server.process
    found = []
    for path in [*server.folder.rglob("*"), *pathlib.Path(f"/proc/{server.process.pid}/fd").glob("*")]:
        try:
            if path.is_file() and str(server.folder) in os.path.realpath(path) and mark in path.read_bytes():
                found.append(os.path.realpath(path))
        except FileNotFoundError:  # compacted meanwhile
            pass
    return found


def capacity() -> None:
    """Fifteen shards hold three times what fits on a server. All of it is loaded and read through one server."""
    disk_mib, value_bytes, batch = 128, 16 << 10, 64
    settings = {
        "server.disk.free.min": "8m", "server.disk.reserve": "1m", "db.cluster.raft.log.retained_size": "4m",
        "db.memory.transaction.max": "32m", "server.memory.pagecache.size": "32m",
    }
    os.environ["GOMEMLIMIT"] = "256MiB"  # write buffers, and so their logs on disk, are sized by it
    shards = {f"{region}{n}": region for region in REGIONS for n in range(5)}
    marks = {region: os.urandom(24) for region in REGIONS}  # values are random, so compression leaves them as they are
    with Cluster(dict.fromkeys(REGIONS, 5), settings=settings, disk_mib=disk_mib) as c, c.servers[0].driver("bolt") as d:
        c.administer("DROP DATABASE neo4j WAIT")
        c.create_shop(shards, "1 PRIMARY")
        checksum, count = 0, 0
        while count * value_bytes < 3 * disk_mib * MIB:
            for shard, region in shards.items():
                values = [marks[region] + os.urandom(value_bytes - 24) for _ in range(batch)]
                rows(d, "shop", "USE graph.byName($g) UNWIND $values AS v CREATE (:Item {v: v})", g=f"shop.{shard}", values=values)
                checksum, count = checksum + sum(map(zlib.crc32, values)), count + batch
        print(f"capacity: loaded {count} values", flush=True)
        assert rows(d, "shop", EACH_SHARD + "MATCH (i:Item) RETURN count(i) AS n } RETURN sum(n)") == [(count,)]
        with d.session(database="shop") as session:
            everything = EACH_SHARD + "MATCH (i:Item) RETURN i.v AS v } RETURN v"
            assert sum(zlib.crc32(r[0]) for r in session.run(everything)) == checksum
            try:
                session.run(everything + " ORDER BY rand()").peek()
                raise AssertionError("a sort of all values fitted into 32 MiB, so it has spilled")
            except Neo4jError as error:
                assert "OutOfMemory" in str(error.code), error
        for server, region in itertools.product(c.servers, REGIONS):
            files = stores(server, marks[region])
            assert bool(files) == (server.region == region), (server.name, region, files)
            assert marks[region] not in c.log(server).read_bytes()
        fullest = max(shutil.disk_usage(s.folder).used for s in c.servers)
        print(f"capacity: {count * value_bytes // MIB} MiB on disks of {disk_mib} MiB, the fullest at {fullest // MIB} MiB")
        full_disk(c, d)


def full_disk(c: Cluster, d: Driver) -> None:
    """A gateway with a full disk refuses writes to its own shard only."""
    filler = c.servers[0].folder / "filler"
    filler.write_bytes(bytes(shutil.disk_usage(filler.parent).free - 4 * MIB))

    def refused() -> int:
        return sum(not commits(d, name) for (name,) in rows(d, "shop", "UNWIND graph.names() AS g RETURN g"))

    wait_until("one shard refuses writes", lambda: refused() == 1)
    assert len(rows(d, "shop", EACH_SHARD + "MATCH (i:Item) RETURN i LIMIT 1 } RETURN g")) == len(c.servers)
    filler.unlink()
    wait_until("all shards take writes again", lambda: refused() == 0)


def commits(driver: Driver, shard: str) -> bool:
    try:
        with driver.session(database="shop") as session:
            session.run("USE graph.byName($g) CREATE (:Probe)", g=shard).consume()
    except (Neo4jError, DriverError):
        return False
    return True


class Load(threading.Thread):
    """Writes numbers to shop.home in transaction functions, and reads each back in a fan-out with its bookmark."""

    def __init__(self, driver: Driver, mark: bytes) -> None:
        super().__init__(daemon=True)
        self.driver, self.mark, self.stopped = driver, mark, threading.Event()
        self.written, self.longest = 0, 0.0
        self.failure: Exception | None = None

    def run(self) -> None:
        write = "USE shop.home MERGE (x:Number {writer: $w, n: $n}) SET x.v = $v"
        read = EACH_SHARD + "MATCH (x:Number {writer: $w}) RETURN x } RETURN count(x)"
        try:
            with self.driver.session(database="shop") as session:
                while not self.stopped.wait(0.05):
                    began, p = time.monotonic(), {"w": self.name, "n": self.written, "v": self.mark + os.urandom(64)}
                    session.execute_write(lambda tx: tx.run(write, p).consume())
                    self.written += 1
                    seen = session.execute_read(lambda tx: tx.run(read, p).single(strict=True)[0])
                    assert seen == self.written, f"{seen} of {self.written} acknowledged writes"
                    self.longest = max(self.longest, time.monotonic() - began)
        except Exception as error:
            self.failure = error

    def go_on(self) -> None:
        goal = self.written + 5
        wait_until("the load goes on", lambda: self.failure or self.written >= goal)
        if self.failure:
            raise self.failure


def move() -> None:
    """A shard moves to another region and back under load, the second time while servers crash."""
    mark = os.urandom(24)
    with Cluster({"eu": 3, "us": 3, "ap": 1}, wan=True) as c:
        c.create_shop({"home": "eu"}, "3 PRIMARIES")
        c.create_shop({"other": "ap"}, "1 PRIMARY")
        drivers = [c.region(region)[0].driver() for region in REGIONS]
        loads = [Load(d, mark) for d in drivers]
        for load in loads:
            load.start()
            load.go_on()
        hosts = "SHOW DATABASE homedb YIELD address, currentStatus AS s RETURN address, s ORDER BY address"
        for source, target, crashes in (("eu", "us", False), ("us", "eu", True)):
            command = f"ALTER DATABASE homedb SET OPTION allowedRegions ['{target}']"
            c.administer(command)
            for server in (c.region(target)[1], c.region(source)[2]) if crashes else ():
                c.kill(server)
                c.start(server)
                wait_until(f"{server.name} is back", server.ready)
            c.administer(command)  # as an operator would who is not sure that it arrived
            moved = [(s.address(), "online") for s in c.region(target)]
            wait_until(f"the shard is in {target}", lambda: rows(drivers[2], "system", hosts) == moved)
            for load in loads:
                load.go_on()
            assert all(stores(s, mark) for s in c.region(target))
            outside = [s for s in c.servers if s.region != target]
            try:
                wait_until("its values have left the other disks", lambda: not any(stores(s, mark) for s in outside), 60)
            except TimeoutError as error:
                raise AssertionError([stores(s, mark) for s in outside]) from error
            longest = max(load.longest for load in loads)
            print(f"move to {target}: {sum(load.written for load in loads)} writes, the slowest with its read {longest:.1f} s")
        for load, driver in zip(loads, drivers):
            load.stopped.set()
            load.join()
            driver.close()
            assert not load.failure, load.failure


def frozen() -> None:
    """One region commits from new connections while the others are frozen, even after its own servers restart."""
    with Cluster({"eu": 3, "us": 2, "ap": 2}, wan=True) as c:
        c.create_shop({"eu": "eu"}, "3 PRIMARIES")
        c.create_shop({"us": "us", "ap": "ap"}, "1 PRIMARY")
        home, far = c.region("eu"), c.region("us") + c.region("ap")

        def tell(servers: list[Server], what: signal.Signals) -> None:
            for server in servers:
                assert server.process
                server.process.send_signal(what)

        def fresh(server: Server, shard: str = "shop.eu") -> bool:
            with server.driver() as driver:
                return commits(driver, shard)

        tell(far, signal.SIGSTOP)
        wait_until("system has no quorum", lambda: not any(s.ready("?quorum=true") for s in home))
        for server in home * 3:
            assert fresh(server), server.name
        with home[0].driver() as driver, driver.session(database="shop") as session:
            began = time.monotonic()
            try:
                session.run(EACH_SHARD + "RETURN 1 AS x } RETURN x").data()
                raise AssertionError("a frozen shard has answered")
            except Neo4jError as error:
                assert error.is_retryable() and "Constituent 'shop.ap'" in str(error.message), error
            print(f"frozen: a fan-out fails after {time.monotonic() - began:.1f} s")
        for server in home:
            c.kill(server)
        began = time.monotonic()
        for server in home:
            c.start(server)
        for server in home:
            wait_until(f"{server.name} commits after its restart", lambda: fresh(server))
        print(f"frozen: commits resume {time.monotonic() - began:.1f} s after the region has restarted")
        assert not any(s.ready("?quorum=true") for s in home)
        tell(far, signal.SIGCONT)
        wait_until("the other shards are back", lambda: fresh(home[0], "shop.us") and fresh(home[0], "shop.ap"))


if __name__ == "__main__":
    if "SHARDS_UNSHARED" not in os.environ:
        os.environ["SHARDS_UNSHARED"] = "1"
        os.execvp("unshare", ["unshare", "--map-root-user", "--mount", sys.executable, *sys.argv])
    scenarios = {scenario.__name__: scenario for scenario in (capacity, move, frozen)}
    for name in sys.argv[1:] or scenarios:
        scenarios[name]()
        print(f"{name}: passed", flush=True)
