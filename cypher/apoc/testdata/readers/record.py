"""Records what APOC core answers to generated inputs: record.py bolt://HOST:PORT [SEED] [FOLDER].

The server is an empty Neo4j 5.26 with APOC core 5.26.0 and no logins, on JDK 17 with the locale en_US and the zone UTC.
Each file that it writes has its statements in the first line, and then a line [answer, argument, ...] for each case.
The answer is null after an error. recorded_test.go plays the files.
"""
import base64
import datetime
import itertools
import json
import logging
import pathlib
import random
import re
import sys
from collections.abc import Iterator

from neo4j import GraphDatabase, Session
from neo4j.exceptions import Neo4jError

Cases = Iterator[list[str]]
RANDOM = random.Random(int(sys.argv[2]) if len(sys.argv) > 2 else 1)

NUMBERS = ["0", "-7", "+7", "007", " 12 ", "34.0", "34.9", "-0.5", ".5", "5.", "1e3", "1E-2", "19.99", "0.1", "300",
           "3000000000", "9007199254740993", "9223372036854775808", "1e30", "1L", "2.5f", "2.5d", "0x1F", "0x1p3",
           "1_000", "1,5", "NaN", "Infinity", "-Infinity", "inf", "nan", "x", "null"]
CELLS = {
    "int long byte short float double": NUMBERS,
    "boolean": ["true", "TRUE", "false", "False", "yes", "no", "NO", "Y", "n", "1", "0", "0.0", "t", "f", " false",
                "off", "null"],
    "string char": ["a", "ab", " a ", "null", 'say "a"', "a\\b", "a,b", "a\nb", "é"],
    "date": ["2020-03-01", "20200301", "2020-W10-1", " 2020-03-01", "2020-3-1", "01/03/2020"],
    "datetime localdatetime": ["2020-03-01T10:00", "2020-03-01T10:00:00.5+01:00", "2020-03-01", "2020-03-01 10:00",
                               "2020-07-01T10:00[Europe/Paris]"],
    "time localtime": ["10:00", "10:00:01.25", "10:00+02:00", "25:00"],
    "duration": ["P1DT2H", "PT0.5S", "1 day"],
    "point": ["{x: 1, y: 2}", "{latitude: 1.5, longitude: 2}", '{"x": 1, "y": 2, "z": 3, "crs": "cartesian-3d"}', "1"],
}


def quoted(cell: str) -> str:
    return '"' + cell.replace('"', '""') + '"' if re.search('[,"\n]', cell) else cell


def csv_cells() -> Cases:
    for kinds, values in CELLS.items():
        for kind in kinds.split():
            for cell in [*map(quoted, values), "", '""', " "]:
                yield [f"id:ID,v:{kind}\n1,{cell}\n", "{}"]
            a, b = values[0], values[1]
            lists = [f"{a};{b}", f"{a};{b};", f"{a};;{b}", f";{a}", ";", "", " ", f"{a}; ", f"{a}; {b}"]
            for cell in lists + [";".join(RANDOM.sample(values, 2)) for _ in range(6)]:
                yield [f"id:ID,v:{kind}[]\n1,{quoted(cell)}\n", "{}"]
    flags = ["{}", '{"ignoreBlankString": true}', '{"ignoreEmptyCellArray": true}', '{"ignoreEmptyCellArray": false}']
    for column, cell, config in itertools.product(["v", "v:string[]", "v:int[]"], ["", " ", "1; ;2", ";"], flags):
        yield [f"id:ID,{column}\n1,{cell}\n", config]
    for text in ["id:ID,v\n1\n", "id:ID,v\n1,a,b\n", "id:ID,v\n1,a,\n", "id:ID,:LABEL\n1,A;B;\n", "id:ID,:LABEL\n1,\n",
                 ":ID,v:IGNORE\n1,a\n", "id:ID,v\n,a\n", "id:ID,v\n 1 ,a\n", "id:ID,v:INT\r\n1,2\r\n", "v\na\n",
                 "id:ID,v:Boolean\n1,1\n", 'id:ID,"v:int"\n1,2\n', "id:ID,v:integer\n1,2.0\n",
                 "id:ID,v:datetime{timezone:Europe/Paris}\n1,2020-07-01T10:00\n"]:
        yield [text, "{}"]
    for cell in ["7", "07", "7.0", "x"]:
        yield [f"id:ID\n{cell}\n", '{"stringIds": false}']


