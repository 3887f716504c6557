CREATE CONSTRAINT named FOR (n:Named) REQUIRE n.name IS UNIQUE;
CREATE CONSTRAINT `one link` FOR ()-[r:LINK]-() REQUIRE r.n IS UNIQUE;
CREATE INDEX pair FOR (n:Values) ON (n.min, n.date);
CREATE TEXT INDEX texts FOR (n:Values) ON (n.text);
CREATE POINT INDEX places FOR (n:Values) ON (n.flat);
CREATE FULLTEXT INDEX words FOR (n:Values|Named) ON EACH [n.text, n.name] OPTIONS {indexConfig: {`fulltext.analyzer`: 'english'}};
CREATE VECTOR INDEX near FOR (n:Values) ON (n.floats) OPTIONS {indexConfig: {`vector.dimensions`: 2, `vector.similarity_function`: 'euclidean'}};
CREATE (a:Values:`odd ``label`` <&> a/b.c` {
  yes: true, min: -9223372036854775808, max: 9223372036854775807, whole: 1.0, tiny: 4.9e-324, huge: 1.7976931348623157e308,
  nan: 0.0 / 0.0, infinite: -1.0 / 0.0, empty: '', text: ' "a",\'b\';\r\n\t\\u0041 é😀 <c>&\\',
  labels: 'no label', `a:b c`: 1, `\u005Cu0060`: 2, `null`: 3,
  date: date('-0044-03-15'), time: time('23:59:59.999999999-03:30'), clock: localtime('00:00'),
  gap: localdatetime('2021-03-28T02:30'), offset: datetime('1969-12-31T23:59:59.5+05:45'),
  overlap: datetime('2021-10-31T02:30+01:00[Europe/Berlin]'), span: duration({months: -14, days: 3, seconds: -1, nanoseconds: 5}),
  flat: point({x: 1e-9, y: -2}), solid: point({x: 1, y: 2, z: 3}),
  place: point({longitude: 13.4, latitude: 52.5}), peak: point({longitude: 86.9, latitude: 28, height: 8849}),
  booleans: [true, false], integers: [1, -2], floats: [0.1, 2.0], strings: ['a', '', 'b,"'], dates: [date('2020-02-29')],
  times: [time('10:00Z')], clocks: [localtime('10:00')], locals: [localdatetime('2020-01-01T10:00')],
  instants: [datetime('2020-01-01T10:00[Asia/Tokyo]')], spans: [duration('P1D')], points: [point({x: 1, y: 2}), point({x: 3, y: 4})]
}), (b:Named {name: 'b', min: 'another type'}), (c:Named), (d)
CREATE (a)-[r:`odd type`]->(b), (b)-[:LINK {n: 1, label: 'no type'}]->(c), (b)-[:LINK {n: 2}]->(c), (d)-[:LINK]->(d)
SET r = properties(a);
