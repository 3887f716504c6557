CALL gds.k1coloring.stats('undirected', {concurrency: 1}) YIELD colorCount RETURN 1.0 / colorCount AS quality;
CALL gds.modularityOptimization.stats('undirected', {concurrency: 1}) YIELD modularity AS quality;
CALL gds.kmeans.stats('directed', {concurrency: 1, randomSeed: 1, nodeProperty: 'vector', k: 20, initialSampler:
  'uniform'}) YIELD averageDistanceToCentroid RETURN 1 / averageDistanceToCentroid AS quality;
CALL gds.kmeans.stats('directed', {concurrency: 1, randomSeed: 1, nodeProperty: 'vector', k: 20, initialSampler:
  'kmeans++'}) YIELD averageDistanceToCentroid RETURN 1 / averageDistanceToCentroid AS quality;
CALL gds.graph.project('two', ['LABEL', 'LABELOdd'], 'R', {nodeProperties: 'vector'}) YIELD nodeCount AS two;
CALL gds.knn.filtered.stream('two', {concurrency: 1, randomSeed: 1, nodeProperties: 'vector', topK: 10,
  sourceNodeFilter: 'LABELOdd', targetNodeFilter: 'LABELOdd'}) YIELD node1, node2 WITH gds.util.asNode(node1) AS a,
  collect(node2) AS found WHERE a.k < 120 CALL (a) { MATCH (b:LABELOdd) WHERE b <> a RETURN b ORDER BY
  gds.similarity.cosine(a.vector, b.vector) DESC LIMIT 10 } RETURN avg(toInteger(id(b) IN found)) AS quality;
CALL gds.knn.filtered.stream('two', {concurrency: 1, randomSeed: 1, nodeProperties: 'vector', topK: 3,
  sourceNodeFilter: 'LABELOdd', targetNodeFilter: 'LABELOdd'}) YIELD node1, node2 WITH gds.util.asNode(node1) AS a,
  collect(node2) AS found WHERE a.k < 120 CALL (a) { MATCH (b:LABELOdd) WHERE b <> a RETURN b ORDER BY
  gds.similarity.cosine(a.vector, b.vector) DESC LIMIT 3 } RETURN avg(toInteger(id(b) IN found)) AS quality;
CALL gds.node2vec.mutate('undirected', {concurrency: 1, randomSeed: 1, embeddingDimension: 32, walksPerNode: 3,
  walkLength: 40, mutateProperty: 'near'}) YIELD nodePropertiesWritten;
CALL gds.knn.stream('undirected', {concurrency: 1, randomSeed: 1, nodeProperties: 'near'}) YIELD node1, node2 RETURN
  avg(toInteger(K(node1) % 30 = K(node2) % 30)) AS quality;
CALL gds.node2vec.mutate('undirected', {concurrency: 1, randomSeed: 1, embeddingDimension: 16, walksPerNode: 2,
  walkLength: 40, iterations: 2, inOutFactor: 2, relationshipWeightProperty: 'w', mutateProperty: 'far'}) YIELD
  nodePropertiesWritten;
CALL gds.knn.stream('undirected', {concurrency: 1, randomSeed: 1, nodeProperties: 'far'}) YIELD node1, node2 RETURN
  avg(toInteger(K(node1) % 30 = K(node2) % 30)) AS quality;
CALL gds.randomWalk.stream('undirected', {concurrency: 1, randomSeed: 1, returnFactor: 0.2, walkLength: 30,
  walksPerNode: 1}) YIELD nodeIds AS w UNWIND range(2, size(w) - 1) AS i WITH avg(toInteger(w[i] = w[i - 2])) AS back
  RETURN 1 - back AS onward, back AS quality;
CALL gds.randomWalk.stream('undirected', {concurrency: 1, randomSeed: 1, inOutFactor: 5, relationshipWeightProperty:
  'w', walkLength: 30, walksPerNode: 1}) YIELD nodeIds AS w UNWIND range(2, size(w) - 1) AS i WITH avg(toInteger(w[i]
  = w[i - 2])) AS back RETURN 1 - back AS onward, back AS quality;
CALL gds.kSpanningTree.write('undirected', {sourceNode: $a, k: 200, relationshipWeightProperty: 'w', writeProperty:
  'tree'}) YIELD effectiveNodeCount;
MATCH (n:LABEL) WITH n.tree AS tree, count(*) AS size RETURN size, count(*);
