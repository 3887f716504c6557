MATCH (a:LABEL), (b:LABEL) WHERE a.k < 12 AND b.k < 12 WITH a, b, {relationshipQuery: 'R'} AS c RETURN a.k, b.k,
  gds.alpha.linkprediction.adamicAdar(a, b, c), gds.alpha.linkprediction.commonNeighbors(a, b, c),
  gds.alpha.linkprediction.preferentialAttachment(a, b, c), gds.alpha.linkprediction.resourceAllocation(a, b, c),
  gds.alpha.linkprediction.totalNeighbors(a, b, c);
MATCH (a:LABEL), (b:LABEL) WHERE a.k < 12 AND b.k < 12 WITH a, b, {relationshipQuery: 'R', direction: 'OUTGOING'} AS c
  RETURN a.k, b.k, gds.alpha.linkprediction.adamicAdar(a, b, c), gds.alpha.linkprediction.commonNeighbors(a, b, c),
  gds.alpha.linkprediction.preferentialAttachment(a, b, c), gds.alpha.linkprediction.resourceAllocation(a, b, c),
  gds.alpha.linkprediction.totalNeighbors(a, b, c);
MATCH (a:LABEL), (b:LABEL) WHERE a.k < 12 AND b.k < 12 WITH a, b, {relationshipQuery: 'R', direction: 'incoming'} AS c
  RETURN a.k, b.k, gds.alpha.linkprediction.adamicAdar(a, b, c), gds.alpha.linkprediction.commonNeighbors(a, b, c),
  gds.alpha.linkprediction.preferentialAttachment(a, b, c), gds.alpha.linkprediction.resourceAllocation(a, b, c),
  gds.alpha.linkprediction.totalNeighbors(a, b, c);
MATCH (a:LABEL), (b:LABEL) WHERE a.k < 12 AND b.k < 12 WITH a, b, {relationshipQuery: 'ABSENT'} AS c RETURN a.k, b.k,
  gds.alpha.linkprediction.adamicAdar(a, b, c), gds.alpha.linkprediction.commonNeighbors(a, b, c),
  gds.alpha.linkprediction.preferentialAttachment(a, b, c), gds.alpha.linkprediction.resourceAllocation(a, b, c),
  gds.alpha.linkprediction.totalNeighbors(a, b, c);
MATCH (a:LABEL), (b:LABEL) WHERE a.k < 6 AND b.k < 12 RETURN a.k, b.k, gds.alpha.linkprediction.sameCommunity(a, b,
  'seed'), gds.alpha.linkprediction.sameCommunity(a, b);
RETURN gds.alpha.ml.oneHotEncoding(['a', 1, null, 2.0, 'a'], ['a', null, 2]), gds.alpha.ml.oneHotEncoding(null,
  ['a']), gds.alpha.ml.oneHotEncoding(['a'], null);
