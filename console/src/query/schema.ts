import { readRecords } from "../api/cypher";
import { asApiError } from "../api/http";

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
