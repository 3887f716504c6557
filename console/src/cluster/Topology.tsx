import { Crown, Database, Eye, ServerOff } from "lucide-preact";
import type { StageLatency } from "../api/console";
import { STATISTICS } from "../traces/LatencyChart";
import { regionColor } from "../ui/colors";
import { distinct, duration, plural } from "../ui/format";
import { Badge, Region } from "../ui/widgets";
import { copyProgress, isStandby, roundTrip, type Replica, type Server } from "./state";

/** With more regions the cards wrap, and only the table shows round trips. */
const LINKED_REGIONS = 4;

interface Props {
  servers: Server[];
  replicas: Replica[];
  delays: StageLatency[];
  leader?: Server;
}

/** The regions and their servers, each with its part in one database. */
export function Topology({ servers, replicas, delays, leader }: Props) {
  const regions = distinct(servers.map((s) => s.region));
  return (
    <div class="topology">
      {servers.some((s) => s.roundTrips.length > 0) && regions.length > 1 && regions.length <= LINKED_REGIONS && (
        <Links regions={regions} servers={servers} leader={leader} />
      )}
      <div class="regions">
        {regions.map((region) => (
          <section key={region} style={{ "--region": regionColor(region) }}>
            <h2>
              <Region name={region} />
            </h2>
            {servers
              .filter((s) => s.region === region)
              .map((server) => (
                <ServerTile
                  key={server.id}
                  server={server}
                  replica={replicas.find((r) => r.serverID === server.id)}
                  delays={delays.filter((d) => d.server === server.name)}
                />
              ))}
          </section>
        ))}
      </div>
    </div>
  );
}

function Links({ regions, servers, leader }: { regions: string[]; servers: Server[]; leader?: Server }) {
  const column = 100 / regions.length;
  const rise = (distance: number) => `${34 * distance}px`;
  const pairs = regions.flatMap((from, i) => regions.slice(i + 1).map((to, j) => ({ from, to, i, distance: j + 1 })));
  return (
    <div class="links" style={{ height: rise(regions.length - 1) }} aria-hidden>
      {pairs.map(({ from, to, i, distance }) => {
        const ms = roundTrip(servers, from, to),
          inset = 0.12 / distance ** 2;
        const kind = ms === undefined ? "broken" : leader && [from, to].includes(leader.region) ? "leading" : "";
        const style = {
          left: `${column * (i + 0.5 + inset)}%`,
          width: `${column * (distance - 2 * inset)}%`,
          height: rise(distance),
        };
        return (
          <div key={`${i} ${distance}`} class={kind} style={style}>
            <span>{ms === undefined ? "no connection" : duration(ms)}</span>
          </div>
        );
      })}
    </div>
  );
}

function RoleBadge({ server, replica }: { server: Server; replica?: Replica }) {
  if (!server.alive) return <Badge tone="bad">Unavailable</Badge>;
  if (!replica) return <Badge>No replica</Badge>;
  if (replica.writer) return <Badge tone="accent">Leader</Badge>;
  if (replica.currentStatus !== "online") return <Badge tone="warn">{replica.currentStatus}</Badge>;
  if (replica.role !== "primary") return <Badge>Secondary</Badge>;
  return <Badge>{isStandby([replica]) ? "Primary" : "Follower"}</Badge>;
}

function ServerTile({ server, replica, delays }: { server: Server; replica?: Replica; delays: StageLatency[] }) {
  const Icon = !server.alive ? ServerOff : replica?.writer ? Crown : replica?.role === "secondary" ? Eye : Database;
  const behind = Math.abs(replica?.replicationLag ?? 0);
  const progress = replica && copyProgress(replica);
  return (
    <div
      class={`server ${!server.alive ? "down" : replica?.writer ? "leader" : ""}`}
      role="group"
      aria-label={server.name}
    >
      <Icon size={20} />
      <div class="grow">
        <div class="row">
          <strong class="grow">
            <a href={`#/server/${server.id}`}>{server.name}</a>
          </strong>
          {server.state !== "Enabled" && <Badge tone="warn">{server.state}</Badge>}
          <RoleBadge server={server} replica={replica} />
        </div>
        <div class="row">
          <small class="grow">{[server.bolt, server.zone].filter(Boolean).join(" · ")}</small>
          {replica?.currentStatus === "online" && !replica.writer && (
            <small>
              {behind ? `${plural(behind, "entry", "entries")} behind` : "up to date"}
              {delays.length > 0 && ` · lag ${duration(STATISTICS.Mean(delays))}`}
            </small>
          )}
        </div>
        {progress !== undefined && <progress aria-label="Copy progress" max={100} value={progress} />}
        {server.alive && replica?.statusMessage && <small>{replica.statusMessage}</small>}
      </div>
    </div>
  );
}
