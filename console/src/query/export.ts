import { isFiniteNumber, text, type Properties, type Value } from "../api/values";

/**
 * Quotes a cell. Spreadsheets evaluate even quoted text that starts like a formula, so that gets an apostrophe.
 * So does text after a semicolon, tab or line break, where a spreadsheet set to another separator starts a new cell.
 */
function textCell(content: string): string {
  const inert = content
    .replace(/(^|[;\t\r\n])(?=(?:[^\S\t\r\n]|")*[=+\-@＝＋－＠])/g, "$1'")
    .replace(/^[\t\r\n]/, "'$&");
  return `"${inert.replaceAll('"', '""')}"`;
}

function cell(value: Value): string {
  if (value.$type === "Null") return "";
  return isFiniteNumber(value) ? text(value) : textCell(text(value));
}

export function toCSV(fields: string[], rows: Value[][]): string {
  const lines = [fields.map(textCell), ...rows.map((row) => row.map(cell))];
  return "\uFEFF" + lines.map((line) => line.join(",") + "\r\n").join(""); // Excel needs the mark to read UTF-8
}

const object = (entries: [string, Value][]) =>
  `{${entries.map(([k, v]) => `${JSON.stringify(k)}:${json(v)}`).join(",")}}`;

const entity = (head: object, properties: Properties) =>
  `${JSON.stringify(head).slice(0, -1)},"properties":${object(Object.entries(properties))}}`;

/** Writes JSON by hand because JSON.stringify would round integers above 2^53. */
function json(value: Value): string {
  switch (value.$type) {
    case "List":
    case "Path":
      return `[${value._value.map(json).join(",")}]`;
    case "Map":
      return object(Object.entries(value._value));
    case "Node":
      return entity({ elementId: value._value._element_id, labels: value._value._labels }, value._value._properties);
    case "Relationship": {
      const r = value._value;
      const ends = { startNodeElementId: r._start_node_element_id, endNodeElementId: r._end_node_element_id };
      return entity({ elementId: r._element_id, type: r._type, ...ends }, r._properties);
    }
    default:
      return isFiniteNumber(value) ? text(value) : JSON.stringify(value._value);
  }
}

export function toJSON(fields: string[], rows: Value[][]): string {
  return `[\n${rows.map((row) => object(row.map((value, i) => [fields[i]!, value]))).join(",\n")}\n]\n`;
}

export function download(name: string, content: string) {
  const href = URL.createObjectURL(new Blob([content], { type: "application/octet-stream" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
