import { readRecords } from "../api/cypher";
import { asApiError } from "../api/http";
import { identifier } from "../api/values";

export interface Named {
  name: string;
  signature?: string;
}

export type Schema = Record<"labels" | "types" | "keys" | "procedures" | "functions", Named[]>;

/** Loads the names that the user may see in a database. A composite has no graph to ask. */
export async function loadSchema(database: string, composite: boolean): Promise<Schema> {
  async function list(statement: string): Promise<Named[]> {
    if (composite) return [];
    if (database === "system" && statement.startsWith("CALL")) return [];
    try {
      return (await readRecords<Named>(database, statement)).sort((a, b) => a.name.localeCompare(b.name));
    } catch (error) {
      if (asApiError(error).forbidden) return [];
      throw error;
    }
  }
  const [labels, types, keys, procedures, functions] = await Promise.all([
    list("CALL db.labels() YIELD label RETURN label AS name"),
    list("CALL db.relationshipTypes() YIELD relationshipType RETURN relationshipType AS name"),
    list("CALL db.propertyKeys() YIELD propertyKey RETURN propertyKey AS name"),
    list("SHOW PROCEDURES YIELD name, signature"),
    list("SHOW FUNCTIONS YIELD name, signature"),
  ]);
  return { labels, types, keys, procedures, functions };
}

export interface Index {
  name: string;
  type: string;
  state: string;
  populationPercent: number;
  labelsOrTypes: string[] | null;
  properties: string[] | null;
}

export const loadIndexes = (database: string) =>
  readRecords<Index>(database, "SHOW INDEXES YIELD name, type, state, populationPercent, labelsOrTypes, properties");

/** Counting costs a scan for a user who may not see all of the graph, so only the first names are counted. */
const COUNTED = 100;

export interface Counts {
  nodes: number;
  relationships: number;
  labels: Map<string, number>;
  types: Map<string, number>;
}

export async function loadCounts(database: string, schema: Schema): Promise<Counts> {
  const [labels, types] = [schema.labels, schema.types].map((names) => names.slice(0, COUNTED).map((n) => n.name));
  const patterns = [
    "(x)",
    "()-[x]->()",
    ...labels!.map((label) => `(x:${identifier(label)})`),
    ...types!.map((type) => `()-[x:${identifier(type)}]->()`),
  ];
  const statement = patterns.map((p, i) => `MATCH ${p} WITH count(x) AS n RETURN ${i} AS i, n`).join(" UNION ALL ");
  const rows = await readRecords<{ i: number; n: number }>(database, statement);
  const counts = rows.sort((a, b) => a.i - b.i).map((row) => row.n);
  const take = (names: string[]) => new Map(names.map((name) => [name, counts.shift()!]));
  return { nodes: counts.shift()!, relationships: counts.shift()!, labels: take(labels!), types: take(types!) };
}

/** The statements of :schema, by the title of their table. */
export const SCHEMA_LISTINGS = {
  Indexes: "SHOW INDEXES YIELD name, type, entityType, labelsOrTypes, properties, state, populationPercent",
  Constraints: "SHOW CONSTRAINTS YIELD name, type, entityType, labelsOrTypes, properties",
};
