// Values in the Query API's typed JSON. Numbers stay strings, so 64-bit integers keep every digit.

export type Properties = Record<string, Value>;

export interface GraphNode {
  _element_id: string;
  _labels: string[];
  _properties: Properties;
}

export interface Relationship {
  _element_id: string;
  _start_node_element_id: string;
  _end_node_element_id: string;
  _type: string;
  _properties: Properties;
}

type Temporal = "Date" | "Time" | "LocalTime" | "OffsetDateTime" | "ZonedDateTime" | "LocalDateTime" | "Duration";

export type Value =
  | { $type: "Null"; _value: null }
  | { $type: "Boolean"; _value: boolean }
  | { $type: "Integer" | "Float" | "String" | "Base64" | "Point" | Temporal; _value: string }
  | { $type: "List" | "Path"; _value: Value[] }
  | { $type: "Map"; _value: Properties }
  | { $type: "Node"; _value: GraphNode }
  | { $type: "Relationship"; _value: Relationship };

/** Quotes a name for Cypher, which reads \u escapes even between backticks. */
export function identifier(name: string): string {
  if (/^[A-Za-z_]\w*$/.test(name)) return name;
  return "`" + name.replaceAll("\\u", "\\u005Cu").replaceAll("`", "``") + "`";
}

function mapLiteral(map: Properties): string {
  const entries = Object.entries(map).map(([key, value]) => `${identifier(key)}: ${literal(value)}`);
  return `{${entries.join(", ")}}`;
}

function entityLiteral(names: string[], properties: Properties): string {
  const head = names.map((name) => ":" + identifier(name)).join("");
  return Object.keys(properties).length ? `${head} ${mapLiteral(properties)}`.trimStart() : head;
}

function pathStep(step: Value, i: number, path: Value[]): string {
  const previous = path[i - 1];
  if (step.$type !== "Relationship" || previous?.$type !== "Node") return literal(step);
  const forward = step._value._start_node_element_id === previous._value._element_id;
  return forward ? `-${literal(step)}->` : `<-${literal(step)}-`;
}

/** Writes a value in Cypher's notation. */
export function literal(value: Value): string {
  switch (value.$type) {
    case "String":
      return JSON.stringify(value._value);
    case "List":
      return `[${value._value.map(literal).join(", ")}]`;
    case "Path":
      return value._value.map(pathStep).join("");
    case "Map":
      return mapLiteral(value._value);
    case "Node":
      return `(${entityLiteral(value._value._labels, value._value._properties)})`;
    case "Relationship":
      return `[${entityLiteral([value._value._type], value._value._properties)}]`;
    default:
      return String(value._value);
  }
}

/** Like literal, but a string has no quotes. */
export const text = (value: Value) => (value.$type === "String" ? value._value : literal(value));

export const isFiniteNumber = (value: Value) =>
  (value.$type === "Integer" || value.$type === "Float") && Number.isFinite(Number(value._value));
