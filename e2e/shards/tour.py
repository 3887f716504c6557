"""Plays the steps of tour.json on the composite of `graticule demo --shards`: tour.py URI STEPS.

Each step is one transaction in a new session, with the bookmarks of the step before. Its outcome is the first column of
its last statement, with a node as its property id, or the code of its error.
"""
import json
import pathlib
import sys
import uuid

import neo4j

PARAMETERS = {"home": "shop.eu-west", "run": str(uuid.uuid4())}


def play(runner: neo4j.Session | neo4j.ManagedTransaction, queries: list[str]) -> str:
    values = [[record[0] for record in runner.run(query, PARAMETERS)] for query in queries][-1]
    return " ".join(v if isinstance(v, str) else v["id"] for v in values)


with neo4j.GraphDatabase.driver(sys.argv[1], auth=("neo4j", "password123")) as driver:
    bookmarks = neo4j.Bookmarks()
    for step in json.loads(pathlib.Path(sys.argv[2]).read_text()):
        with driver.session(database="shop", bookmarks=bookmarks, fetch_size=2) as session:
            try:
                if step["mode"] == "auto":
                    got = play(session, step["queries"])
                else:
                    execute = session.execute_read if step["mode"] == "read" else session.execute_write
                    got = execute(play, step["queries"])
            except neo4j.exceptions.Neo4jError as error:
                got = str(error.code)
            assert got == step["want"], (step, got)
            bookmarks = session.last_bookmarks()
print(f"shards: Python driver {neo4j.__version__} passed")
