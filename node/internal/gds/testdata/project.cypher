CALL gds.graph.project('directed', 'LABEL', 'R', {nodeProperties: ['k', 'seed', 'x', 'y', 'vector', 'tags'],
  relationshipProperties: ['w', 'i']}) YIELD nodeCount, relationshipCount;
CALL gds.graph.project('undirected', 'LABEL', {R: {orientation: 'UNDIRECTED'}}, {nodeProperties: ['k', 'seed', 'x',
  'y', 'vector', 'tags'], relationshipProperties: ['w', 'i']}) YIELD nodeCount, relationshipCount;
CALL gds.graph.project('merged', 'LABEL', {R: {orientation: 'UNDIRECTED', aggregation: 'SUM'}}, {nodeProperties: ['k',
  'seed', 'x', 'y', 'vector', 'tags'], relationshipProperties: ['w', 'i']}) YIELD nodeCount, relationshipCount;
