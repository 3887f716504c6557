// Ports, approximate sea routes in nautical miles, and a few ships. Running it again changes nothing.
CALL () {
  UNWIND [
    ['Europe', ['Rotterdam', 'Hamburg', 'Valencia', 'Piraeus']],
    ['Americas', ['New York', 'Savannah', 'Santos', 'Oakland']],
    ['Asia', ['Mumbai', 'Colombo', 'Singapore', 'Shanghai']]
  ] AS row
  MERGE (m:Market {name: row[0]})
  FOREACH (name IN row[1] | MERGE (p:Port {name: name}) MERGE (p)-[:SERVES]->(m))
}
CALL () {
  UNWIND [
    ['Hamburg', 'Rotterdam', 300], ['Rotterdam', 'New York', 3400], ['New York', 'Savannah', 700],
    ['Savannah', 'Santos', 4900], ['Santos', 'Oakland', 7700], ['Oakland', 'Shanghai', 5400],
    ['Shanghai', 'Singapore', 2200], ['Singapore', 'Colombo', 1600], ['Colombo', 'Mumbai', 900],
    ['Mumbai', 'Piraeus', 3600], ['Piraeus', 'Valencia', 1200], ['Valencia', 'Hamburg', 2000]
  ] AS row
  MATCH (a:Port {name: row[0]}), (b:Port {name: row[1]})
  MERGE (a)-[:ROUTE {miles: row[2]}]->(b)
}
CALL () {
  UNWIND [
    ['Meridian', 'Rotterdam'], ['Equator', 'Santos'], ['Zenith', 'Mumbai'],
    ['Azimuth', 'Valencia'], ['Tropic', 'New York'], ['Sextant', 'Shanghai']
  ] AS row
  MATCH (p:Port {name: row[1]})
  MERGE (s:Ship {name: row[0]}) ON CREATE SET s.miles = 0
  MERGE (s)-[:BASED_IN]->(p)
}
