// Enough of Cypher's lexical rules to colour and split a script. The server alone decides what is valid.

export const KEYWORDS = `ACCESS ALIAS ALL ALTER AND ANY AS ASC BY CALL CASE CONSTRAINT CONSTRAINTS CONTAINS CREATE CSV
  CURRENT CYPHER DATABASE DATABASES DELETE DENY DESC DETACH DISTINCT DROP ELSE ENABLE END ENDS EXISTS EXPLAIN FILTER
  FINISH FOR FOREACH FROM FULLTEXT FUNCTIONS GRANT GRAPH HEADERS IF IN INDEX INDEXES INSERT IS LET LIMIT LOAD MATCH
  MERGE NEXT NOT OF OFFSET ON OPTIONAL OPTIONS OR ORDER PASSWORD PRIMARIES PRIMARY PRIVILEGES PROCEDURES PROFILE REMOVE
  REQUIRE RETURN REVOKE ROLE ROLES ROWS SECONDARIES SECONDARY SERVER SERVERS SET SETTINGS SHORTEST SHOW SKIP START
  STARTS STOP TERMINATE THEN TO TOPOLOGY TRANSACTION TRANSACTIONS UNION UNIQUE UNWIND USE USER USERS USING VECTOR WAIT
  WHEN WHERE WITH XOR YIELD`.split(/\s+/);

const keywords = new Set(KEYWORDS);

const RULES = {
  comment: /\/\/.*|\/\*[^]*?(?:\*\/|$)/,
  string: /'(?:[^'\\]|\\[^])*'?|"(?:[^"\\]|\\[^])*"?/,
  parameter: /\$\w+/,
  number: /0x[\da-f]+|\d[\d_]*(?:\.\d+)?(?:e[+-]?\d+)?|(?:true|false|null)\b/,
  name: /(?:`[^`]*`?)+|[\p{L}_][\p{L}\p{N}_]*/u,
  separator: /;/,
};

const TOKEN = new RegExp(
  Object.values(RULES)
    .map((rule) => `(${rule.source})`)
    .join("|"),
  "giu",
);

type Kind = keyof typeof RULES | "keyword" | "label" | "function";

const KINDS = Object.keys(RULES) as Kind[];

export interface Token {
  kind: Kind;
  from: number;
  to: number;
}

function kindOfName(name: string, before = "", after = ""): Kind {
  if (before === ":") return "label";
  if (before !== "." && after !== ":" && after !== "." && keywords.has(name.toUpperCase())) return "keyword";
  return after === "(" ? "function" : "name";
}

export function tokenize(source: string): Token[] {
  return Array.from(source.matchAll(TOKEN), (match) => {
    const from = match.index,
      to = from + match[0].length;
    const kind = KINDS[match.slice(1).findIndex(Boolean)]!;
    return { kind: kind === "name" ? kindOfName(match[0], source[from - 1], source[to]) : kind, from, to };
  });
}

const LEADING_BLANKS = new RegExp(`(?:\\s|${RULES.comment.source})*`, "y");
const BOUNDARY = new RegExp(`${RULES.string.source}|\`[^\`]*\`|${RULES.comment.source}|[;\\r\\n()[\\]{}]`, "g");

/** Finds where a statement ends: at a semicolon, and a command also with its line unless a bracket is open. */
function endOfStatement(script: string, from: number, command: boolean): number {
  let depth = 0;
  BOUNDARY.lastIndex = from;
  for (let match; (match = BOUNDARY.exec(script));) {
    const [token] = match;
    if (token === ";" || (command && depth <= 0 && /^[\r\n/]/.test(token))) return match.index;
    depth += Number(/^[([{]/.test(token)) - Number(/^[)\]}]/.test(token));
  }
  return script.length;
}

/** Splits a script into queries and commands, which start with a colon. Parts that hold only comments are dropped. */
export function splitStatements(script: string): { text: string; offset: number }[] {
  const statements = [];
  for (let at = 0; at < script.length;) {
    LEADING_BLANKS.lastIndex = at;
    const blanks = LEADING_BLANKS.exec(script)![0];
    const first = at + blanks.length;
    const command = script[first] === ":";
    const offset = command ? first : first - blanks.trimStart().length;
    const end = endOfStatement(script, first, command);
    if (end > first) statements.push({ text: script.slice(offset, end).trimEnd(), offset });
    at = script[end] === ";" ? end + 1 : end;
  }
  return statements;
}

/** Finds the index in a statement that the "(line 2, column 5" of an error message points to. */
export function errorPosition(statement: string, message: string): number | undefined {
  const match = /\(line (\d+), column (\d+)/.exec(message);
  if (!match) return undefined;
  const above = statement.split("\n").slice(0, Number(match[1]) - 1);
  return above.reduce((sum, line) => sum + line.length + 1, Number(match[2]) - 1);
}
