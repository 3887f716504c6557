import { regionColor } from "../ui/colors";
import { duration } from "../ui/format";
import { Facts, Region } from "../ui/widgets";
import { ancestors, attribute, ticks, type Bar, type Timeline } from "./timeline";

const position = (ms: number, timeline: Timeline) => `${(100 * ms) / timeline.length}%`;

function roleOf(bars: Bar[]): string {
  if (bars.some((bar) => bar.name === "raft.propose")) return "leader";
  return bars.map((bar) => attribute(bar, "graticule.role")).find(Boolean) ?? "";
}

export function Waterfall({ timeline }: { timeline: Timeline }) {
  const { bars, quorum, root } = timeline;
  const at = (ms: number) => ({ left: position(ms, timeline) });
  return (
    <section class="card waterfall" aria-label="Waterfall">
      <div class="axis">
        {ticks(timeline.length).map((tick) => (
          <div key={tick} class="tick" style={at(tick)}>
            <span>{duration(tick)}</span>
          </div>
        ))}
        {quorum && (
          <div class="mark quorum" style={at(quorum.to)}>
            <span>Quorum</span>
          </div>
        )}
        {root && (
          <div class="mark answer" style={at(root.to)}>
            <span>Answer</span>
          </div>
        )}
      </div>
      {[...Map.groupBy(bars, (bar) => bar.region)].map(([region, inRegion]) => (
        <section key={region} style={{ "--region": regionColor(region) }}>
          <h2>
            <Region name={region} />
          </h2>
          {[...Map.groupBy(inRegion, (bar) => bar.server)].map(([server, onServer]) => (
            <div key={server} class="lane">
              <h3>
                {server} <small>{roleOf(onServer)}</small>
              </h3>
              <div>
                {onServer.map((bar) => (
                  <SpanRow key={bar.spanId} bar={bar} depth={ancestors(bar, onServer).length} timeline={timeline} />
                ))}
              </div>
            </div>
          ))}
        </section>
      ))}
    </section>
  );
}

function SpanRow({ bar, depth, timeline }: { bar: Bar; depth: number; timeline: Timeline }) {
  const replicated = timeline.secondaries.includes(bar);
  const end = position(bar.to, timeline);
  return (
    <details>
      <summary>
        <code style={{ paddingLeft: `${depth * 10}px` }}>
          {bar.name} <span class="muted">{attribute(bar, "graticule.waits_for")}</span>
        </code>
        <span class="time">
          <i
            class={bar.error ? "bar failed" : "bar"}
            style={{ left: position(bar.from, timeline), width: position(bar.to - bar.from, timeline) }}
          />
          {replicated && <i class="diamond" style={{ left: end }} />}
          <small style={{ left: end }}>
            {replicated ? (
              <strong>
                <span class="wide-only">readable </span>at {duration(bar.to)}
              </strong>
            ) : (
              duration(bar.to - bar.from)
            )}
          </small>
        </span>
      </summary>
      <Facts
        entries={Object.entries({
          start: duration(bar.from),
          duration: duration(bar.to - bar.from),
          ...(bar.error && { error: bar.error }),
          ...bar.attributes,
        })}
      />
    </details>
  );
}