ZONES = """PST PDT MST MDT CST CDT EST EDT AKST HST AST ADT NST CET CEST EET EEST WET WEST BST IST MSK JST KST AEST AEDT
ACST AWST NZST NZDT SGT HKT PKT WIB WITA SAST EAT WAT BRT ART GST UTC GMT UT Z cet GMT+2 GMT+02:00 GMT-5:30 UTC+01:00
+0200 -0530 +02:00 +02 +2 -00:00 +2400 +02:00:30 Europe/Paris XYZ""".split() + [
    "Pacific Standard Time", "Pacific Daylight Time", "Central European Summer Time", "India Standard Time",
    "China Standard Time", "British Summer Time", "Greenwich Mean Time", "Coordinated Universal Time"]
DAYS = ["yyyy-MM-dd", "yyyyMMdd", "dd.MM.yy", "M/d/y", "d MMM yyyy", "MMMM d, yyyy", "EEE, dd MMM yyyy", "yyyy-DDD",
        "EEEE d LLLL yyyy", "yyyy-MM", "MM-dd", "yyyy", "YYYY-MM-dd", "YYYY-'W'ww-u", "yyyy-ww", "yyyy-MM-W E",
        "yyyy MMM F EEE", "uuuu-MM-dd", "yyyy-MM-dd G", "yyMMdd", "YYYY-ww-e", "yyyy-MM-dd Q"]
CLOCKS = ["", "", " HH:mm", "'T'HH:mm:ss", "HHmmss", " hh:mm", " h:mm a", " KK:mm a", " kk:mm", " HH:mm:ss.SSS",
          " HH:mm:ss.S", " HH:mm:ss.SSSSSS", " HH:mm a", " HH", " mm:ss", " hha"]
OFFSETS = {"": [""], "Z": ["+0100", "-0830"], "X": ["Z", "+01", "+0530"], "XX": ["Z", "-0800"], "XXX": ["Z", "+05:30"]}


