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

/** Splits a script at semicolons and drops the parts that hold only comments. */
export function splitStatements(script: string): { text: string; offset: number }[] {
  const ends = tokenize(script)
    .filter((t) => t.kind === "separator")
    .map((t) => t.from);
  return [...ends, script.length].flatMap((end, i) => {
    const part = script.slice((ends[i - 1] ?? -1) + 1, end).trimStart();
    const blank = !part.replace(new RegExp(RULES.comment, "g"), "").trim();
    return blank ? [] : [{ text: part.trimEnd(), offset: end - part.length }];
  });
}

/** Finds the index in a statement that the "(line 2, column 5" of an error message points to. */
export function errorPosition(statement: string, message: string): number | undefined {
  const match = /\(line (\d+), column (\d+)/.exec(message);
  if (!match) return undefined;
  const above = statement.split("\n").slice(0, Number(match[1]) - 1);
  return above.reduce((sum, line) => sum + line.length + 1, Number(match[2]) - 1);
}
