"""Imports random CSV files with both importers and compares the graphs: csv_import.py FIRST_SEED COUNT."""

import gzip
import logging
import random
import re
import sys
import zipfile
from pathlib import Path

import servers

VALUES = {
    "int": ["0", "-7", "007", " 12 ", "2147483647"],
    "long": ["9223372036854775807", "-1"],
    "byte": ["1", "-128"],
    "float": ["0.5", "-2", "1e3", "1.25f"],
    "double": ["0.1", "NaN", "-Infinity", ".5", "1E-9"],
    "boolean": ["true", "false", "no"],
    "date": ["2020-02-29", "2021-W05-3", "20200101"],
    "time": ["10:15:01+02:00", "23:59:59.999"],
    "localdatetime": ["2021-03-28T02:30:01"],
    "datetime": ["2020-06-01T12:00:01[Europe/Paris]", "1969-12-31T23:59:59.5Z"],
    "duration": ["P1Y2M3DT4H", "PT-0.5S"],
    "point": ["{x:1, y:2.5}", "{x:3,y:4,crs:'cartesian'}"],
}


class Case:
    """Files in one random dialect. A third of the cases have one character put in or taken out."""

    def __init__(self, seed: int, folder: Path) -> None:
        self.random = r = random.Random(seed)
        self.folder, self.damage = folder, seed % 3 == 0
        self.comma, spelling = r.choice([(",", ","), (";", "U+003B"), ("\t", "TAB"), ("\t", r"\t"), ("|", r"\124")])
        self.quote, self.array, self.end = r.choice("\"\"'"), r.choice("#~"), r.choice(["\n", "\r\n"])
        self.encoding = r.choice(["UTF-8", "UTF-8", "ISO-8859-1", "UTF-16"])
        names = ("multiline-fields", "trim-strings", "ignore-empty-strings", "legacy-style-quoting")
        self.on = {name: r.random() < 0.3 for name in names}
        self.arguments = [f"--{name}={str(on).lower()}" for name, on in self.on.items()] + [
            f"--delimiter={spelling}",
            f"--quote={self.quote}",
            f"--array-delimiter={self.array}",
            f"--input-encoding={self.encoding}",
            f"--id-type={r.choice(['string', 'INTEGER'])}",
            "--skip-bad-relationships",
            "--strict",
        ]
        for space in "ABCD":
            nodes = [[str(i), r.choice(["", "X", f"X{self.array}Y z"])] for i in range(40)]
            links = [[str(r.randrange(42)), str(r.randrange(40)), r.choice(["S", "T"])] for _ in range(40)]
            self.add("nodes", space, [f"id:ID({space})", ":LABEL"], nodes)
            self.add("relationships", space, [f":START_ID({space})", ":END_ID(A)", ":TYPE"], links)

    def value(self, kind: str) -> str:
        r = self.random
        if kind.endswith("[]"):
            return self.array.join(self.value(kind[:-2]) for _ in range(r.randint(1, 3)))
        if kind != "string":
            return r.choice(VALUES[kind])
        alphabet = "abé1 ,;|:" + "\n" * self.on["multiline-fields"]
        if not self.on["trim-strings"]:  # with it, Neo4j drops a character for each escaped one
            alphabet += "\\\"'"
        return "".join(r.choices(alphabet, k=r.randint(1, 6)))

    def field(self, text: str) -> str:
        if self.random.random() < 0.7 and not any(c in text for c in self.comma + self.quote + "\n"):
            return text
        if self.on["legacy-style-quoting"]:
            return self.quote + text.replace("\\", "\\\\").replace(self.quote, "\\" + self.quote) + self.quote
        return self.quote + text.replace(self.quote, 2 * self.quote) + self.quote

    def add(self, flag: str, space: str, header: list[str], rows: list[list[str]]) -> None:
        r = self.random
        kinds = [kind + r.choice(["", "", "[]"]) for kind in r.choices([*VALUES] + 8 * ["string"], k=5)]
        table = [header + [f"p{i}:{kind}" for i, kind in enumerate(kinds)]]
        table += [row + ["" if r.random() < 0.2 else self.value(kind) for kind in kinds] for row in rows]
        text = "".join(self.comma.join(map(self.field, row)) + self.end for row in table)
        if self.damage:
            at, self.damage = r.randrange(text.index("\n") + 1, len(text)), False
            text = text[:at] + r.choice([self.quote, self.comma, "\\", ""]) + text[at + r.randrange(2) :]
        path = self.folder / f"{flag}-{space}.{r.choice(['csv', 'csv', 'gz', 'zip'])}"
        data = text.encode(self.encoding)
        if path.suffix == ".zip":
            with zipfile.ZipFile(path, "w") as archive:
                archive.writestr("data.csv", data)
        else:
            path.write_bytes(gzip.compress(data) if path.suffix == ".gz" else data)
        self.arguments.append(f"--{flag}={space}={path}")


def main(first: int, count: int) -> None:
    logging.disable(logging.ERROR)  # of connections that a restart of Neo4j has closed
    with servers.start("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC") as both:
        for seed in range(first, first + count):
            arguments = Case(seed, both.folder).arguments
            theirs = both.neo4j_import(arguments)
            ours = both.graticule("database", "import", "full", "compared", *arguments)
            error = ours.stderr.strip().rpartition("graticule: ")[2]
            if ours.returncode == 0 and theirs:
                servers.same(f"seed {seed} {arguments}", both.seed(ours.stdout).content(), theirs.content())
                print(f"seed {seed}: the same graph", flush=True)
            elif ours.returncode and seed % 3 == 0 and re.search(r": line \d+: ", error):
                print(f"seed {seed}: refused by {'Graticule' if theirs else 'both'}: {error}", flush=True)
            else:
                log = [line for line in (both.folder / "log").read_text().splitlines() if line[:1] != "\t"]
                raise SystemExit("\n".join([f"seed {seed} {arguments}: {error}", *log[-12:]]))


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]))
