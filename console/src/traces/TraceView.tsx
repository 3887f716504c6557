import { ArrowLeft } from "lucide-preact";
import type { Span } from "../api/console";
import { Cypher } from "../query/Cypher";
import { clock, distinct, duration, plural } from "../ui/format";
import { usePoll } from "../ui/hooks";
import { Badge, Empty, Listing, Notice, Stat } from "../ui/widgets";
import { loadTrace } from "./cache";
import { attribute, timelineOf } from "./timeline";
import { Waterfall } from "./Waterfall";

export function TraceView({ id }: { id: string }) {
  const trace = usePoll(() => loadTrace(id), 1500, id); // distant replicas add their spans later
  return (
    <div class="page">
      <header class="row">
        <h1>Trace</h1>
        <code class="muted grow">{id}</code>
        <a class="row" href="#/traces">
          <ArrowLeft size={15} />
          All traces
        </a>
      </header>
      <Listing
        of={trace}
        empty={<Empty title="No server has this trace">It has expired, was not sampled, or is not yours to see.</Empty>}
      >
        {(spans) => <Trace spans={spans} />}
      </Listing>
    </div>
  );
}

function Trace({ spans }: { spans: Span[] }) {
  const timeline = timelineOf(spans);
  const { root, quorum, secondaries } = timeline;
  const last = secondaries.at(-1);
  return (
    <>
      {root && (
        <div class="card toolbar statement">
          <Badge>{attribute(root, "db.namespace")}</Badge>
          <Cypher text={attribute(root, "db.query.text") || root.name} />
          <small>
            {attribute(root, "user.name")} · {clock(root.start)}
          </small>
        </div>
      )}
      {root?.error && <Notice tone="bad">{root.error}</Notice>}
      {attribute(root, "graticule.retained") && (
        <Notice>
          This transaction was not sampled. It was kept because it {root?.error ? "failed" : "was slow"}, without the
          spans of other servers.
        </Notice>
      )}
      <div class="stats">
        {quorum && (
          <Stat label="Quorum reached" hint={`first known on ${quorum.server}`}>
            {duration(quorum.to)}
          </Stat>
        )}
        {root && (
          <Stat label="Client answered" hint={`by ${root.server}`}>
            {duration(root.to)}
          </Stat>
        )}
        {last && (
          <Stat label={`On ${plural(secondaries.length, "secondary", "secondaries")}`} hint={`last on ${last.server}`}>
            {duration(last.to)}
          </Stat>
        )}
        <Stat label="Spans from" hint={`in ${plural(distinct(spans.map((s) => s.region)).length, "region")}`}>
          {plural(distinct(spans.map((s) => s.server)).length, "server")}
        </Stat>
      </div>
      <Waterfall timeline={timeline} />
    </>
  );
}
