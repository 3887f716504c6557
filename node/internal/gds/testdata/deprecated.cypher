CALL gds.graph.project('od', 'LABEL', 'R', {nodeProperties: ['k', 'seed', 'x', 'y', 'vector', 'tags'],
  relationshipProperties: ['w', 'i']}) YIELD nodeCount AS od;
CALL gds.graph.project('ou', 'LABEL', {R: {orientation: 'UNDIRECTED'}}, {nodeProperties: ['k', 'seed', 'x', 'y',
  'vector', 'tags'], relationshipProperties: ['w', 'i']}) YIELD nodeCount AS ou;
CALL gds.graph.streamNodeProperty('od', 'seed') YIELD nodeId, propertyValue RETURN K(nodeId), propertyValue;
CALL gds.graph.streamNodeProperties('od', ['seed', 'x']) YIELD nodeProperty RETURN nodeProperty, count(*);
CALL gds.graph.streamRelationshipProperty('od', 'w') YIELD propertyValue;
CALL gds.graph.streamRelationshipProperties('od', ['w', 'i']) YIELD relationshipProperty RETURN relationshipProperty,
  count(*);
CALL gds.beta.graph.relationships.stream('od') YIELD relationshipType RETURN count(*);
CALL gds.beta.closeness.stream('od') YIELD nodeId, score RETURN K(nodeId), score;
CALL gds.beta.closeness.mutate('od', {mutateProperty: 'near'}) YIELD mutateProperty, nodePropertiesWritten;
CALL gds.alpha.closeness.harmonic.stream('od') YIELD nodeId, centrality RETURN K(nodeId), centrality;
CALL gds.alpha.closeness.harmonic.write('od') YIELD nodes, writeProperty;
CALL gds.alpha.scc.write('od') YIELD nodes, communityCount, setCount, minSetSize, maxSetSize, p1, p100, writeProperty;
CALL gds.alpha.scaleProperties.stream('od', {nodeProperties: ['seed', 'vector'], scaler: 'L1Norm'}) YIELD nodeId,
  scaledProperty RETURN K(nodeId), scaledProperty;
CALL gds.alpha.scaleProperties.stream('od', {nodeProperties: ['seed'], scaler: 'L2Norm'}) YIELD nodeId, scaledProperty
  RETURN K(nodeId), scaledProperty;
CALL gds.alpha.triangles('ou') YIELD nodeA RETURN count(*);
CALL gds.beta.leiden.stats('ou') YIELD nodeCount;
CALL gds.graph.writeNodeProperties('od', ['near']) YIELD propertiesWritten;
CALL gds.graph.removeNodeProperties('od', ['near']);
CALL gds.beta.graph.relationships.toUndirected('od', {relationshipType: 'R', mutateRelationshipType: 'U'}) YIELD
  relationshipsWritten;
CALL gds.graph.deleteRelationships('od', 'U');
CALL gds.beta.graph.project.subgraph('part', 'od', 'n.seed > 3', '*') YIELD fromGraphName, nodeCount,
  relationshipCount;
CALL gds.alpha.graph.sample.rwr('walked', 'od', {samplingRatio: 1.0}) YIELD nodeCount;
CALL gds.beta.graph.generate('made', 10, 2) YIELD name, nodes, relationships;
CALL gds.alpha.graph.nodeLabel.mutate('od', 'High', {nodeFilter: 'n.seed > 3'}) YIELD nodeLabelsWritten;
MATCH (a:LABEL)-[r:R]->(b) WITH gds.alpha.graph.project('rows', a, b, {sourceNodeLabels: 'A', targetNodeLabels: 'A'},
  {relationshipType: 'T', properties: {w: r.w}}, {undirectedRelationshipTypes: ['T']}) AS g RETURN g.nodeCount,
  g.relationshipCount;
CALL gds.graph.relationshipProperty.stream('rows', 'w', ['T']) YIELD propertyValue RETURN sum(propertyValue);
CALL gds.model.list();
CALL gds.beta.model.list() YIELD shared;
CALL gds.pipeline.list();
CALL gds.beta.pipeline.list('p');
CALL gds.model.exists('m');
CALL gds.pipeline.exists('p');
CALL gds.model.drop('m', false);
