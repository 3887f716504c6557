CALL gds.graph.project('md', 'LABEL', 'R', {nodeProperties: ['k', 'seed', 'x', 'y', 'vector', 'tags'],
  relationshipProperties: ['w', 'i']}) YIELD nodeCount AS md;
CALL gds.graph.project('mu', 'LABEL', {R: {orientation: 'UNDIRECTED'}}, {nodeProperties: ['k', 'seed', 'x', 'y',
  'vector', 'tags'], relationshipProperties: ['w', 'i']}) YIELD nodeCount AS mu;
MATCH (n:LABEL) RETURN n.k, toString(gds.util.nodeProperty('md', n, 'seed'));
CALL gds.modularity.stream('md', {communityProperty: 'seed'});
CALL gds.conductance.stream('md', {communityProperty: 'seed'});
CALL gds.modularity.stats('md', {communityProperty: 'seed'}) YIELD nodeCount, relationshipCount, communityCount,
  modularity, configuration;
CALL gds.modularity.stream('md', {communityProperty: 'seed', relationshipWeightProperty: 'w'});
CALL gds.conductance.stream('md', {communityProperty: 'seed', relationshipWeightProperty: 'w'});
CALL gds.modularity.stats('md', {communityProperty: 'seed', relationshipWeightProperty: 'w'}) YIELD nodeCount,
  relationshipCount, communityCount, modularity, configuration;
CALL gds.modularity.stream('mu', {communityProperty: 'seed'});
CALL gds.conductance.stream('mu', {communityProperty: 'seed'});
CALL gds.modularity.stats('mu', {communityProperty: 'seed'}) YIELD nodeCount, relationshipCount, communityCount,
  modularity, configuration;
CALL gds.modularity.stream('mu', {communityProperty: 'seed', relationshipWeightProperty: 'w'});
CALL gds.conductance.stream('mu', {communityProperty: 'seed', relationshipWeightProperty: 'w'});
CALL gds.modularity.stats('mu', {communityProperty: 'seed', relationshipWeightProperty: 'w'}) YIELD nodeCount,
  relationshipCount, communityCount, modularity, configuration;
CALL gds.scaleProperties.stream('md', {nodeProperties: ['seed', 'vector', 'x'], scaler: 'MinMax'}) YIELD nodeId,
  scaledProperty WHERE K(nodeId) < 20 RETURN K(nodeId), scaledProperty;
CALL gds.scaleProperties.stats('md', {nodeProperties: ['seed', 'vector'], scaler: 'MinMax'}) YIELD scalerStatistics;
CALL gds.scaleProperties.stream('md', {nodeProperties: ['seed', 'vector', 'x'], scaler: 'max'}) YIELD nodeId,
  scaledProperty WHERE K(nodeId) < 20 RETURN K(nodeId), scaledProperty;
CALL gds.scaleProperties.stats('md', {nodeProperties: ['seed', 'vector'], scaler: 'max'}) YIELD scalerStatistics;
CALL gds.scaleProperties.stream('md', {nodeProperties: ['seed', 'vector', 'x'], scaler: 'Mean'}) YIELD nodeId,
  scaledProperty WHERE K(nodeId) < 20 RETURN K(nodeId), scaledProperty;
CALL gds.scaleProperties.stats('md', {nodeProperties: ['seed', 'vector'], scaler: 'Mean'}) YIELD scalerStatistics;
CALL gds.scaleProperties.stream('md', {nodeProperties: ['seed', 'vector', 'x'], scaler: 'Center'}) YIELD nodeId,
  scaledProperty WHERE K(nodeId) < 20 RETURN K(nodeId), scaledProperty;
CALL gds.scaleProperties.stats('md', {nodeProperties: ['seed', 'vector'], scaler: 'Center'}) YIELD scalerStatistics;
CALL gds.scaleProperties.stream('md', {nodeProperties: ['seed', 'vector', 'x'], scaler: 'StdScore'}) YIELD nodeId,
  scaledProperty WHERE K(nodeId) < 20 RETURN K(nodeId), scaledProperty;
CALL gds.scaleProperties.stats('md', {nodeProperties: ['seed', 'vector'], scaler: 'StdScore'}) YIELD scalerStatistics;
CALL gds.scaleProperties.stream('md', {nodeProperties: ['seed', 'vector', 'x'], scaler: {type: 'log', offset: 9}})
  YIELD nodeId, scaledProperty WHERE K(nodeId) < 20 RETURN K(nodeId), scaledProperty;
CALL gds.scaleProperties.stats('md', {nodeProperties: ['seed', 'vector'], scaler: {type: 'log', offset: 9}}) YIELD
  scalerStatistics;
