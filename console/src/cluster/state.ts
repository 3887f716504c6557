import type { RoundTrip, Server as Member } from "../api/console";
import { readRecords } from "../api/cypher";

export interface Server extends Member {
  roundTrips: RoundTrip[];
}

/** A row of SHOW DATABASES. */
export interface Replica {
  name: string;
  type: string;
  aliases: string[];
  constituents: string[];
  serverID: string;
  address: string | null;
  role: string;
  writer: boolean;
  requestedStatus: string;
  currentStatus: string;
  statusMessage: string;
  replicationLag: number | null;
  currentPrimariesCount: number;
  currentSecondariesCount: number;
  requestedPrimariesCount: number;
  requestedSecondariesCount: number;
}

export interface Survivability {
  database: string;
  goal: string | null;
  survives: "nothing" | "server" | "zone" | "region";
  satisfied: boolean;
  reason: string;
}

export interface ClusterEvent {
  time: string;
  kind: string;
  database: string | null;
  server: string | null;
  message: string;
}

/** A row of dbms.archive.status(). */
export interface Archive {
  database: string;
  uri: string;
  uploader: string | null;
  restorable: boolean;
  firstTime: string | null;
  lastTime: string | null;
  lagSeconds: number | null;
  gaps: string[];
  encrypted: boolean;
  error: string | null;
}

/** A row of dbms.archive.standbys(). */
export interface Standby {
  database: string;
  pullURI: string;
  lastCommittedTxn: number | null;
  lastCommitTime: string | null;
  sourceReadOnly: boolean | null;
  lagSeconds: number | null;
  error: string | null;
}

export const SURVIVES = { nothing: "No further loss", server: "Server loss", zone: "Zone loss", region: "Region loss" };

const list = async <T>(statement: string) => ({ items: await readRecords<T>("system", statement) });

export const loadReplicas = () => list<Replica>("SHOW DATABASES YIELD *");
export const loadSurvivability = () => list<Survivability>("CALL dbms.cluster.survivability()");
export const loadEvents = () => list<ClusterEvent>("CALL dbms.cluster.events()");
export const loadArchives = () => list<Archive>("CALL dbms.archive.status()");
export const loadStandbys = () => list<Standby>("CALL dbms.archive.standbys()");

/** A standby has a leader, but no writer. */
export const isStandby = (replicas: Replica[]) => replicas[0]?.type === "replica";

/** Whether the status message of a replica says that its standby is stuck, which every user may know. */
export const isStuck = (replica: Replica) => replica.statusMessage.includes("not follow its archive");

/** The shortest round trip in milliseconds between live servers of two regions. */
export function roundTrip(servers: Server[], from: string, to: string): number | undefined {
  const live = (region: string) => servers.filter((s) => s.alive && s.region === region);
  const samples = live(from).flatMap((a) =>
    live(to).flatMap((b) => a.roundTrips.find((t) => t.to === b.id && t.millis > 0)?.millis ?? []),
  );
  return samples.length ? Math.min(...samples) : undefined;
}

/** The percentage in the status message of a replica that is being copied. */
export function copyProgress(replica: Replica): number | undefined {
  const match = /(\d+(?:\.\d+)?) ?%/.exec(replica.statusMessage);
  return match ? Number(match[1]) : undefined;
}
