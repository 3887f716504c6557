import { text, type GraphNode, type Properties, type Relationship, type Value } from "../api/values";

export const NODE_LIMIT = 3000;
export const LINK_LIMIT = 10_000;

export interface Entity {
  id: string;
  /** The labels of a node, or the type of a relationship. */
  names: string[];
  properties: Properties;
}

export interface Vertex extends Entity {
  caption: string;
  x?: number;
  y?: number;
  fx?: number;
  fy?: number;
}

export interface Link extends Entity {
  source: Vertex;
  target: Vertex;
  curvature: number;
}

/** The property key that the user has chosen for each label. */
export type Captions = Map<string, string>;

function captionOf(labels: string[], properties: Properties, captions: Captions): string {
  const chosen = labels.map((label) => captions.get(label)).find((key) => key && Object.hasOwn(properties, key));
  if (chosen) return text(properties[chosen]!);
  const all = Object.values(properties);
  const value = properties.name ?? properties.title ?? all.find((v) => v.$type === "String") ?? all[0];
  return value ? text(value) : (labels[0] ?? "");
}

/** The distinct nodes and relationships found anywhere in rows. The layout stores positions in them. */
export class GraphModel {
  readonly nodes = new Map<string, Vertex>();
  readonly links = new Map<string, Link>();
  truncated = false;
  private captions: Captions = new Map();

  constructor(rows: Value[][]) {
    this.add(rows);
  }

  /** Adds what is new in rows, placing nodes around `near`. */
  add(rows: Value[][], near?: Vertex) {
    const relationships: Relationship[] = [];
    const visit = (value: Value) => {
      if (value.$type === "Node") this.addNode(value._value, near);
      else if (value.$type === "Relationship") relationships.push(value._value);
      else if (value.$type === "List" || value.$type === "Path" || value.$type === "Map")
        Object.values(value._value).forEach(visit);
    };
    rows.flat().forEach(visit);
    relationships.forEach((r) => this.addLink(r));
    this.spreadParallelLinks();
  }

  setCaptions(captions: Captions) {
    this.captions = captions;
    for (const node of this.nodes.values()) node.caption = captionOf(node.names, node.properties, captions);
  }

  private hasRoom(size: number, limit: number) {
    this.truncated ||= size >= limit;
    return size < limit;
  }

  private addNode(node: GraphNode, near?: Vertex) {
    const id = node._element_id,
      angle = this.nodes.size;
    if (this.nodes.has(id) || !this.hasRoom(this.nodes.size, NODE_LIMIT)) return;
    const position = near && { x: (near.x ?? 0) + 60 * Math.cos(angle), y: (near.y ?? 0) + 60 * Math.sin(angle) };
    this.nodes.set(id, {
      id,
      names: node._labels,
      properties: node._properties,
      caption: captionOf(node._labels, node._properties, this.captions),
      ...position,
    });
  }

  private addLink(r: Relationship) {
    const id = r._element_id;
    const source = this.nodes.get(r._start_node_element_id),
      target = this.nodes.get(r._end_node_element_id);
    if (!source || !target || this.links.has(id) || !this.hasRoom(this.links.size, LINK_LIMIT)) return;
    this.links.set(id, { id, names: [r._type], properties: r._properties, source, target, curvature: 0 });
  }

  private spreadParallelLinks() {
    for (const parallel of Map.groupBy(this.links.values(), (l) => [l.source.id, l.target.id].sort().join()).values()) {
      parallel.forEach((link, i) => {
        const offset = (i - (parallel.length - 1) / 2) * Math.min(0.4, 2 / parallel.length);
        if (link.source === link.target) link.curvature = 1.4 + i / parallel.length;
        else link.curvature = link.source.id < link.target.id ? offset : -offset;
      });
    }
  }
}
