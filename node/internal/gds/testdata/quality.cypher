CALL gds.louvain.stats('undirected', {concurrency: 1}) YIELD modularity AS quality;
CALL gds.louvain.stats('undirected', {concurrency: 1, relationshipWeightProperty: 'w'}) YIELD modularity AS quality;
CALL gds.leiden.stats('undirected', {concurrency: 1, randomSeed: 1}) YIELD modularity AS quality;
CALL gds.leiden.stats('undirected', {concurrency: 1, randomSeed: 1, gamma: 2, relationshipWeightProperty: 'w'}) YIELD
  modularity AS quality;
CALL gds.knn.stream('directed', {concurrency: 1, randomSeed: 1, nodeProperties: 'vector'}) YIELD node1, node2 WITH
  gds.util.asNode(node1) AS a, collect(node2) AS found WHERE a.k < 60 CALL (a) { MATCH (b:LABEL) WHERE b <> a RETURN b
  ORDER BY gds.similarity.cosine(a.vector, b.vector) DESC LIMIT 10 } RETURN avg(toInteger(id(b) IN found)) AS quality;
CALL gds.fastRP.mutate('undirected', {embeddingDimension: 128, randomSeed: 1, mutateProperty: 'e'}) YIELD
  nodePropertiesWritten;
CALL gds.knn.stream('undirected', {concurrency: 1, randomSeed: 1, nodeProperties: 'e'}) YIELD node1, node2 RETURN
  avg(toInteger(K(node1) % 30 = K(node2) % 30)) AS quality;
CALL gds.betweenness.mutate('undirected', {mutateProperty: 'exact'}) YIELD nodePropertiesWritten;
CALL gds.betweenness.stream('undirected', {concurrency: 1, samplingSize: 300, samplingSeed: 1}) YIELD nodeId, score
  RETURN gds.similarity.pearson(collect(score), collect(gds.util.nodeProperty('undirected', nodeId, 'exact'))) AS
  quality;
