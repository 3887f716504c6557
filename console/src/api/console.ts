// The routes under /console/api, served by node/internal/consoleapi.
import { request } from "./http";

export interface Session {
  user: string;
  passwordChangeRequired: boolean;
  server: string;
  region: string;
  version: string;
  home: string;
  databases: string[];
  /** The constituents of those databases that are composite. */
  composites: Record<string, string[]>;
  /** Empty without the SHOW SERVERS privilege. */
  servers: Server[];
}

export interface Server {
  id: string;
  name: string;
  region: string;
  zone: string;
  state: string;
  alive: boolean;
  bolt: string;
  url: string;
}

/** Between two servers, by id. */
export interface RoundTrip {
  from: string;
  to: string;
  millis: number;
}

export interface Origin {
  server: string;
  region: string;
}

export interface Span extends Origin {
  traceId: string;
  spanId: string;
  parentId?: string;
  name: string;
  start: string;
  durationMicros: number;
  error?: string;
  root?: boolean;
  attributes?: Record<string, string | number>;
}

export interface StageLatency extends Origin {
  time: number;
  stage: string;
  count: number;
  sumMicros: number;
  maxMicros: number;
}

export interface Transaction extends Origin {
  id: string;
  database: string;
  user: string;
  statement: string;
  status: string;
  elapsedMillis: number;
}

export interface StatementStats {
  fingerprint: string;
  database: string;
  statement: string;
  calls: number;
  failures: number;
  rows: number;
  totalMicros: number;
  maxMicros: number;
}

/** The merged answers of all servers. */
export interface Gathered<T> {
  items: T[];
  unreachable: string[];
}

type Filter = Record<string, string>;

async function gather<T>(route: string, filter: Filter = {}) {
  return (await request<Gathered<T>>(`/console/api/${route}?${new URLSearchParams(filter)}`)).body;
}

export const api = {
  session: async (authorization?: string) => (await request<Session>("/console/api/session", { authorization })).body,
  traces: (filter: Filter) => gather<Span>("traces", filter),
  trace: (id: string) => gather<Span>("spans", { id }),
  latency: (filter: Filter) => gather<StageLatency>("latency", filter),
  statements: (filter: Filter) => gather<StatementStats>("statements", filter),
  transactions: (filter: Filter) => gather<Transaction>("transactions", filter),
  roundTrips: () => gather<RoundTrip>("round-trips"),
  async terminate(server: string, id: string) {
    const path = `/console/api/terminate?${new URLSearchParams({ server, id })}`;
    const { body } = await request<{ terminated: boolean }>(path, { body: "{}" });
    if (!body.terminated) throw new Error("It has ended, or you may not terminate it.");
  },
};
