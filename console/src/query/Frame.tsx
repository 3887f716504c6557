import { ChartGantt, Download, Pencil, RotateCw, X } from "lucide-preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Gathered, Span } from "../api/console";
import type { Result, Statement } from "../api/cypher";
import { UNREACHABLE, type ApiError } from "../api/http";
import { prefetchTrace } from "../traces/cache";
import { duration, plural } from "../ui/format";
import { Badge, Empty, Failure, IconButton, named, Notice, Segments } from "../ui/widgets";
import { isCommand } from "./commands";
import { Cypher } from "./Cypher";
import { download, toCSV, toJSON } from "./export";
import { GraphModel } from "./graphModel";
import { GraphResult } from "./GraphResult";
import { PlanResult } from "./PlanResult";
import { TableResult } from "./TableResult";

/** One execution of a statement. It is running until it has a result, a message or an error. */
export interface Run extends Statement {
  abort: AbortController;
  /** How many statements of its script follow. */
  remaining: number;
  result?: Result;
  /** The outcome of a command such as :use. */
  message?: string;
  /** The tables of :schema. */
  listings?: { title: string; result: Result }[];
  error?: ApiError;
}

interface Props {
  run: Run;
  /** Whether it ran on a composite database. */
  composite: boolean;
  onEdit: () => void;
  onRerun: () => void;
  onClose: () => void;
}

export function Frame({ run, composite, onEdit, onRerun, onClose }: Props) {
  const { result, message, error } = run;
  const [trace, setTrace] = useState<Gathered<Span>>();
  useEffect(() => result && prefetchTrace(run.traceId, setTrace), [result]);
  const executor = trace?.items.find((span) => span.name === "tx.routed")?.server;
  return (
    <article class="card frame">
      <header>
        <Badge>{run.database}</Badge>
        <Cypher text={run.text} />
        <IconButton icon={Pencil} label="Edit" onClick={onEdit} />
        <IconButton icon={RotateCw} label="Run again" onClick={onRerun} />
        <IconButton icon={X} label="Close" onClick={onClose} />
      </header>
      {result && <Output database={run.database} composite={composite} result={result} />}
      {message &&
        run.listings?.map(({ title, result: { data } }) => (
          <section key={title} aria-label={`${title} of ${run.database}`}>
            <h3 class="toolbar">{data.values.length ? title : `No ${title.toLowerCase()}`}</h3>
            {data.values.length > 0 && <TableResult fields={data.fields} rows={data.values} />}
          </section>
        ))}
      {error && (run.abort.signal.aborted ? <Notice>Cancelled.</Notice> : <Failure error={error} />)}
      {message ? (
        <pre class="message" role="status">
          {message}
        </pre>
      ) : (result ?? error) ? (
        <footer class="row">
          <span class="grow" role="status">
            {outcome(run)}
            {executor && `, executed on ${executor}`}
          </span>
          {!isCommand(run.text) && (
            <a class="row" href={`#/traces/${run.traceId}`}>
              <ChartGantt size={15} />
              Open trace
            </a>
          )}
        </footer>
      ) : (
        <div class="toolbar">
          <progress aria-label="Running" />
          <span class="grow muted">Running…</span>
          <button onClick={() => run.abort.abort()}>Cancel</button>
        </div>
      )}
    </article>
  );
}

function outcome({ result, error, remaining }: Run): string {
  if (result)
    return `${plural(result.data.values.length, "row")} in ${duration(result.millis)} · answered by ${result.server}`;
  const unknown = error?.code === UNREACHABLE ? "A write that had reached its commit may have taken effect. " : "";
  return unknown + (remaining ? `${plural(remaining, "further statement")} did not run.` : "");
}

/** Turns counters such as nodesCreated: 1 into "1 node created". */
function changesOf(result: Result): string[] {
  return Object.entries(result.counters ?? {}).flatMap(([name, n]) => {
    if (typeof n !== "number" || n === 0) return [];
    const many = name.replace(/[A-Z]/g, " $&").toLowerCase();
    return plural(n, many.replace("ies ", "y ").replace("xes ", "x ").replace(/s\b/, ""), many);
  });
}

function Output({ database, composite, result }: { database: string; composite: boolean; result: Result }) {
  const { fields, values } = result.data;
  const graph = useMemo(() => new GraphModel(values), [values]);
  const plan = result.profiledQueryPlan ?? result.queryPlan;
  const views = [plan && "Plan", graph.nodes.size && "Graph", values.length && "Table"].filter(
    (v) => typeof v === "string",
  );
  const [view, setView] = useState(views[0]);
  const changes = changesOf(result);
  if (!view && !changes.length && !result.notifications) return <Empty title="No rows, no changes" />;
  return (
    <>
      <div class="toolbar">
        {view && <Segments label="Show as" value={view} options={named(views)} onChange={setView} />}
        {changes.map((change) => (
          <Badge key={change} tone="good">
            {change}
          </Badge>
        ))}
        {!view && !changes.length && "No rows, no changes"}
        <span class="grow" />
        {values.length > 0 && (
          <span>
            <button class="quiet" onClick={() => download("result.csv", toCSV(fields, values))}>
              <Download size={14} />
              CSV
            </button>
            <button class="quiet" onClick={() => download("result.json", toJSON(fields, values))}>
              <Download size={14} />
              JSON
            </button>
          </span>
        )}
      </div>
      {result.truncated && (
        <Notice>
          The result was cut off after {plural(values.length, "row")}; exports hold only these. Any updates were made in
          full.
        </Notice>
      )}
      {result.notifications?.map((n, i) => (
        <Notice key={i}>
          <details>
            <summary>{n.title}</summary>
            {n.description}
          </details>
        </Notice>
      ))}
      {view === "Graph" && <GraphResult database={database} composite={composite} model={graph} />}
      {view === "Table" && <TableResult fields={fields} rows={values} />}
      {view === "Plan" && plan && <PlanResult plan={plan} />}
    </>
  );
}
