CALL gds.pageRank.stream('directed', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.pageRank.stream('undirected', {relationshipWeightProperty: 'w'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.pageRank.stream('directed', {relationshipWeightProperty: 'w', maxIterations: 5}) YIELD nodeId, score RETURN
  K(nodeId), score;
CALL gds.pageRank.stream('directed', {sourceNodes: [$a, $b], maxIterations: 4}) YIELD nodeId, score RETURN K(nodeId),
  score;
CALL gds.pageRank.stats('directed', {tolerance: 0.01, maxIterations: 60}) YIELD ranIterations, didConverge;
CALL gds.pageRank.stats('directed', {maxIterations: 1}) YIELD ranIterations, didConverge;
CALL gds.articleRank.stream('directed', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.articleRank.stream('undirected', {relationshipWeightProperty: 'w'}) YIELD nodeId, score RETURN K(nodeId),
  score;
CALL gds.articleRank.stream('directed', {relationshipWeightProperty: 'w', maxIterations: 5}) YIELD nodeId, score RETURN
  K(nodeId), score;
CALL gds.articleRank.stream('directed', {sourceNodes: [$a, $b], maxIterations: 4}) YIELD nodeId, score RETURN
  K(nodeId), score;
CALL gds.articleRank.stats('directed', {tolerance: 0.01, maxIterations: 60}) YIELD ranIterations, didConverge;
CALL gds.articleRank.stats('directed', {maxIterations: 1}) YIELD ranIterations, didConverge;
CALL gds.eigenvector.stream('directed', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.eigenvector.stream('undirected', {relationshipWeightProperty: 'w'}) YIELD nodeId, score RETURN K(nodeId),
  score;
CALL gds.eigenvector.stream('directed', {relationshipWeightProperty: 'w', maxIterations: 5}) YIELD nodeId, score RETURN
  K(nodeId), score;
CALL gds.eigenvector.stream('directed', {sourceNodes: [$a, $b], maxIterations: 4}) YIELD nodeId, score RETURN
  K(nodeId), score;
CALL gds.eigenvector.stats('directed', {tolerance: 0.01, maxIterations: 60}) YIELD ranIterations, didConverge;
CALL gds.eigenvector.stats('directed', {maxIterations: 1}) YIELD ranIterations, didConverge;
CALL gds.pageRank.stream('directed', {dampingFactor: 0.6, scaler: 'MinMax'}) YIELD nodeId, score RETURN K(nodeId),
  score;
CALL gds.pageRank.stream('directed', {dampingFactor: 0.6, scaler: 'Max'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.pageRank.stream('directed', {dampingFactor: 0.6, scaler: 'Mean'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.pageRank.stream('directed', {dampingFactor: 0.6, scaler: 'Center'}) YIELD nodeId, score RETURN K(nodeId),
  score;
CALL gds.pageRank.stream('directed', {dampingFactor: 0.6, scaler: 'Log'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.pageRank.stream('directed', {dampingFactor: 0.6, scaler: 'StdScore'}) YIELD nodeId, score RETURN K(nodeId),
  score;
CALL gds.eigenvector.stream('directed', {scaler: 'Max'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.degree.stream('directed', {orientation: 'NATURAL'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.degree.stream('directed', {orientation: 'NATURAL', relationshipWeightProperty: 'w'}) YIELD nodeId, score
  RETURN K(nodeId), score;
CALL gds.degree.stream('directed', {orientation: 'REVERSE'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.degree.stream('directed', {orientation: 'REVERSE', relationshipWeightProperty: 'w'}) YIELD nodeId, score
  RETURN K(nodeId), score;
CALL gds.degree.stream('directed', {orientation: 'UNDIRECTED'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.degree.stream('directed', {orientation: 'UNDIRECTED', relationshipWeightProperty: 'w'}) YIELD nodeId, score
  RETURN K(nodeId), score;
CALL gds.degree.stream('undirected', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.degree.stream('undirected', {orientation: 'UNDIRECTED'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.betweenness.stream('directed', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.betweenness.stream('directed', {relationshipWeightProperty: 'w'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.betweenness.stream('directed', {relationshipWeightProperty: 'i'}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.closeness.stream('directed', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.closeness.stream('directed', {useWassermanFaust: true}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.closeness.harmonic.stream('directed', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.labelPropagation.stream('directed', {concurrency: 1}) YIELD nodeId, communityId WITH communityId AS c,
  K(nodeId) AS k ORDER BY k WITH c, collect(k) AS members RETURN members;
CALL gds.labelPropagation.stream('directed', {concurrency: 1, seedProperty: 'seed', nodeWeightProperty: 'x',
  relationshipWeightProperty: 'w'}) YIELD nodeId, communityId RETURN K(nodeId), communityId;
CALL gds.labelPropagation.stats('directed', {concurrency: 1}) YIELD ranIterations, didConverge, communityCount;
CALL gds.betweenness.stream('undirected', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.betweenness.stream('undirected', {relationshipWeightProperty: 'w'}) YIELD nodeId, score RETURN K(nodeId),
  score;
CALL gds.betweenness.stream('undirected', {relationshipWeightProperty: 'i'}) YIELD nodeId, score RETURN K(nodeId),
  score;
CALL gds.closeness.stream('undirected', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.closeness.stream('undirected', {useWassermanFaust: true}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.closeness.harmonic.stream('undirected', {}) YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.labelPropagation.stream('undirected', {concurrency: 1}) YIELD nodeId, communityId WITH communityId AS c,
  K(nodeId) AS k ORDER BY k WITH c, collect(k) AS members RETURN members;
CALL gds.labelPropagation.stream('undirected', {concurrency: 1, seedProperty: 'seed', nodeWeightProperty: 'x',
  relationshipWeightProperty: 'w'}) YIELD nodeId, communityId RETURN K(nodeId), communityId;
CALL gds.labelPropagation.stats('undirected', {concurrency: 1}) YIELD ranIterations, didConverge, communityCount;
CALL gds.wcc.stream('directed', {}) YIELD nodeId, componentId RETURN K(nodeId), componentId;
CALL gds.wcc.stream('undirected', {relationshipWeightProperty: 'i', threshold: 2}) YIELD nodeId, componentId WITH
  componentId AS c, K(nodeId) AS k ORDER BY k WITH c, collect(k) AS members RETURN members;
CALL gds.wcc.stream('directed', {minComponentSize: 2}) YIELD nodeId, componentId WITH componentId AS c, K(nodeId) AS k
  ORDER BY k WITH c, collect(k) AS members RETURN members;
CALL gds.wcc.stream('directed', {consecutiveIds: true}) YIELD nodeId, componentId RETURN K(nodeId), componentId;
CALL gds.wcc.stream('directed', {seedProperty: 'k'}) YIELD nodeId, componentId RETURN K(nodeId), componentId;
CALL gds.wcc.stream('directed', {seedProperty: 'seed', threshold: 4, relationshipWeightProperty: 'w'}) YIELD nodeId,
  componentId RETURN K(nodeId), componentId;
CALL gds.scc.stream('directed', {}) YIELD nodeId, componentId WITH componentId AS c, K(nodeId) AS k ORDER BY k WITH c,
  collect(k) AS members RETURN members;
CALL gds.scc.stats('directed', {}) YIELD componentCount, componentDistribution;
CALL gds.triangleCount.stream('merged', {}) YIELD nodeId, triangleCount RETURN K(nodeId), triangleCount;
CALL gds.triangleCount.stream('undirected', {}) YIELD nodeId, triangleCount RETURN K(nodeId), triangleCount;
CALL gds.triangleCount.stream('merged', {maxDegree: 8}) YIELD nodeId, triangleCount RETURN K(nodeId), triangleCount;
CALL gds.triangleCount.stats('merged', {}) YIELD globalTriangleCount, nodeCount;
CALL gds.localClusteringCoefficient.stream('merged', {}) YIELD nodeId, localClusteringCoefficient RETURN K(nodeId),
  localClusteringCoefficient;
CALL gds.localClusteringCoefficient.stream('undirected', {}) YIELD nodeId, localClusteringCoefficient RETURN K(nodeId),
  localClusteringCoefficient;
CALL gds.localClusteringCoefficient.stats('merged', {}) YIELD averageClusteringCoefficient;
CALL gds.kcore.stream('undirected', {}) YIELD nodeId, coreValue RETURN K(nodeId), coreValue;
CALL gds.kcore.stream('merged', {}) YIELD nodeId, coreValue RETURN K(nodeId), coreValue;
CALL gds.kcore.stats('undirected', {}) YIELD degeneracy;
CALL gds.pageRank.stats('directed', {}) YIELD centralityDistribution AS d RETURN [d.min, d.p50, d.p75, d.p90, d.p99,
  d.max, d.mean] AS approximate;
CALL gds.nodeSimilarity.stream('directed', {similarityMetric: 'JACCARD'}) YIELD node1, similarity RETURN K(node1),
  count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('merged', {similarityMetric: 'JACCARD', relationshipWeightProperty: 'w'}) YIELD node1,
  similarity RETURN K(node1), count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('directed', {similarityMetric: 'OVERLAP'}) YIELD node1, similarity RETURN K(node1),
  count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('merged', {similarityMetric: 'OVERLAP', relationshipWeightProperty: 'w'}) YIELD node1,
  similarity RETURN K(node1), count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('directed', {similarityMetric: 'COSINE'}) YIELD node1, similarity RETURN K(node1),
  count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('merged', {similarityMetric: 'COSINE', relationshipWeightProperty: 'w'}) YIELD node1,
  similarity RETURN K(node1), count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('directed', {bottomK: 2}) YIELD node1, similarity RETURN K(node1), count(*),
  sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('directed', {similarityCutoff: 0}) YIELD node1, similarity RETURN K(node1), count(*),
  sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('directed', {similarityCutoff: 0, useComponents: true}) YIELD node1, similarity RETURN
  K(node1), count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('directed', {similarityCutoff: 0.3, topK: 100}) YIELD node1, similarity RETURN K(node1),
  count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('directed', {degreeCutoff: 3, upperDegreeCutoff: 6}) YIELD node1, similarity RETURN
  K(node1), count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('directed', {topN: 7}) YIELD similarity;
CALL gds.nodeSimilarity.stream('directed', {bottomN: 7, bottomK: 3}) YIELD similarity;
CALL gds.nodeSimilarity.stream('directed', {bottomN: 7}) YIELD similarity;
CALL gds.nodeSimilarity.stats('directed', {}) YIELD nodesCompared, similarityPairs;
