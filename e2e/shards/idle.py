"""CPU and memory of three servers with many idle databases: idle.py [DATABASES=1000]. Each takes 27 MB of disk."""
import sys
import time

from cluster import Cluster, rows, wait_until

BATCH, SETTLE_SECONDS, MEASURE_SECONDS = 50, 15, 10
LED = "SHOW DATABASES YIELD name, writer WHERE writer AND name STARTS WITH 'idle' RETURN count(DISTINCT name)"


def main(count: int) -> None:
    with Cluster({"one": 3}, settings={"dbms.max_databases": str(count + 1)}) as c, c.servers[0].driver() as driver:
        for first in range(0, count, BATCH):
            end = min(first + BATCH, count)
            commands = [f"CREATE DATABASE idle{n} IF NOT EXISTS TOPOLOGY 3 PRIMARIES" for n in range(first, end)]
            with driver.session(database="system") as session:
                session.execute_write(lambda tx: [tx.run(command).consume() for command in commands])
            wait_until("all databases have leaders", lambda: rows(driver, "system", LED) == [(end,)])
        time.sleep(SETTLE_SECONDS)
        before = [s.cpu_seconds() for s in c.servers]
        time.sleep(MEASURE_SECONDS)
        for server, cpu in zip(c.servers, before):
            share = (server.cpu_seconds() - cpu) / MEASURE_SECONDS
            print(f"{server.name}: {share:.1%} of a core, {server.resident_mib():.0f} MiB")


main(int(sys.argv[1]) if len(sys.argv) > 1 else 1000)
