CALL gds.knn.stream('directed', {topK: 50, nodeProperties: 'x'}) YIELD node1, similarity RETURN K(node1), count(*),
  sum(similarity), min(similarity);
CALL gds.knn.stream('directed', {topK: 50, nodeProperties: ['seed', 'tags', 'vector']}) YIELD node1, similarity RETURN
  K(node1), count(*), sum(similarity), min(similarity);
CALL gds.knn.stream('directed', {topK: 50, nodeProperties: {vector: 'EUCLIDEAN'}}) YIELD node1, similarity RETURN
  K(node1), count(*), sum(similarity), min(similarity);
CALL gds.knn.stream('directed', {topK: 50, nodeProperties: [{vector: 'PEARSON'}, {tags: 'OVERLAP'}]}) YIELD node1,
  similarity RETURN K(node1), count(*), sum(similarity), min(similarity);
CALL gds.nodeSimilarity.stream('directed', {relationshipWeightProperty: 'w'}) YIELD node1, similarity RETURN K(node1),
  count(*), sum(similarity), min(similarity);
MATCH (a:LABEL)-[:R]->(b) RETURN a.k, b.k, gds.similarity.cosine(a.vector, b.vector);
MATCH (a:LABEL)-[:R]->(b) RETURN a.k, b.k, gds.similarity.pearson(a.vector, b.vector);
MATCH (a:LABEL)-[:R]->(b) RETURN a.k, b.k, gds.similarity.euclidean(a.vector, b.vector);
MATCH (a:LABEL)-[:R]->(b) RETURN a.k, b.k, gds.similarity.euclideanDistance(a.vector, b.vector);
MATCH (a:LABEL)-[:R]->(b) RETURN a.k, b.k, gds.similarity.jaccard(a.tags, b.tags);
MATCH (a:LABEL)-[:R]->(b) RETURN a.k, b.k, gds.similarity.overlap(a.tags, b.tags);
