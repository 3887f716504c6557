CALL gds.graph.project('sd', 'LABEL', 'R', {nodeProperties: ['k', 'seed', 'x', 'y', 'vector', 'tags'],
  relationshipProperties: ['w', 'i']}) YIELD nodeCount AS sd;
CALL gds.graph.project('su', 'LABEL', {R: {orientation: 'UNDIRECTED'}}, {nodeProperties: ['k', 'seed', 'x', 'y',
  'vector', 'tags'], relationshipProperties: ['w', 'i']}) YIELD nodeCount AS su;
CALL gds.bridges.stream('su') YIELD from, to RETURN K(from), K(to);
CALL gds.articulationPoints.stream('su') YIELD nodeId RETURN K(nodeId);
CALL gds.articulationPoints.mutate('su', {mutateProperty: 'cut'}) YIELD articulationPointCount, nodePropertiesWritten,
  configuration;
CALL gds.graph.nodeProperty.stream('su', 'cut') YIELD nodeId, propertyValue RETURN K(nodeId), propertyValue;
CALL gds.triangles('su') YIELD nodeA, nodeB, nodeC RETURN K(nodeA), K(nodeB), K(nodeC);
CALL gds.spanningTree.stream('su', {sourceNode: $a, relationshipWeightProperty: 'w', objective: 'minimum'}) YIELD
  nodeId, parentId, weight RETURN K(nodeId), K(parentId), weight + 0.0;
CALL gds.spanningTree.stream('su', {sourceNode: $a, relationshipWeightProperty: 'w', objective: 'maximum'}) YIELD
  nodeId, parentId, weight RETURN K(nodeId), K(parentId), weight + 0.0;
CALL gds.spanningTree.stats('su', {sourceNode: $b}) YIELD effectiveNodeCount, totalWeight;
CALL gds.bellmanFord.stream('sd', {sourceNode: $a, relationshipWeightProperty: 'w'}) YIELD targetNode, totalCost,
  nodeIds, costs, route RETURN K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n IN nodes(route) | n.k];
CALL gds.bellmanFord.stream('sd', {sourceNode: $b}) YIELD targetNode, totalCost RETURN K(targetNode), totalCost;
CALL gds.allShortestPaths.delta.stream('sd', {sourceNode: $a, relationshipWeightProperty: 'w'}) YIELD targetNode,
  totalCost, nodeIds, costs, path RETURN K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n IN nodes(path) |
  n.k];
CALL gds.allShortestPaths.delta.stream('sd', {sourceNode: $b}) YIELD targetNode, totalCost RETURN K(targetNode),
  totalCost;
CALL gds.bellmanFord.stream('su', {sourceNode: $a, relationshipWeightProperty: 'w'}) YIELD targetNode, totalCost,
  nodeIds, costs, route RETURN K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n IN nodes(route) | n.k];
CALL gds.bellmanFord.stream('su', {sourceNode: $b}) YIELD targetNode, totalCost RETURN K(targetNode), totalCost;
CALL gds.allShortestPaths.delta.stream('su', {sourceNode: $a, relationshipWeightProperty: 'w'}) YIELD targetNode,
  totalCost, nodeIds, costs, path RETURN K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n IN nodes(path) |
  n.k];
CALL gds.allShortestPaths.delta.stream('su', {sourceNode: $b}) YIELD targetNode, totalCost RETURN K(targetNode),
  totalCost;
CALL gds.allShortestPaths.delta.stream('sd', {sourceNode: $c, relationshipWeightProperty: 'w', delta: 0.05}) YIELD
  targetNode, totalCost RETURN K(targetNode), totalCost;
CALL gds.allShortestPaths.delta.stream('sd', {sourceNode: $c, relationshipWeightProperty: 'w', delta: 100}) YIELD
  targetNode, totalCost RETURN K(targetNode), totalCost;
MATCH (a:LABEL) OPTIONAL MATCH (a)-[r:R]->(b) WITH gds.graph.project('signed', a, b, {relationshipProperties: {w: r.w
  + 0.3 * (a.k - b.k), low: r.w - 4}}) AS g RETURN g.nodeCount;
CALL gds.bellmanFord.stream('signed', {sourceNode: $a, relationshipWeightProperty: 'w'}) YIELD targetNode, totalCost,
  isNegativeCycle RETURN K(targetNode), totalCost, isNegativeCycle;
CALL gds.bellmanFord.stream('signed', {sourceNode: $a, relationshipWeightProperty: 'low'}) YIELD sourceNode,
  targetNode, totalCost, isNegativeCycle WHERE isNegativeCycle RETURN DISTINCT sourceNode = targetNode, totalCost < 0;
CALL gds.bellmanFord.stats('signed', {sourceNode: $a, relationshipWeightProperty: 'low'}) YIELD containsNegativeCycle;
CALL gds.spanningTree.mutate('su', {sourceNode: $a, relationshipWeightProperty: 'w', mutateProperty: 'p',
  mutateRelationshipType: 'TREE'}) YIELD effectiveNodeCount, totalWeight, relationshipsWritten;
CALL gds.graph.relationshipProperty.stream('su', 'p', ['TREE']) YIELD sourceNodeId, targetNodeId, propertyValue RETURN
  K(sourceNodeId), K(targetNodeId), propertyValue;
CALL gds.bellmanFord.mutate('sd', {sourceNode: $a, relationshipWeightProperty: 'w', mutateRelationshipType: 'BF'})
  YIELD relationshipsWritten, containsNegativeCycle;
CALL gds.collapsePath.mutate('sd', {pathTemplates: [['R', 'R']], allowSelfLoops: false, mutateRelationshipType: 'C0'})
  YIELD relationshipsWritten;
CALL gds.graph.relationships.stream('sd', ['C0']) YIELD sourceNodeId, targetNodeId RETURN K(sourceNodeId), count(*),
  sum(K(targetNodeId));
CALL gds.collapsePath.mutate('sd', {pathTemplates: [['R', 'R', 'R'], ['BF', 'R'], ['R']], allowSelfLoops: true,
  mutateRelationshipType: 'C1'}) YIELD relationshipsWritten;
CALL gds.graph.relationships.stream('sd', ['C1']) YIELD sourceNodeId, targetNodeId RETURN K(sourceNodeId), count(*),
  sum(K(targetNodeId));
CALL gds.collapsePath.mutate('su', {pathTemplates: [['R', 'TREE']], allowSelfLoops: true, mutateRelationshipType:
  'C2'}) YIELD relationshipsWritten;
CALL gds.graph.relationships.stream('su', ['C2']) YIELD sourceNodeId, targetNodeId RETURN K(sourceNodeId), count(*),
  sum(K(targetNodeId));
CALL gds.k1coloring.mutate('su', {relationshipTypes: ['R'], mutateProperty: 'color', concurrency: 1}) YIELD nodeCount;
MATCH (a:LABEL)-[:R]->(b) WHERE a <> b AND gds.util.nodeProperty('su', a, 'color') = gds.util.nodeProperty('su', b,
  'color') RETURN count(*);
CALL gds.randomWalk.stream('su', {relationshipTypes: ['R'], walkLength: 6, walksPerNode: 2, returnFactor: 3,
  inOutFactor: 0.5}) YIELD nodeIds WITH gds.util.asNodes(nodeIds) AS w UNWIND range(1, size(w) - 1) AS i WITH w[0] AS
  start, w[i - 1] AS a, w[i] AS b RETURN start.k, count(*), count(CASE WHEN EXISTS { (a)-[:R]-(b) } THEN 1 END);