CALL gds.kmeans.stream('md', {seedCentroids: [i IN range(0, 3) | [d IN range(0, 7) | sin(i + 3.0 * d * i)]], k: 4,
  nodeProperty: 'vector'}) YIELD nodeId, communityId, distanceFromCentroid, silhouette RETURN K(nodeId), communityId,
  distanceFromCentroid, silhouette;
CALL gds.kmeans.stream('md', {computeSilhouette: true, seedCentroids: [i IN range(0, 3) | [d IN range(0, 7) | sin(i +
  3.0 * d * i)]], k: 4, nodeProperty: 'vector'}) YIELD nodeId, communityId, distanceFromCentroid, silhouette RETURN
  K(nodeId), communityId, distanceFromCentroid, silhouette;
CALL gds.kmeans.stream('md', {deltaThreshold: 0, maxIterations: 50, seedCentroids: [i IN range(0, 3) | [d IN range(0,
  7) | sin(i + 3.0 * d * i)]], k: 4, nodeProperty: 'vector'}) YIELD nodeId, communityId, distanceFromCentroid,
  silhouette RETURN K(nodeId), communityId, distanceFromCentroid, silhouette;
CALL gds.kmeans.stream('md', {maxIterations: 2, seedCentroids: [i IN range(0, 3) | [d IN range(0, 7) | sin(i + 3.0 * d
  * i)]], k: 4, nodeProperty: 'vector'}) YIELD nodeId, communityId, distanceFromCentroid, silhouette RETURN K(nodeId),
  communityId, distanceFromCentroid, silhouette;
CALL gds.kmeans.mutate('md', {mutateProperty: 'cluster', computeSilhouette: true, seedCentroids: [i IN range(0, 3) |
  [d IN range(0, 7) | sin(i + 3.0 * d * i)]], k: 4, nodeProperty: 'vector'}) YIELD nodePropertiesWritten, centroids,
  averageDistanceToCentroid, averageSilhouette;
CALL gds.graph.project('two', ['LABEL', 'LABELOdd'], 'R', {nodeProperties: ['k', 'seed', 'x', 'y', 'vector', 'tags'],
  relationshipProperties: ['w', 'i']}) YIELD nodeCount AS two;
CALL gds.nodeSimilarity.filtered.stream('two', {sourceNodeFilter: 'LABELOdd'}) YIELD node1, similarity RETURN
  K(node1), similarity;
CALL gds.nodeSimilarity.filtered.stats('two', {sourceNodeFilter: 'LABELOdd'}) YIELD nodesCompared, similarityPairs;
CALL gds.nodeSimilarity.filtered.stream('two', {targetNodeFilter: 'LABELOdd', relationshipWeightProperty: 'w'}) YIELD
  node1, similarity RETURN K(node1), similarity;
CALL gds.nodeSimilarity.filtered.stats('two', {targetNodeFilter: 'LABELOdd', relationshipWeightProperty: 'w'}) YIELD
  nodesCompared, similarityPairs;
CALL gds.nodeSimilarity.filtered.stream('two', {sourceNodeFilter: $a, targetNodeFilter: [$a, $b, $c],
  similarityCutoff: 0}) YIELD node1, similarity RETURN K(node1), similarity;
CALL gds.nodeSimilarity.filtered.stats('two', {sourceNodeFilter: $a, targetNodeFilter: [$a, $b, $c], similarityCutoff:
  0}) YIELD nodesCompared, similarityPairs;
CALL gds.nodeSimilarity.filtered.stream('two', {sourceNodeFilter: [$b, $c], targetNodeFilter: 'LABELOdd', topK: 2,
  similarityMetric: 'OVERLAP'}) YIELD node1, similarity RETURN K(node1), similarity;
CALL gds.nodeSimilarity.filtered.stats('two', {sourceNodeFilter: [$b, $c], targetNodeFilter: 'LABELOdd', topK: 2,
  similarityMetric: 'OVERLAP'}) YIELD nodesCompared, similarityPairs;
CALL gds.nodeSimilarity.filtered.stream('two', {targetNodeFilter: 'LABELOdd', topN: 5}) YIELD node1, similarity RETURN
  similarity;
CALL gds.nodeSimilarity.filtered.stats('two', {targetNodeFilter: 'LABELOdd', topN: 5}) YIELD nodesCompared,
  similarityPairs;
CALL gds.knn.filtered.stream('two', {nodeProperties: 'vector', sourceNodeFilter: 'LABELOdd', targetNodeFilter: [$a,
  $b, $c], topK: 3, seedTargetNodes: true}) YIELD node1, node2, similarity RETURN K(node1), K(node2), similarity;
