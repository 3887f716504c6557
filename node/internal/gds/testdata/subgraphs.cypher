CALL gds.graph.project('labelled', {All: {label: 'LABEL', properties: 'k'}, Odd: {label: 'LABELOdd', properties: 'seed'}},
  {D: {type: 'R'}, U: {type: 'R', orientation: 'UNDIRECTED'}}, {relationshipProperties: 'w'}) YIELD nodeCount;
CALL gds.graph.filter('f0', 'labelled', 'n:Odd', '*', {parameters: {k: 9}})
  YIELD fromGraphName, nodeFilter, relationshipFilter, graphName, nodeCount, relationshipCount;
CALL gds.graph.relationshipProperty.stream('f0', 'w') YIELD sourceNodeId, targetNodeId, relationshipType, propertyValue
  RETURN K(sourceNodeId), K(targetNodeId), relationshipType, propertyValue;
CALL gds.graph.filter('f1', 'labelled', 'NOT n:Odd XOR n.k < $k', 'r:D AND r.w > 2.0 OR r:U', {parameters: {k: 9}})
  YIELD fromGraphName, nodeFilter, relationshipFilter, graphName, nodeCount, relationshipCount;
CALL gds.graph.relationshipProperty.stream('f1', 'w') YIELD sourceNodeId, targetNodeId, relationshipType, propertyValue
  RETURN K(sourceNodeId), K(targetNodeId), relationshipType, propertyValue;
CALL gds.graph.filter('f2', 'labelled', 'n:All:Odd OR n.seed <= 3', 'r:D:U', {parameters: {k: 9}})
  YIELD fromGraphName, nodeFilter, relationshipFilter, graphName, nodeCount, relationshipCount;
CALL gds.graph.relationshipProperty.stream('f2', 'w') YIELD sourceNodeId, targetNodeId, relationshipType, propertyValue
  RETURN K(sourceNodeId), K(targetNodeId), relationshipType, propertyValue;
CALL gds.graph.filter('f3', 'labelled', 'degree() > 3 AND degree("D") <> 2', 'r:U', {parameters: {k: 9}})
  YIELD fromGraphName, nodeFilter, relationshipFilter, graphName, nodeCount, relationshipCount;
CALL gds.graph.relationshipProperty.stream('f3', 'w') YIELD sourceNodeId, targetNodeId, relationshipType, propertyValue
  RETURN K(sourceNodeId), K(targetNodeId), relationshipType, propertyValue;
CALL gds.graph.filter('f4', 'undirected', 'n.x > 0.001 AND n.k >= -1 AND n.y > -0.5', 'r.i = 2.0', {parameters: {k: 9}})
  YIELD fromGraphName, nodeFilter, relationshipFilter, graphName, nodeCount, relationshipCount;
CALL gds.graph.relationshipProperty.stream('f4', 'w') YIELD sourceNodeId, targetNodeId, relationshipType, propertyValue
  RETURN K(sourceNodeId), K(targetNodeId), relationshipType, propertyValue;
CALL gds.graph.filter('f5', 'directed', 'false', 'true', {parameters: {k: 9}})
  YIELD fromGraphName, nodeFilter, relationshipFilter, graphName, nodeCount, relationshipCount;
CALL gds.graph.list('f3') YIELD schemaWithOrientation;
CALL gds.graph.nodeProperty.stream('f4', 'vector') YIELD nodeId, propertyValue RETURN K(nodeId), propertyValue;
CALL gds.graph.sample.rwr('s1', 'labelled', {samplingRatio: 0.3, concurrency: 1}) YIELD fromGraphName, nodeCount;
CALL gds.graph.sample.rwr('s2', 'labelled', {samplingRatio: 1.0, nodeLabels: ['Odd'], relationshipTypes: ['D'],
  concurrency: 1}) YIELD nodeCount, relationshipCount;
CALL gds.graph.sample.rwr('s3', 'labelled', {samplingRatio: 0.5, nodeLabelStratification: true, concurrency: 1})
  YIELD nodeCount;
CALL gds.degree.stream('s3', {nodeLabels: ['Odd']}) YIELD nodeId RETURN count(*);
CALL gds.graph.sample.cnarw.estimate('labelled') YIELD nodeCount, relationshipCount;
CALL gds.graph.nodeLabel.mutate('labelled', 'Some', {nodeFilter: 'n.k < 6'}) YIELD nodeLabel, nodeLabelsWritten, nodeCount;
CALL gds.graph.nodeLabel.mutate('labelled', 'Some', {nodeFilter: 'n:Odd'}) YIELD nodeLabelsWritten;
CALL gds.graph.nodeProperty.stream('labelled', 'k', ['Some']) YIELD propertyValue;
CALL gds.graph.nodeLabel.write('labelled', 'LABELSome', {nodeFilter: 'n:Some'}) YIELD nodeLabelsWritten, nodeCount;
MATCH (n:LABELSome) REMOVE n:LABELSome RETURN n.k;
CALL gds.graph.relationships.toUndirected.estimate('labelled', {relationshipType: 'D', mutateRelationshipType: 'X'})
  YIELD nodeCount, relationshipCount;
CALL gds.graph.generate('generated', 100, 3, {relationshipProperty: {name: 'w', type: 'FIXED', value: 2.0}})
  YIELD name, nodes, relationships, relationshipSeed, averageDegree, relationshipDistribution, relationshipProperty;
CALL gds.graph.list('generated') YIELD schemaWithOrientation, degreeDistribution;
CALL gds.degree.stream('generated', {relationshipWeightProperty: 'w'}) YIELD score RETURN DISTINCT score;
MATCH (a:LABEL)-[:R]->(b) RETURN gds.graph.project('integers', a.k, b.k).nodeCount;
CALL gds.graph.sample.cnarw('s4', 'generated', {concurrency: 1}) YIELD nodeCount;
