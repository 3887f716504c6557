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
  mayDiagnose: boolean;
  mayShowIndexes?: string[];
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
  version: string;
}

/** Between two servers, by id. */
export interface RoundTrip {
  from: string;
  to: string;
  millis: number;
  // Servers up to 0.3.0 lack the rest.
  loss?: number;
  sentBytesPerSecond?: number;
  receivedBytesPerSecond?: number;
  connections?: number;
  cause?: string;
  detail?: string;
}

/** The recent figures of a server, or of one of its databases. */
export interface History extends Origin {
  /** In seconds. Each series has a value for each. */
  times: number[];
  series: Record<string, (number | null)[]>;
  incomplete?: boolean;
  started?: string;
  processors?: number;
}

export interface Problem {
  /** The anchor of its section in docs/troubleshooting.md. */
  kind: string;
  severity: "critical" | "warning";
  text: string;
  remedy: string;
  servers?: string[];
  databases?: string[];
  consequences?: Problem[];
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
  /** The id of a transaction on the same server. */
  blockedBy?: string;
  waitMillis?: number;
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
  history: (filter: Filter) => gather<History>("history", filter),
  problems: () => gather<Problem>("problems"),
  async terminate(server: string, id: string) {
    const path = `/console/api/terminate?${new URLSearchParams({ server, id })}`;
    const { body } = await request<{ terminated: boolean }>(path, { body: "{}" });
    if (!body.terminated) throw new Error("It has ended, or you may not terminate it.");
  },
};
