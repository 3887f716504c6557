import { asApiError, request } from "./http";
import type { Properties, Value } from "./values";

export interface Plan {
  operatorType: string;
  arguments: { Details?: string; EstimatedRows?: number };
  children: Plan[];
  records?: number;
  dbHits?: number;
}

interface Answer<V> {
  data: { fields: string[]; values: V[][] };
  truncated?: boolean;
  counters?: Record<string, number | boolean>;
  notifications?: { title: string; description: string }[];
  queryPlan?: Plan;
  profiledQueryPlan?: Plan;
  bookmarks?: string[];
}

export interface Result extends Answer<Value> {
  server: string;
  millis: number;
}

export const ROW_LIMIT = 5000;
const TYPED = "application/vnd.neo4j.query";

/** The last bookmarks by database: behind a load balancer, too, the user reads their own writes. */
const bookmarks = new Map<string, string[] | undefined>();

const endpoint = (database: string) => `/db/${encodeURIComponent(database)}/query/v2`;

export function randomHex(bytes: number): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(bytes)), (b) => b.toString(16).padStart(2, "0")).join("");
}

export interface Statement {
  database: string;
  text: string;
  parameters: Properties;
  traceId: string;
}

/** Runs a statement of the user's and asks the server to trace it. */
export async function execute(
  { database, text, parameters, traceId }: Statement,
  signal: AbortSignal,
): Promise<Result> {
  const fields = JSON.stringify({
    statement: text,
    parameters,
    includeCounters: true,
    maxRows: ROW_LIMIT,
    bookmarks: bookmarks.get(database),
  });
  const began = performance.now();
  try {
    const { body, headers } = await request<Answer<Value>>(endpoint(database), {
      body: fields,
      headers: { Accept: TYPED, "Content-Type": TYPED, traceparent: `00-${traceId}-${randomHex(8)}-01` },
      signal,
    });
    bookmarks.set(database, body.bookmarks);
    return {
      ...body,
      server: decodeURIComponent(headers.get("Graticule-Server") ?? ""),
      millis: performance.now() - began,
    };
  } catch (error) {
    if (asApiError(error).code.includes("Bookmark")) bookmarks.delete(database); // the database was recreated
    throw error;
  }
}

/** Runs a read of the console's own. Its metadata keeps it out of traces, statistics and the Activity view. */
async function background<V>(database: string, statement: string, parameters: object, headers: Record<string, string>) {
  const txMetadata = { app: "graticule-console", type: "system" };
  const body = JSON.stringify({ statement, parameters, accessMode: "READ", txMetadata });
  return (await request<Answer<V>>(endpoint(database), { body, headers })).body.data;
}

/** The parameters are plain JSON, or Properties if typed is set. */
export async function readValues(database: string, statement: string, parameters: object, typed = false) {
  const headers = { Accept: TYPED, ...(typed && { "Content-Type": TYPED }) };
  return (await background<Value>(database, statement, parameters, headers)).values;
}

export async function readRecords<T>(database: string, statement: string): Promise<T[]> {
  const { fields, values } = await background<unknown>(database, statement, {}, { Accept: "application/json" });
  return values.map((row) => Object.fromEntries(fields.map((field, i) => [field, row[i]])) as T);
}

export async function changePassword(authorization: string, current: string, next: string) {
  const statement = "ALTER CURRENT USER SET PASSWORD FROM $current TO $next";
  await request(endpoint("system"), {
    authorization,
    body: JSON.stringify({ statement, parameters: { current, next } }),
  });
}
