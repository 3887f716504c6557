CALL gds.shortestPath.dijkstra.stream('directed', {sourceNode: $a, targetNodes: [$a, $b, $c],
  relationshipWeightProperty: 'w'}) YIELD index, targetNode, totalCost, nodeIds, costs, path RETURN index,
  K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n IN nodes(path) | n.k];
CALL gds.allShortestPaths.dijkstra.stream('directed', {sourceNode: $a, relationshipWeightProperty: 'w'}) YIELD index,
  targetNode, totalCost, nodeIds, costs, path RETURN index, K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n
  IN nodes(path) | n.k];
CALL gds.allShortestPaths.dijkstra.stream('directed', {sourceNode: $b}) YIELD targetNode, totalCost RETURN
  K(targetNode), totalCost;
CALL gds.shortestPath.astar.stream('directed', {sourceNode: $a, targetNode: $c, latitudeProperty: 'x',
  longitudeProperty: 'y', relationshipWeightProperty: 'w'}) YIELD index, targetNode, totalCost, nodeIds, costs, path
  RETURN index, K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n IN nodes(path) | n.k];
CALL gds.shortestPath.yens.stream('directed', {sourceNode: $a, targetNode: $b, k: 12, relationshipWeightProperty: 'w'})
  YIELD index, targetNode, totalCost, nodeIds, costs, path RETURN index, K(targetNode), totalCost, [n IN nodeIds |
  K(n)], costs, [n IN nodes(path) | n.k];
CALL gds.shortestPath.yens.stream('directed', {sourceNode: $a, targetNode: $b, k: 12}) YIELD index, totalCost;
CALL gds.bfs.stream('directed', {sourceNode: $a}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.bfs.stream('directed', {sourceNode: $a, maxDepth: 2}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.bfs.stream('directed', {sourceNode: $a, targetNodes: [$b, $c]}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.dfs.stream('directed', {sourceNode: $a}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.dfs.stream('directed', {sourceNode: $a, maxDepth: 2}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.dfs.stream('directed', {sourceNode: $a, targetNodes: [$b, $c]}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.shortestPath.dijkstra.stream('undirected', {sourceNode: $a, targetNodes: [$a, $b, $c],
  relationshipWeightProperty: 'w'}) YIELD index, targetNode, totalCost, nodeIds, costs, path RETURN index,
  K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n IN nodes(path) | n.k];
CALL gds.allShortestPaths.dijkstra.stream('undirected', {sourceNode: $a, relationshipWeightProperty: 'w'}) YIELD index,
  targetNode, totalCost, nodeIds, costs, path RETURN index, K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n
  IN nodes(path) | n.k];
CALL gds.allShortestPaths.dijkstra.stream('undirected', {sourceNode: $b}) YIELD targetNode, totalCost RETURN
  K(targetNode), totalCost;
CALL gds.shortestPath.astar.stream('undirected', {sourceNode: $a, targetNode: $c, latitudeProperty: 'x',
  longitudeProperty: 'y', relationshipWeightProperty: 'w'}) YIELD index, targetNode, totalCost, nodeIds, costs, path
  RETURN index, K(targetNode), totalCost, [n IN nodeIds | K(n)], costs, [n IN nodes(path) | n.k];
CALL gds.shortestPath.yens.stream('undirected', {sourceNode: $a, targetNode: $b, k: 12, relationshipWeightProperty:
  'w'}) YIELD index, targetNode, totalCost, nodeIds, costs, path RETURN index, K(targetNode), totalCost, [n IN nodeIds
  | K(n)], costs, [n IN nodes(path) | n.k];
CALL gds.shortestPath.yens.stream('undirected', {sourceNode: $a, targetNode: $b, k: 12}) YIELD index, totalCost;
CALL gds.bfs.stream('undirected', {sourceNode: $a}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.bfs.stream('undirected', {sourceNode: $a, maxDepth: 2}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.bfs.stream('undirected', {sourceNode: $a, targetNodes: [$b, $c]}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.dfs.stream('undirected', {sourceNode: $a}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.dfs.stream('undirected', {sourceNode: $a, maxDepth: 2}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
CALL gds.dfs.stream('undirected', {sourceNode: $a, targetNodes: [$b, $c]}) YIELD nodeIds RETURN [n IN nodeIds | K(n)];
