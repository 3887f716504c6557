import { useState } from "preact/hooks";
import { api, type Session } from "../api/console";
import { Problems } from "../problems/Problems";
import { distinct, duration, plural, regionName } from "../ui/format";
import { usePoll } from "../ui/hooks";
import { Badge, Card, Empty, Listing, named, Notice, Region, Select, Stat, Table } from "../ui/widgets";
import { Archives } from "./Archives";
import { Constituents, constituentsOf, Health, isComposite } from "./Composite";
import { Events } from "./Events";
import { databasePage } from "./Replicas";
import {
  isStandby,
  loadReplicas,
  loadSurvivability,
  roundTrip,
  SURVIVES,
  type Replica,
  type Server,
  type Survivability,
} from "./state";
import { Topology } from "./Topology";

export function ClusterView({ session }: { session: Session }) {
  const [database, setDatabase] = useState(session.home);
  const privileged = session.servers.length > 0;
  const replicas = usePoll(loadReplicas, 700);
  const survival = usePoll(loadSurvivability, 1500).data?.items ?? [];
  const trips = usePoll(async () => (privileged ? (await api.roundTrips()).items : []), 3000).data ?? [];
  // A server stops answering SHOW DATABASES seconds before gossip declares it failed.
  const silent = new Set(replicas.data?.items.filter((r) => r.currentStatus === "unknown").map((r) => r.serverID));
  const servers = session.servers.map((s) => ({
    ...s,
    alive: s.alive && !silent.has(s.id),
    roundTrips: trips.filter((t) => t.from === s.id),
  }));
  return (
    <div class="page">
      <header class="row">
        <h1 class="grow">Cluster</h1>
        {privileged && (
          <Select label="Database" value={database} options={named(session.databases)} onChange={setDatabase} />
        )}
      </header>
      {!privileged && <Notice tone="plain">Regions and servers need the SHOW SERVERS privilege.</Notice>}
      {session.mayDiagnose && <Problems session={session} />}
      <Listing of={replicas} empty={<Empty title="No databases" />}>
        {(all) => {
          const databases = Map.groupBy(all, (r) => r.name);
          const about = (name: string) => ({
            name,
            servers,
            replicas: databases.get(name) ?? [],
            survival: survival.find((s) => s.database === name),
          });
          const selected = databases.get(database) ?? [];
          const regionsOf = (replicas: Replica[]) =>
            distinct(servers.filter((s) => replicas.some((r) => r.serverID === s.id)).map((s) => regionName(s.region)));
          return (
            <>
              {isComposite(selected) ? (
                <Constituents
                  name={database}
                  constituents={constituentsOf(selected[0]!, all)}
                  regionsOf={(replicas) => regionsOf(replicas).join(", ")}
                  onSelect={setDatabase}
                />
              ) : (
                privileged && <Overview {...about(database)} />
              )}
              <Card title="Databases">
                <Table columns={["Name", "Status", "Leader", "Primaries", "Secondaries", "Survives", "History"]}>
                  {[...databases.keys()].map((name) => (
                    <DatabaseRow key={name} {...about(name)} onSelect={() => setDatabase(name)} />
                  ))}
                </Table>
              </Card>
              {privileged && <Archives />}
              {privileged && (
                <div class="columns">
                  <Events />
                  <RoundTrips servers={servers} />
                </div>
              )}
            </>
          );
        }}
      </Listing>
    </div>
  );
}

interface DatabaseProps {
  name: string;
  servers: Server[];
  replicas: Replica[];
  survival?: Survivability;
}

const leaderOf = (replicas: Replica[], servers: Server[]) =>
  servers.find((s) => replicas.some((r) => r.writer && r.serverID === s.id));

function Overview({ name, servers, replicas, survival }: DatabaseProps) {
  const delays = usePoll(() => api.latency({ database: name, stage: "replicate", window: "10s" }), 2000, name);
  const leader = leaderOf(replicas, servers);
  const behind = Math.max(0, ...replicas.map((r) => Math.abs(r.replicationLag ?? 0)));
  return (
    <>
      <div class="stats">
        <Stat label="Servers available" hint={`in ${plural(distinct(servers.map((s) => s.region)).length, "region")}`}>
          {servers.filter((s) => s.alive).length} of {servers.length}
        </Stat>
        {isStandby(replicas) ? (
          <Stat label={`Access to ${name}`} hint="a standby, until it is promoted">
            Read only
          </Stat>
        ) : (
          <Stat label={`Leader of ${name}`} hint={leader ? regionName(leader.region) : "writes are unavailable"}>
            <span aria-live="polite">{leader?.name ?? "None"}</span>
          </Stat>
        )}
        <Stat
          label="Survives"
          hint={survival?.goal && `goal: ${survival.goal}${survival.satisfied ? "" : ", not met"}`}
        >
          {survival ? SURVIVES[survival.survives] : "–"}
        </Stat>
        <Stat label="Largest lag" hint="among available replicas">
          {plural(behind, "entry", "entries")}
        </Stat>
      </div>
      <section class="card" aria-label="Topology">
        <Topology servers={servers} replicas={replicas} leader={leader} delays={delays.data?.items ?? []} />
      </section>
    </>
  );
}

function DatabaseRow({ onSelect, ...placement }: DatabaseProps & { onSelect: () => void }) {
  const { name, replicas } = placement;
  return (
    <tr>
      <td>
        <button class="link" onClick={onSelect}>
          {name}
        </button>
      </td>
      <td>
        <Health replicas={replicas} />
      </td>
      {isComposite(replicas) ? (
        <td colSpan={4}>Composite of {plural(replicas[0]!.constituents.length, "database")}</td>
      ) : (
        <Placement {...placement} />
      )}
      <td>{!isComposite(replicas) && <a href={databasePage(name)}>Charts</a>}</td>
    </tr>
  );
}

function Placement({ servers, replicas, survival }: DatabaseProps) {
  const leader = leaderOf(replicas, servers),
    counts = replicas[0]!;
  return (
    <>
      <td>
        {leader ? (
          <Region name={leader.region}>{leader.name}</Region>
        ) : (
          (replicas.find((r) => r.writer)?.address ?? "–")
        )}
      </td>
      <td>
        {counts.currentPrimariesCount} of {counts.requestedPrimariesCount}
      </td>
      <td>
        {counts.currentSecondariesCount} of {counts.requestedSecondariesCount}
      </td>
      <td class="wrap">
        {survival ? (
          <Badge tone={survival.satisfied && survival.survives !== "nothing" ? "good" : "warn"}>
            {SURVIVES[survival.survives]}
          </Badge>
        ) : (
          "–"
        )}{" "}
        <small>{survival?.reason}</small>
      </td>
    </>
  );
}

function RoundTrips({ servers }: { servers: Server[] }) {
  const regions = distinct(servers.map((s) => s.region));
  return (
    <Card title="Round trips">
      <Table columns={["From", ...regions.map(regionName)]}>
        {regions.map((from) => (
          <tr key={from}>
            <td>
              <Region name={from} />
            </td>
            {regions
              .map((to) => roundTrip(servers, from, to))
              .map((ms, i) => (
                <td key={i}>{ms === undefined ? "–" : duration(ms)}</td>
              ))}
          </tr>
        ))}
      </Table>
    </Card>
  );
}
