import { api, type Session } from "../api/console";
import { Events } from "../cluster/Events";
import { Replicas } from "../cluster/Replicas";
import { loadReplicas } from "../cluster/state";
import { Problems } from "../problems/Problems";
import { lineColors } from "../ui/colors";
import { age, bytes, clock, duration, plural, regionName } from "../ui/format";
import { usePoll, useStored } from "../ui/hooks";
import { Badge, Card, Empty, Listing, Notice, Segments, Stat, Table } from "../ui/widgets";
import { rate, seconds, useHistory, WINDOWS } from "./series";
import { TimeChart } from "./TimeChart";

/** Title, format, and the label of each series. */
const CHARTS: [string, (value: number) => string, Record<string, string>][] = [
  ["Per second", rate, { statements: "Statements", commits: "Commits", failures: "Errors" }],
  ["Statement latency", seconds, { statementP50: "Median", statementP99: "p99" }],
  ["Commit latency", seconds, { commitP50: "Median", commitP99: "p99" }],
  ["CPU", (cores) => `${rate(100 * cores)}%`, { cpu: "Of one core" }],
  ["Memory", bytes, { memory: "Process", pageCache: "Page cache", transactionMemory: "Transactions" }],
  ["Page cache misses per second", rate, { pageCacheMisses: "Pages read" }],
  ["Free disk space", bytes, { diskFree: "Free" }],
  ["Disk sync latency", seconds, { syncP50: "Median", syncP99: "p99" }],
  ["Largest lag of a secondary", seconds, { lagSeconds: "Behind" }],
  ["Clock skew", seconds, { clockSkew: "From the median of the others" }],
  ["Clients", rate, { connections: "Connections", transactions: "Transactions" }],
];

export function ServerView({ session, id }: { session: Session; id: string }) {
  const server = session.servers.find((s) => s.id === id);
  if (server) return <KnownServer session={session} id={id} />;
  return (
    <Empty
      title={session.servers.length ? "The cluster has no such server" : "Servers need the SHOW SERVERS privilege"}
    />
  );
}

function KnownServer({ session, id }: { session: Session; id: string }) {
  const server = session.servers.find((s) => s.id === id)!;
  const [window, setWindow] = useStored("window", "1h");
  const { polled, times, of } = useHistory({ server: id, window });
  const replicas = usePoll(loadReplicas, 3000).data?.items.filter((r) => r.serverID === id);
  const history = polled.data?.items[0];
  const latest = (name: string) => history?.series[name]?.at(-1) ?? undefined;
  const [cache, cacheLimit] = [latest("pageCache"), latest("pageCacheLimit")];
  return (
    <div class="page">
      <header class="row">
        <h1 class="grow">
          <a href="#/cluster">Cluster</a> / {server.name}
        </h1>
        <Segments label="Period" value={window} options={WINDOWS} onChange={setWindow} />
      </header>
      {session.mayDiagnose && <Problems session={session} about={(p) => !!p.servers?.includes(server.name)} />}
      <div class="stats">
        <Stat label="State" hint={[regionName(server.region), server.zone, server.bolt].filter(Boolean).join(" · ")}>
          {server.alive ? server.state : "Unavailable"}
        </Stat>
        <Stat label="Version" hint={history?.processors && plural(history.processors, "processor")}>
          {server.version}
        </Stat>
        <Stat label="Running for" hint={history?.started && `since ${clock(history.started)}`}>
          {history?.started ? age(Date.now() - Date.parse(history.started)) : "–"}
        </Stat>
        <Stat label="Page cache" hint={cacheLimit && `of ${bytes(cacheLimit)}`}>
          {cache === undefined ? "–" : bytes(cache)}
        </Stat>
      </div>
      <Listing
        of={polled}
        empty={
          <Notice tone="plain">
            A server keeps its own history. It can be read while the server answers, from format level 4 on.
          </Notice>
        }
      >
        {([own]) =>
          times.length < 2 ? (
            <Notice tone="plain">The charts appear half a minute after the server has started.</Notice>
          ) : (
            <div class="charts">
              {CHARTS.map(([title, format, labels]) => (
                <TimeChart
                  key={title}
                  {...{ title, format, times }}
                  lines={Object.entries(labels).map(([name, label], i) => ({
                    label,
                    color: lineColors[i]!,
                    values: of(own!, name),
                  }))}
                />
              ))}
            </div>
          )
        }
      </Listing>
      <Replicas session={session} replicas={replicas ?? []} by="database" />
      <Links session={session} id={id} />
      <Events about={(event) => event.server === server.name} />
    </div>
  );
}

function Links({ session, id }: { session: Session; id: string }) {
  const load = async () => ({ items: (await api.roundTrips()).items.filter((link) => link.from === id) });
  const links = usePoll(load, 3000, id);
  const optional = (n: number | undefined, format: (n: number) => string) => (n === undefined ? "–" : format(n));
  return (
    <Card title="Links to other servers">
      <Listing of={links} empty={<Empty title="No link is measured" />}>
        {(items) => (
          <Table columns={["To", "Round trip", "Loss", "Sent", "Received", "Connections", "Problem"]}>
            {items.map((link) => (
              <tr key={link.to}>
                <td>
                  <a href={`#/server/${link.to}`}>{session.servers.find((s) => s.id === link.to)?.name ?? link.to}</a>
                </td>
                <td>{link.millis ? duration(link.millis) : "–"}</td>
                <td>{optional(link.loss, (share) => `${rate(100 * share)}%`)}</td>
                <td>{optional(link.sentBytesPerSecond, (n) => `${bytes(n)}/s`)}</td>
                <td>{optional(link.receivedBytesPerSecond, (n) => `${bytes(n)}/s`)}</td>
                <td>{link.connections ?? "–"}</td>
                <td class="wrap">
                  {link.cause && <Badge tone="bad">{link.cause}</Badge>} <small>{link.detail}</small>
                </td>
              </tr>
            ))}
          </Table>
        )}
      </Listing>
    </Card>
  );
}
