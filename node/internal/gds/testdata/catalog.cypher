CALL gds.pageRank.mutate('undirected', {mutateProperty: 'pageRank'}) YIELD nodePropertiesWritten, configuration;
CALL gds.articleRank.mutate('undirected', {mutateProperty: 'articleRank'}) YIELD nodePropertiesWritten, configuration;
CALL gds.eigenvector.mutate('undirected', {mutateProperty: 'eigenvector'}) YIELD nodePropertiesWritten, configuration;
CALL gds.degree.mutate('undirected', {mutateProperty: 'degree'}) YIELD nodePropertiesWritten, configuration;
CALL gds.betweenness.mutate('undirected', {mutateProperty: 'betweenness'}) YIELD nodePropertiesWritten, configuration;
CALL gds.closeness.mutate('undirected', {mutateProperty: 'closeness'}) YIELD nodePropertiesWritten, configuration;
CALL gds.closeness.harmonic.mutate('undirected', {mutateProperty: 'closeness.harmonic'}) YIELD nodePropertiesWritten,
  configuration;
CALL gds.wcc.mutate('undirected', {mutateProperty: 'wcc'}) YIELD nodePropertiesWritten, configuration;
CALL gds.scc.mutate('undirected', {mutateProperty: 'scc'}) YIELD nodePropertiesWritten, configuration;
CALL gds.louvain.mutate('undirected', {mutateProperty: 'louvain'}) YIELD nodePropertiesWritten, configuration;
CALL gds.leiden.mutate('undirected', {mutateProperty: 'leiden'}) YIELD nodePropertiesWritten, configuration;
CALL gds.labelPropagation.mutate('undirected', {mutateProperty: 'labelPropagation'}) YIELD nodePropertiesWritten,
  configuration;
CALL gds.triangleCount.mutate('undirected', {mutateProperty: 'triangleCount'}) YIELD nodePropertiesWritten,
  configuration;
CALL gds.localClusteringCoefficient.mutate('undirected', {mutateProperty: 'localClusteringCoefficient'}) YIELD
  nodePropertiesWritten, configuration;
CALL gds.kcore.mutate('undirected', {mutateProperty: 'kcore'}) YIELD nodePropertiesWritten;
CALL gds.fastRP.mutate('undirected', {embeddingDimension: 4, mutateProperty: 'fastRP'}) YIELD nodePropertiesWritten,
  configuration;
CALL gds.graph.list('undirected') YIELD nodeCount, relationshipCount, density,
  schemaWithOrientation;
CALL gds.graph.project('mixed', {All: {label: 'LABEL', properties: {key: 'k'}}, Odd: {label: 'LABELOdd', properties:
  ['x']}}, {Back: {type: 'R', orientation: 'REVERSE', properties: {w: {aggregation: 'MAX'}, n: {property: '*',
  aggregation: 'COUNT'}}}, Least: {type: 'R', aggregation: 'MIN', properties: 'w'}}) YIELD nodeProjection,
  relationshipProjection, nodeCount, relationshipCount;
CALL gds.graph.relationshipProperty.stream('mixed', 'w') YIELD sourceNodeId AS s, targetNodeId AS t, relationshipType,
  propertyValue RETURN K(s), K(t), relationshipType, propertyValue;
CALL gds.graph.relationshipProperties.stream('mixed', ['w', 'n'], ['Back']) YIELD sourceNodeId AS s, targetNodeId AS t,
  relationshipType, propertyValue RETURN K(s), K(t), relationshipType, propertyValue;
