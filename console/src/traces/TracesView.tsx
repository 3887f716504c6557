import { X } from "lucide-preact";
import { useState } from "preact/hooks";
import { api, type Session, type Span } from "../api/console";
import { Cypher } from "../query/Cypher";
import { clock, distinct, duration } from "../ui/format";
import { usePoll } from "../ui/hooks";
import { Badge, Card, Empty, Listing, Meter, named, Region, Segments, Select, Table } from "../ui/widgets";
import { INTERVAL_SECONDS, LatencyChart, type STATISTICS } from "./LatencyChart";
import { attribute } from "./timeline";

type Filter = Record<string, string>;

interface Filtered {
  filter: Filter;
  change: (changes: Filter) => void;
}

const STAGES = {
  commit: ["Total", "The whole commit, by the region that the client is connected to."],
  append: ["Log append", "Writing the entry durably on each primary."],
  quorum: ["Quorum", "From the append until each primary knows that a quorum has the entry."],
  apply: ["Apply", "Changing the graph on each primary."],
  replicate: ["Replication", "From the leader's proposal until a secondary has applied it."],
} as const;

type Stage = keyof typeof STAGES;

/** The filter lives in the location, so that a search can be shared and returned to. */
export function TracesView({ session, filter }: { session: Session; filter: Filter }) {
  const regions = distinct([session.region, ...session.servers.map((s) => s.region)]).filter(Boolean);
  function change(changes: Filter) {
    const entries = Object.entries({ ...filter, ...changes }).filter(([, value]) => value);
    location.replace(`#/traces?${new URLSearchParams(entries)}`);
  }
  return (
    <div class="page">
      <header class="row">
        <h1 class="grow">Traces</h1>
        <Select
          label="Database"
          value={filter.database ?? ""}
          options={[["", "All databases"], ...named(session.databases)]}
          onChange={(database) => change({ database })}
        />
        <Select
          label="Region"
          value={filter.region ?? ""}
          options={[["", "All regions"], ...named(regions)]}
          onChange={(region) => change({ region })}
        />
      </header>
      <Latency filter={filter} change={change} />
      <Search filter={filter} change={change} />
    </div>
  );
}

function Latency({ filter: { database = "", region = "" }, change }: Filtered) {
  const [stage, setStage] = useState<Stage>("commit");
  const [statistic, setStatistic] = useState<keyof typeof STATISTICS>("Mean");
  const [window, setWindow] = useState("15m");
  const query = { database, region, stage, window };
  const latency = usePoll(() => api.latency(query), 5000, JSON.stringify(query));
  const iso = (seconds: number) => new Date(seconds * 1000).toISOString();
  const pick = (time: number) =>
    change({ from: iso(time), to: iso(time + INTERVAL_SECONDS), only: "commits", order: "slowest" });
  const actions = (
    <>
      <Segments
        label="Stage"
        value={stage}
        options={Object.entries(STAGES).map(([key, [title]]) => [key as Stage, title])}
        onChange={setStage}
      />
      <Segments
        label="Statistic"
        value={statistic}
        options={named<typeof statistic>(["Mean", "Max"])}
        onChange={setStatistic}
      />
      <Select
        label="Period"
        value={window}
        options={[
          ["5m", "5 minutes"],
          ["15m", "15 minutes"],
          ["1h", "1 hour"],
        ]}
        onChange={setWindow}
      />
    </>
  );
  return (
    <Card title="Commit latency" actions={actions}>
      <div class="latency">
        <Listing
          of={latency}
          empty={<Empty title="No sampled commits in this period">Run a write in the Query view.</Empty>}
        >
          {(points) => <LatencyChart points={points} statistic={statistic} onPick={pick} />}
        </Listing>
      </div>
      <footer>{STAGES[stage][1]} Click the chart for example traces.</footer>
    </Card>
  );
}

function Search({ filter, change }: Filtered) {
  const [text, setText] = useState(filter.text ?? "");
  // Not polled: rows must not move under the pointer.
  const found = usePoll(() => api.traces(filter), 0, JSON.stringify(filter));
  const minimums = [10, 100, 500, 1000, 5000].map((ms) => [`${ms}ms`, `At least ${duration(ms)}`] as const);
  const actions = (
    <form
      class="row"
      onSubmit={(event) => {
        event.preventDefault();
        change({ text });
        found.refresh();
      }}
    >
      {filter.from && (
        <button type="button" title="Remove the time filter" onClick={() => change({ from: "", to: "" })}>
          Around {clock(filter.from)}
          <X size={14} />
        </button>
      )}
      <input
        type="search"
        aria-label="Statement or trace id"
        placeholder="Statement or trace id"
        value={text}
        onInput={(e) => setText(e.currentTarget.value)}
      />
      <Select
        label="Outcome"
        value={filter.only ?? ""}
        options={[
          ["", "Any outcome"],
          ["commits", "Commits"],
          ["errors", "Errors"],
        ]}
        onChange={(only) => change({ only })}
      />
      <Select
        label="Duration"
        value={filter.minDuration ?? ""}
        options={[["", "Any duration"], ...minimums]}
        onChange={(minDuration) => change({ minDuration })}
      />
      <Select
        label="Order"
        value={filter.order ?? ""}
        options={[
          ["", "Newest first"],
          ["slowest", "Slowest first"],
        ]}
        onChange={(order) => change({ order })}
      />
      <button class="primary">Search</button>
    </form>
  );
  return (
    <Card title="Transactions" actions={actions}>
      <Listing
        of={found}
        empty={
          <Empty title="No matching traces">Servers keep recent sampled transactions, and slow and failed ones.</Empty>
        }
      >
        {(roots) => <Results roots={roots} />}
      </Listing>
    </Card>
  );
}

function Results({ roots }: { roots: Span[] }) {
  const longest = Math.max(...roots.map((root) => root.durationMicros));
  return (
    <Table columns={["Statement", "Duration", "Outcome", "Database", "Server", "Started"]}>
      {roots.map((root) => (
        <tr key={root.spanId}>
          <td class="fill">
            <a href={`#/traces/${root.traceId}`}>
              <Cypher text={attribute(root, "db.query.text") || root.name} />
            </a>
          </td>
          <td>
            <Meter share={root.durationMicros / longest}>{duration(root.durationMicros / 1000)}</Meter>
          </td>
          <td>
            {root.error ? (
              <Badge tone="bad">{attribute(root, "error.type").split(".").at(-1)}</Badge>
            ) : (
              <Badge tone="good">OK</Badge>
            )}
          </td>
          <td>{attribute(root, "db.namespace")}</td>
          <td>
            <Region name={root.region}>{root.server}</Region>
          </td>
          <td class="muted">{clock(root.start)}</td>
        </tr>
      ))}
    </Table>
  );
}
