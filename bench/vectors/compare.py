"""Times a vector index beside FAISS and Neo4j, at equal recall and in CPU time. Fails below a recall of 0.95."""

import argparse
import time
from collections.abc import Callable

import faiss
import numpy as np

import datasets
import servers
from datasets import Vectors

QUERIES = 300
EFFORTS = (10, 16, 24, 32, 48, 64, 80, 96, 112, 128, 160, 192, 256, 384, 512, 1024)  # candidates of a peer's search
Found = list[list[int]]


def timed(search: Callable[[], Found], cpu: Callable[[], float]) -> tuple[Found, float]:
    """The hits, and CPU milliseconds for each query: the least of three rounds."""
    times = []
    for _ in range(3):
        before = cpu()
        found = search()
        times.append(1000 * (cpu() - before) / len(found))
    return found, min(times)


def match(
    name: str, build: float, search: Callable[[int], Found], cpu: Callable[[], float], exact: Vectors, goal: float
) -> None:
    """Prints a peer's figures at the least effort that reaches a recall."""
    effort = next((e for e in EFFORTS if datasets.recall(exact, search(e)) >= goal), EFFORTS[-1])
    found, milliseconds = timed(lambda: search(effort), cpu)
    recall = datasets.recall(exact, found)
    print(
        f"  {name}: build {build:.1f} s; search {milliseconds:.2f} ms at recall {recall:.3f}, with {effort} candidates"
    )


def run_faiss(data: Vectors, queries: Vectors, goal: float) -> None:
    faiss.omp_set_num_threads(1)
    index = faiss.IndexHNSWFlat(data.shape[1], 16, faiss.METRIC_INNER_PRODUCT)
    index.hnsw.efConstruction = 100
    before = time.thread_time()
    index.add(data)
    build = time.thread_time() - before

    def search(effort: int) -> Found:
        index.hnsw.efSearch = effort
        return list(index.search(queries, 10)[1].tolist())

    match("FAISS", build, search, time.thread_time, queries @ data.T, goal)


def build_index(server: servers.Server, dimensions: int) -> float:
    def build() -> None:
        server.create_index(dimensions)
        server.run("CALL db.awaitIndexes(36000)")

    return server.timed(build)


def run_neo4j(data: Vectors, queries: Vectors, goal: float) -> None:
    with servers.community() as server:
        server.timed(lambda: server.store(list(range(len(data))), data))
        build, lists = build_index(server, data.shape[1]), queries.tolist()
        match(
            "Neo4j",
            build,
            lambda effort: [server.nearest(q, effort) for q in lists],
            server.cpu,
            queries @ data.T,
            goal,
        )


def run_graticule(data: Vectors, queries: Vectors) -> float:
    """Returns the recall."""
    with servers.graticule() as server:
        load = server.timed(lambda: server.store(list(range(len(data))), data))
        build, lists = build_index(server, data.shape[1]), queries.tolist()
        found, milliseconds = timed(lambda: [server.nearest(q) for q in lists], server.cpu)
        recall = datasets.recall(queries @ data.T, found)
        print(
            f"  Graticule: build {build:.1f} s; search {milliseconds:.2f} ms at recall {recall:.3f}; load {load:.1f} s"
        )
        server.settle()
        index = (
            server.metric("graticule_page_file_live_bytes") / data.nbytes - 1
        )  # all pages but the vectors themselves
        store = server.disk_bytes("data/databases/*/store/*") / data.nbytes
        print(f"    times the 32-bit vectors: index {index:.2f}, data folder without the log {store:.2f}")
    return recall


def hard_recalls(data: Vectors, queries: Vectors) -> list[float]:
    """Recall under filters and rules: with 30 % equal vectors, and after half were replaced."""
    rng, recalls = np.random.default_rng(1), []
    stored = data.copy()
    stored[rng.random(len(stored)) < 0.3] = queries[0]
    with servers.graticule() as server:

        def measure(name: str) -> None:
            server.settle()
            print(f"    {name}:")
            for case, recall, milliseconds in server.filtered(queries[:100], queries[:100] @ stored.T):
                print(f"      {case:14} recall {recall:.3f}, {milliseconds:.1f} ms")
                recalls.append(recall)

        server.create_index(data.shape[1])
        server.store(list(range(len(stored))), stored)
        measure("30 % equal")
        ids = rng.permutation(len(stored))[: len(stored) // 2]
        stored[ids] = datasets.normalised(data[ids] + 0.5 * data[rng.permutation(ids)])  # new ones of the same kind
        server.store(ids.tolist(), stored[ids], existing=True)
        measure("half replaced")
    return recalls


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--count", type=int, default=20_000)
    kinds = "dimensions to generate; random and dimensions, such as random64, for vectors without structure; or real"
    parser.add_argument("--data", nargs="+", default=["768", "1536", "real"], help=kinds)
    parser.add_argument("--skip", nargs="+", default=[], choices=["faiss", "neo4j", "filters"])
    args, recalls = parser.parse_args(), []
    for name in args.data:
        count = args.count + QUERIES
        if name == "real":
            every = datasets.embeddings(count, servers.ROOT / "build/bench-vectors")
        elif name.startswith("random"):
            every = datasets.unstructured(count, int(name.removeprefix("random")))
        else:
            every = datasets.generator(int(name))(count)
        data, queries = every[:-QUERIES], every[-QUERIES:]
        print(
            f"{len(data)} {'real' if name == 'real' else 'generated'} vectors of {data.shape[1]} dimensions", flush=True
        )
        recalls.append(recall := run_graticule(data, queries))
        if "filters" not in args.skip:
            recalls += hard_recalls(data, queries)
        if "faiss" not in args.skip:
            run_faiss(data, queries, recall)
        if "neo4j" not in args.skip:
            run_neo4j(data, queries, recall)
    if min(recalls) < 0.95:
        raise SystemExit("the recall is too low")


if __name__ == "__main__":
    main()
