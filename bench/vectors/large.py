"""Indexes and searches many generated vectors under a memory cap. Fails below a recall of 0.95."""

import argparse
import time

import numpy as np

import datasets
import servers


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--count", type=int, default=500_000)
    parser.add_argument("--dimensions", type=int, default=768)
    parser.add_argument("--memory-mib", type=int, default=1536)
    parser.add_argument("--keep", help="a folder for the server's data; another run goes on with what is in it")
    args = parser.parse_args()
    draw = datasets.generator(args.dimensions)
    queries, cosines = draw(60), []
    with servers.memory_cgroup(args.memory_mib) as cgroup, servers.graticule(cgroup, args.keep) as server:
        [[stored]] = server.run("MATCH (d:Doc) RETURN count(d)")
        for start in range(0, args.count, 10_000):
            vectors = draw(min(10_000, args.count - start))
            cosines.append(queries @ vectors.T)
            skip = max(0, stored - start)
            server.store(list(range(start + skip, start + len(vectors))), vectors[skip:])
        server.settle()
        loaded = server.cpu()
        print(f"load: {loaded:.0f} CPU seconds", flush=True)
        server.create_index(args.dimensions)
        while (row := server.run("SHOW VECTOR INDEXES YIELD state, populationPercent")[0])[0] != "ONLINE":
            print(f"  {row[1]:.1f} % after {server.cpu() - loaded:.0f} CPU seconds", flush=True)
            time.sleep(15)
        server.settle()
        print(f"build: {server.cpu() - loaded:.0f} CPU seconds", flush=True)
        exact, recalls = np.concatenate(cosines, axis=1), []
        for case, recall, milliseconds in server.filtered(queries, exact):
            print(f"search, {case:14} recall {recall:.3f}, {milliseconds:.1f} CPU ms", flush=True)
            recalls.append(recall)
        size = server.disk_bytes("data/databases/*/store/*") / (4 * args.count * args.dimensions)
        print(f"peak resident: {server.peak_mib()} MiB; store: {size:.2f} times the 32-bit vectors")
    if min(recalls) < 0.95:
        raise SystemExit("the recall is too low")


if __name__ == "__main__":
    main()
