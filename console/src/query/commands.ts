// The editor's commands, as Neo4j Browser and cypher-shell spell them.

import { ApiError } from "../api/http";

export type Command =
  | { kind: "clear" }
  | { kind: "schema" }
  | { kind: "use"; database?: string }
  | { kind: "listParameters" }
  /** The expression is a Cypher map. Its entries are added to the parameters, or replace them all. */
  | { kind: "setParameters"; expression: string; replace: boolean };

const ASSIGNMENT = /^((?:`[^`]*`)+|"[^"]*"|'[^']*'|[\p{L}\p{N}_]+)\s*(?:=>|:)\s*(\S[^]*)$/u;

const unquoted = (name: string) => (/^(["'`]).*\1$/s.test(name) ? name.slice(1, -1).replaceAll("``", "`") : name);

function parameterCommand(argument: string, plural: boolean): Command {
  if (!argument || argument === "list") return { kind: "listParameters" };
  if (argument === "clear") return { kind: "setParameters", expression: "{}", replace: true };
  if (argument.startsWith("{")) {
    // Tutorials write JSON here, whose keys Cypher would refuse.
    const expression = argument.replace(
      /'(?:[^'\\]|\\.)*'|`[^`]*`|(?<=[{,]\s*)"([^"\\`]*)"(?=\s*:)|"(?:[^"\\]|\\.)*"/gs,
      (text, key?: string) => (key === undefined ? text : "`" + key + "`"),
    );
    return { kind: "setParameters", expression, replace: plural };
  }
  const [, name, value] = ASSIGNMENT.exec(argument) ?? [];
  if (!name) throw new ApiError("Usage", "Write :param name => 'Ada' or :param {name: 'Ada', limit: 25}.");
  const key = unquoted(name).replaceAll("`", "``");
  return { kind: "setParameters", expression: `{\`${key}\`: ${value}\n}`, replace: false };
}

export const isCommand = (statement: string) => statement.startsWith(":");

export function parseCommand(text: string): Command {
  const [, name = "", argument = ""] = /^:(\w*)\s*([^]*)$/.exec(text) ?? [];
  switch (name.toLowerCase()) {
    case "clear":
      return { kind: "clear" };
    case "schema":
      return { kind: "schema" };
    case "use":
      return { kind: "use", database: unquoted(argument).toLowerCase() || undefined };
    case "param":
    case "params":
      return parameterCommand(argument, name.length > "param".length);
    default:
      throw new ApiError(
        "Unknown command",
        `The console has no :${name}. It knows :use, :param, :params, :schema and :clear.`,
      );
  }
}
