"""Moves a graph from Neo4j to Graticule, and a smaller one back: migration.py USERS FRIENDSHIPS [COMMAND...].

COMMAND runs while Neo4j holds the graph, with its address in MIGRATE_FROM.
"""

import logging
import os
import random
import subprocess
import sys

import servers

# Sums that each server computes for itself, so that they owe nothing to the migration's own hash.
SUMS = [
    "MATCH (n:User) RETURN count(*), sum(n.id * n.age), sum(n.id * toInteger(substring(n.name, 4)) % 1000003)",
    "MATCH (a)-[:Friend]->(b) RETURN count(*), sum((a.id * 31 + 7) * (b.id + 1) % 1000003)",
]


def generate(both: servers.Servers, users: int, friendships: int) -> servers.Database:
    r = random.Random(1)
    with (both.folder / "users.csv").open("w") as out:
        out.write("id:ID,name,age:int,gender:int\n")
        out.writelines(f"{i},user{i},{r.randrange(80)},{i % 2}\n" for i in range(users))
    with (both.folder / "friends.csv").open("w") as out:
        out.write(":START_ID,:END_ID\n")
        out.writelines(f"{r.randrange(users)},{int(users * r.random() ** 2)}\n" for _ in range(friendships))
    source = both.neo4j_import(["--id-type=integer", "--nodes=User=users.csv", "--relationships=Friend=friends.csv"])
    assert source, (both.folder / "log").read_text()
    return source


def migrate(both: servers.Servers, users: int, friendships: int) -> tuple[servers.Database, servers.Database]:
    source = generate(both, users, friendships)
    for statement in (servers.ROOT / "cypher/testdata/every_type.cypher").read_text().split(";\n")[:-1]:
        source.run(statement)
    source.run("CREATE CONSTRAINT users FOR (n:User) REQUIRE n.id IS UNIQUE")
    source.run("CREATE (:Raw {bytes: $bytes, none: [], zero: -0.0, control: '\\u0000'})", bytes=b"\x00\xff")
    done = both.graticule("migrate", "--from", f"neo4j://{servers.NEO4J}", "moved")
    print(done.stderr + done.stdout, flush=True)
    done.check_returncode()
    copy = both.seed(done.stdout)
    for query in [*SUMS, "MATCH (n:Raw) RETURN n.bytes"]:
        servers.same(query, copy.run(query), source.run(query))
    servers.same("values", copy.content("(a:!User)"), source.content("(a:!User)"))
    servers.same("schema", copy.schema(), source.schema())
    return source, copy


def main(users: int, friendships: int, command: list[str]) -> None:
    logging.disable(logging.ERROR)  # of connections that a restart of Neo4j has closed
    with servers.start("-XX:+UseSerialGC") as both:
        source, copy = migrate(both, 300, 1500)
        content, schema = source.content(), source.schema()
        copy.run("CALL apoc.export.cypher.all('back.cypher', {useOptimizations: {unwindBatchSize: 500}})")
        back = generate(both, 1, 0)
        back.run("MATCH (n) DELETE n")
        done = both.graticule("shell", "-a", f"bolt://{servers.NEO4J}", "-f", "back.cypher")
        assert done.returncode == 0, done.stderr
        servers.same("exported graph", back.content(), content)
        servers.same("exported schema", back.schema(), schema)
        print("the small graph went there and back unchanged", flush=True)
        migrate(both, users, friendships)
        print("the large graph arrived unchanged", flush=True)
        if command:
            subprocess.run(command, env=os.environ | {"MIGRATE_FROM": f"neo4j://{servers.NEO4J}"}, check=True)


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3:])