CALL gds.pageRank.stream('mixed', {relationshipWeightProperty: 'w'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.pageRank.stream('mixed', {nodeLabels: ['Odd'], relationshipTypes: ['Back']}) YIELD nodeId, score RETURN
  K(nodeId), score;
CALL gds.degree.mutate('mixed', {nodeLabels: ['Odd'], mutateProperty: 'd'}) YIELD nodePropertiesWritten;
CALL gds.graph.nodeProperties.stream('mixed', ['d', 'x']) YIELD nodeId, nodeProperty, propertyValue RETURN K(nodeId),
  nodeProperty, propertyValue;
MATCH (n:LABEL) RETURN n.k, gds.util.nodeProperty('mixed', n, 'x'), gds.util.nodeProperty('mixed', id(n), 'key');
CALL gds.graph.nodeProperties.write('mixed', [{d: 'degree'}], ['Odd']) YIELD nodeProperties, propertiesWritten;
CALL gds.pageRank.write('directed', {writeProperty: 'rank'}) YIELD nodePropertiesWritten, configuration;
MATCH (n:LABEL) RETURN n.k, n.degree, n.rank;
CALL gds.graph.nodeProperties.drop('mixed', ['key']);
CALL gds.nodeSimilarity.mutate('mixed', {nodeLabels: ['Odd'], relationshipTypes: ['Least'], topK: 99,
  mutateRelationshipType: 'LIKE', mutateProperty: 's'}) YIELD relationshipsWritten, configuration;
CALL gds.graph.relationship.write('mixed', 'LIKE', 's') YIELD relationshipsWritten, propertiesWritten;
CALL gds.nodeSimilarity.write('directed', {topK: 99, writeRelationshipType: 'LIKE', writeProperty: 't'}) YIELD
  relationshipsWritten;
CALL gds.allShortestPaths.dijkstra.write('directed', {sourceNode: $a, writeRelationshipType: 'LIKE', writeCosts: true,
  relationshipWeightProperty: 'w'}) YIELD relationshipsWritten;
MATCH (a:LABEL)-[r:LIKE]->(b) WITH a, b, r, properties(r) AS p DELETE r RETURN a.k, b.k, p;
CALL gds.graph.relationships.drop('mixed', 'LIKE');
CALL gds.graph.relationships.toUndirected('mixed', {relationshipType: 'Least', mutateRelationshipType: 'Both'}) YIELD
  inputRelationships, relationshipsWritten;
CALL gds.graph.relationshipProperty.stream('mixed', 'w', ['Both']) YIELD sourceNodeId AS s, targetNodeId AS t,
  relationshipType, propertyValue RETURN K(s), K(t), relationshipType, propertyValue;
CALL gds.bfs.mutate('merged', {sourceNode: $a, mutateRelationshipType: 'NEXT'}) YIELD relationshipsWritten;
CALL gds.graph.relationships.stream('merged', ['NEXT']) YIELD sourceNodeId AS s, targetNodeId AS t RETURN K(s), K(t);
MATCH (a:LABEL) OPTIONAL MATCH (a)-[r:R]->(b) WITH gds.graph.project('rows', a, b, {sourceNodeLabels: labels(a),
  targetNodeLabels: labels(b), sourceNodeProperties: a {.k, .vector}, targetNodeProperties: b {.k, .vector},
  relationshipType: type(r), relationshipProperties: r {.w}}, {undirectedRelationshipTypes: ['*']}) AS g RETURN
  g.graphName, g.nodeCount, g.relationshipCount;
CALL gds.graph.list('rows') YIELD nodeCount, relationshipCount, density, degreeDistribution, schemaWithOrientation;
CALL gds.pageRank.stream('rows', {relationshipWeightProperty: 'w'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.graph.nodeProperty.stream('rows', 'vector') YIELD nodeId, propertyValue RETURN K(nodeId), propertyValue;
UNWIND [[900, 7], [7, 5000000000], [3, null]] AS e RETURN gds.graph.project('numbers', e[0], e[1]).nodeCount;
CALL gds.graph.relationships.stream('numbers');
CALL gds.graph.project.cypher('queries', 'MATCH (n:LABELOdd) RETURN id(n) AS id, n.k AS k', 'MATCH (a:LABEL)-[r:R]->(b)
  RETURN id(a) AS source, id(b) AS target, r.w * $f AS w', {validateRelationships: false, parameters: {f: 2}}) YIELD
  nodeCount, relationshipCount;
CALL gds.degree.stream('queries', {relationshipWeightProperty: 'w'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.graph.drop(['rows', 'numbers', 'unknown'], false) YIELD graphName, database, nodeCount;
CALL gds.graph.exists('rows') YIELD exists RETURN exists, gds.graph.exists('mixed');
CALL gds.wcc.stream.estimate({nodeCount: 1000, relationshipCount: 5000, nodeProjection: '*', relationshipProjection:
  '*'}, {}) YIELD nodeCount, relationshipCount, bytesMin RETURN nodeCount, relationshipCount, bytesMin > 20000;
