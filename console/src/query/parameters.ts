import { readValues } from "../api/cypher";
import { ApiError } from "../api/http";
import { identifier, literal, type Properties, type Value } from "../api/values";

const JSON_LITERAL = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g;

/** Types a value in which each string and key begins with "s", and each number is a string that begins with "n". */
function typed(marked: unknown): Value {
  if (marked === null) return { $type: "Null", _value: null };
  if (typeof marked === "boolean") return { $type: "Boolean", _value: marked };
  if (Array.isArray(marked)) return { $type: "List", _value: marked.map(typed) };
  if (typeof marked === "string") {
    const $type = marked.startsWith("s") ? "String" : /[.eE]/.test(marked) ? "Float" : "Integer";
    return { $type, _value: marked.slice(1) };
  }
  const entries = Object.entries(marked as object).map(([key, value]) => [key.slice(1), typed(value)] as const);
  return { $type: "Map", _value: Object.fromEntries(entries) };
}

/** Reads a JSON object without rounding large integers or turning 1.0 into 1. Returns undefined if the text is none. */
export function parseParameters(json: string): Properties | undefined {
  if (!json.trim()) return {};
  try {
    JSON.parse(json);
    const value = typed(JSON.parse(json.replace(JSON_LITERAL, (t) => (t[0] === '"' ? `"s${t.slice(1)}` : `"n${t}"`))));
    return value.$type === "Map" ? value._value : undefined;
  } catch {
    return undefined;
  }
}

function holdsEntity(value: Value): boolean {
  if (value.$type === "List" || value.$type === "Map") return Object.values<Value>(value._value).some(holdsEntity);
  return ["Node", "Relationship", "Path"].includes(value.$type);
}

/** Has the server evaluate a map, which may use the parameters set so far. */
export async function evaluateParameters(database: string, map: string, known: Properties): Promise<Properties> {
  const value = (await readValues(database, `RETURN ${map}\nAS parameters`, known, true))[0]?.[0];
  if (value?.$type !== "Map") throw new ApiError("Usage", "Parameters must be a map, such as {name: 'Ada'}.");
  if (holdsEntity(value)) throw new ApiError("Usage", "A parameter cannot hold a node, a relationship or a path.");
  return value._value;
}

export function describeParameters(parameters: Properties): string {
  const lines = Object.entries(parameters).map(([name, value]) => `${identifier(name)} => ${literal(value)}`);
  return lines.join("\n") || "No parameters are set.";
}
