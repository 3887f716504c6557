import type { Session } from "../api/console";
import { Health } from "../cluster/Composite";
import { Events } from "../cluster/Events";
import { Replicas } from "../cluster/Replicas";
import { loadReplicas } from "../cluster/state";
import { Problems } from "../problems/Problems";
import { serverColor } from "../ui/colors";
import { usePoll, useStored } from "../ui/hooks";
import { Empty, Listing, Notice, Segments } from "../ui/widgets";
import { rate, seconds, useHistory, WINDOWS } from "./series";
import { TimeChart } from "./TimeChart";

/** Each chart has a line for each server, since percentiles cannot be added up. */
const CHARTS: [string, (value: number) => string, string][] = [
  ["Statements per second", rate, "statements"],
  ["Statement latency, median", seconds, "statementP50"],
  ["Statement latency, p99", seconds, "statementP99"],
  ["Commits per second", rate, "commits"],
  ["Commit latency, median", seconds, "commitP50"],
  ["Commit latency, p99", seconds, "commitP99"],
  ["Lag of secondaries", seconds, "lagSeconds"],
  ["Entries not yet applied", rate, "lagEntries"],
];

export function DatabaseView({ session, name }: { session: Session; name: string }) {
  const [window, setWindow] = useStored("window", "1h");
  const { polled, times, of } = useHistory({ database: name, window });
  const replicas = usePoll(loadReplicas, 2000).data?.items.filter((r) => r.name === name);
  if (replicas?.length === 0) return <Empty title="The cluster has no such database" />;
  return (
    <div class="page">
      <header class="row">
        <h1>
          <a href="#/cluster">Cluster</a> / {name}
        </h1>
        <span class="grow">{replicas && <Health replicas={replicas} />}</span>
        <a href={`#/traces?${new URLSearchParams({ database: name })}`}>Find traces</a>
        <Segments label="Period" value={window} options={WINDOWS} onChange={setWindow} />
      </header>
      {session.mayDiagnose && <Problems session={session} about={(p) => !!p.databases?.includes(name)} />}
      <Listing of={polled} empty={<Empty title="No server has a history of this database" />}>
        {(items) => (
          <>
            {items
              .filter((history) => history.incomplete)
              .map(({ server }) => (
                <Notice key={server}>{server} has too many active databases to keep all series of this one.</Notice>
              ))}
            {times.length < 2 ? (
              <Notice tone="plain">The charts appear half a minute after a server has started.</Notice>
            ) : (
              <div class="charts">
                {CHARTS.map(([title, format, series]) => (
                  <TimeChart
                    key={title}
                    {...{ title, format, times }}
                    lines={items
                      .toSorted((a, b) => a.server.localeCompare(b.server))
                      .map((history) => ({
                        label: history.server,
                        color: serverColor(history.server),
                        values: of(history, series),
                      }))}
                  />
                ))}
              </div>
            )}
          </>
        )}
      </Listing>
      <Replicas session={session} replicas={replicas ?? []} by="server" />
      {session.servers.length > 0 && <Events about={(event) => event.database === name} />}
    </div>
  );
}