def written(pattern: str) -> str:
    """A text that fits a pattern, or nearly does."""
    t = datetime.datetime(RANDOM.choice([1, 1500, 1969, 1999, 2020, 2020, 2021, 2021, 2024, 2024]), 1, 1)
    t += datetime.timedelta(RANDOM.randrange(365), RANDOM.choice([0, 43500, RANDOM.randrange(86400)]))
    numbers = {"y": t.year, "Y": t.year, "M": t.month, "L": t.month, "d": t.day, "D": t.timetuple().tm_yday,
               "w": t.isocalendar().week, "W": t.day // 7 + 1, "F": (t.day + 6) // 7, "H": t.hour, "k": t.hour or 24,
               "K": t.hour % 12, "h": t.hour % 12 or 12, "m": t.minute, "s": t.second, "e": t.isoweekday(),
               "Q": (t.month + 2) // 3}

    def field(match: re.Match[str]) -> str:
        letter, n = match[0][0], len(match[0])
        if letter == "'":
            return match[0].strip("'")
        if letter in "EaG" or letter in "ML" and n > 2:
            word = t.strftime({"E": "%a%A", "a": "%p%p", "G": "ADAD"}.get(letter, "%b%B")[2 * (n > 3):][:2])
            return RANDOM.choice([word] * 12 + [word.lower(), word[:3], "BC" if letter == "G" else word.upper()])
        value = numbers.get(letter, RANDOM.randrange(10**n))
        if letter == "u":
            value = t.year if n > 1 else t.isoweekday()
        if letter == "y" and n == 2:
            value = RANDOM.choice([0, 20, 24, 85, 99])  # far from where the century changes, which moves with the clock
        return RANDOM.choice([f"{value:0{n}}"] * 30 + [str(value), f" {value}", f"{value + 12:0{n}}", "0" * n])

    return re.sub(r"'[^']*'|([a-zA-Z])\1*", field, pattern)


def dated(count: int) -> Cases:
    for _ in range(count):
        pattern = RANDOM.choice(DAYS) + RANDOM.choice(CLOCKS)
        offset = RANDOM.choice(["", "", "", *OFFSETS])
        text = written(pattern) + RANDOM.choice(OFFSETS[offset]) + RANDOM.choice([""] * 20 + [" ", "x"])
        yield [text, pattern + offset]
    for zone, day in itertools.product(ZONES, ["2024-01-10", "2024-07-10"]):
        yield [f"{day} 12:00 {zone}", "yyyy-MM-dd HH:mm z"]
    offsets = [z for z in ZONES if z[0] in "+-Z"] + ["GMT+02:00", "GMT+2", "CET", "Europe/Paris"]
    for zone, letters in itertools.product(offsets, ["Z", "X", "XX", "XXX", "zzzz", "xxx", "VV", "O", "ZZZZZ"]):
        yield [f"2024-07-10 12:00 {zone}", "yyyy-MM-dd HH:mm " + letters]
    for text in ["", " ", "2024-02-30", "2024-13-01", "-5-01-01", "12024-01-01", "1582-10-10", "2024-01-01 24:00"]:
        yield from ([text, pattern] for pattern in ["yyyy-MM-dd", "yyyy-MM-dd HH:mm"])
    yield ["Wed Jul 10 12:00:00 CEST 2024", "EEE MMM dd HH:mm:ss zzz yyyy"]


def parsed_dates() -> Cases:
    yield from ([*case, ""] for case in dated(700))
    zones = ["Europe/Berlin", "America/New_York", "Australia/Sydney", "Asia/Kolkata", "Asia/Shanghai", "Europe/Dublin",
             "CET", "PST", "PDT", "EST", "JST", "IST", "BST", "AET", "GMT+2", "GMT-05:30", "UTC+2", "+02:00", "nowhere"]
    times = ["2024-03-31 02:30", "2024-10-27 02:30", "2024-03-10 02:30", "2024-11-03 01:30", "2024-07-10 12:00"]
    for zone in zones:
        yield from ([text, "yyyy-MM-dd HH:mm", zone] for text in times)
        yield from (["2024-07-10 12:00 " + name, "yyyy-MM-dd HH:mm z", zone] for name in ["IST", "CST"])


def converted_dates() -> Cases:
    for text, pattern in dated(300):
        yield [text, pattern, "[uuuu][-MM][-dd][ HH][:mm][:ss.SSSSSS]" + (" VV" if pattern[-1] in "zV" else "[ XXX]")]
    named = ["iso_date", "iso_date_time", "iso_offset_date_time", "iso_zoned_date_time", "iso_local_time", "iso_week_date",
             "iso_ordinal_date", "basic_iso_date", "rfc_1123_date_time", "basic_date_time", "date_time"]
    texts = ["2024-07-10", "2024-07-10T12:00", "2024-07-10T12:00:01.5+02:00", "2024-07-10T12:00+02:00[Europe/Paris]",
             "12:00:01", "2024-W28-3", "2024-192", "20240710", "Wed, 10 Jul 2024 12:00:00 GMT", "2024-02-30",
             "20240710T120000.000+0200", "2024-07-10T12:00:00.000+0200"]
    yield from ([text, name, "[uuuu-MM-dd][ HH:mm:ss.SSS][ XXX]"] for text, name in itertools.product(texts, named))


def zone_names() -> Cases:
    zones = "Europe/Berlin America/New_York Asia/Dubai Asia/Singapore America/Sao_Paulo Europe/Dublin UTC PST GMT+2"
    for zone, time in itertools.product(zones.split(), ["1704888000000", "1720612800000", "-62135769600000"]):
        yield [time, "yyyy-MM-dd HH:mm z, zzzz" if time[0] != "-" else "yyyy-MM-dd", zone if time[0] != "-" else ""]


def xml_documents() -> Cases:
    values = ["a\nb", "a\r\nb", "a\rb", "a\tb", " a  b ", "a&#10;b", "a&#9;&#13;b", "a>b", "a<b", "a&amp;&lt;&quot;",
              "a&b", "&nbsp;", "&#x1F600;", "&#1;", "a\u0085b\u2028c", "it's", ""]
    bodies = [f'<a v="{v}"/>' for v in values] + [f"<a>{v}</a>" for v in values] + [
        "<a v='x\"\ny'\n\tw = \"1\n2\">it's\n\"t\"</a>", '<a><![CDATA[<b v="1\t2">]]></a>', '<a v="1" v="2"/>',
        '<!-- it\'s <b v=" --><a v="1\n2">x\ty</a>', '<?p <b v="?><a v="1\n2">x\ty</a>', "<a v=1/>", "<a v/>",
        '<a v="1"w="2"/>', '<x:a xmlns:x="u" x:v="1\n2"/>', "<x:a/>", '<a xmlns="u"><b/></a>', "<a></b>", "<a/><a/>",
        "<a>x<b/>y</a>", "<a>]]></a>", "<é ü='1'/>", "<a><![CDATA[x]]]>'\t'</a>", "<a/>\n\n", "\n<a/>", ""]
    for head in ["", '<?xml version="1.0"?>', "<?xml version='1.1'?>"]:
        yield from ([head + body, "UTF-8"] for body in bodies)
    for head in ['<?xml version="2.0"?>', ' <?xml version="1.0"?>', '<?xml version = "1.0" standalone="yes" ?>',
                 '<?xml version="1.0" encoding="nothing"?>', '<?xml-stylesheet href="a"?>', "\ufeff"]:
        yield [head + "<a>é</a>", "UTF-8"]
    for charset in ["UTF-8", "UTF-16", "UTF-16LE", "UTF-16BE", "UTF-32", "ISO-8859-1", "ISO-8859-15", "windows-1252"]:
        for head in ['<?xml version="1.0" encoding="{}"?>', "<?xml version = '1.1'\nencoding = '{}' ?>"]:
            yield [head.format(charset) + '<a v="é\tü">ß§</a>', charset]


def xml_bytes() -> Cases:
    """The documents as Base64, so that each side reads the same bytes."""
    for text, charset in xml_documents():
        yield [base64.b64encode(text.encode(charset)).decode(), text]
    for charset, text in [("IBM850", "é"), ("IBM437", "é"), ("Shift_JIS", "日本"), ("KOI8-R", "я"), ("GB2312", "中"),
                          ("ISO-8859-1", "\x80"), ("US-ASCII", "a"), ("latin1", "é"), ("Cp1252", "€"), ("utf8", "é")]:
        text = f'<?xml version="1.0" encoding="{charset}"?><a>{text}</a>'
        yield [base64.b64encode(text.encode(charset)).decode(), text]


def messages() -> Cases:
    formats = ["%s", "%d", "%5d|", "%-5s|", "%05d", "%,d", "%.2f", "%x", "%b", "%S", "%2$s %1$s", "100%", "%%", "%n",
               "%s %s", "plain", "%e", "%c", "%v"]
    for text, values in itertools.product(formats, ["[]", "[1234]", "[1.5]", '["a", 2]', "[null]", "[[1, true]]"]):
        yield [text, values]


COMPRESSED = "apoc.util.compress($a[0], {compression: 'GZIP'})"
SUITES = {
    "csv": (csv_cells, [
        "MATCH (n) DETACH DELETE n",
        f"CALL apoc.import.csv([{{data: {COMPRESSED}, labels: ['L']}}], [], "
        "apoc.map.setKey(apoc.convert.fromJsonMap($a[1]), 'compression', 'GZIP')) YIELD nodes RETURN ''",
        "MATCH (n) RETURN apoc.convert.toJson([apoc.coll.sort(labels(n))] + "
        "[k IN apoc.coll.sort(keys(n)) | [k, n[k], replace(valueType(n[k]), ' NOT NULL', '')]])"]),
    "date-parse": (parsed_dates, ["RETURN coalesce(toString(apoc.date.parse($a[0], 'ms', $a[1], $a[2])), 'null')"]),
    "date-format": (zone_names, ["RETURN apoc.date.format(toInteger($a[0]), 'ms', $a[1], $a[2])"]),
    "date-fields": (lambda: dated(500), [
        "RETURN apoc.convert.toJson(apoc.map.sortedProperties(apoc.date.fields($a[0], $a[1])))"]),
    "date-convert": (converted_dates, ["RETURN coalesce(apoc.date.convertFormat($a[0], $a[1], $a[2]), 'null')"]),
    "xml": (xml_bytes, [
        "CALL apoc.load.xml($bytes, '/', {compression: 'NONE'}) YIELD value RETURN apoc.convert.toJson(value)"]),
    "validate": (messages, ["CALL apoc.util.validate(true, $a[0], apoc.convert.fromJsonList($a[1]))"]),
}


def answer(session: Session, suite: str, arguments: list[str]) -> str | None:
    data = base64.b64decode(arguments[0]) if suite == "xml" else None
    try:
        rows = [row for text in SUITES[suite][1] for row in session.run(text, a=arguments, bytes=data).values()]
    except Neo4jError as error:
        _, thrown, message = str(error.message).partition("java.lang.RuntimeException: ")
        return message if thrown and suite == "validate" else None
    return "".join(row[0] for row in rows)


def main() -> None:
    logging.getLogger("neo4j").setLevel(logging.CRITICAL)
    folder = pathlib.Path(sys.argv[3]) if len(sys.argv) > 3 else pathlib.Path(__file__).parent
    with GraphDatabase.driver(sys.argv[1]) as driver, driver.session() as session:
        for suite, (cases, statements) in SUITES.items():
            lines = [statements, *([answer(session, suite, case), *case] for case in cases())]
            (folder / f"{suite}.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))


if __name__ == "__main__":
    main()
