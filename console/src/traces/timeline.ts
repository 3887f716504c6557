import type { Span } from "../api/console";

/** A span with its start and end in milliseconds since the start of the trace. */
export interface Bar extends Span {
  from: number;
  to: number;
}

export interface Timeline {
  bars: Bar[];
  length: number;
  /** The transaction as its client saw it. It ends with the answer. */
  root?: Bar;
  /** Ends when the first primary knew that a quorum had the commit. That can be a follower. */
  quorum?: Bar;
  /** Each ends when a secondary had applied the commit. */
  secondaries: Bar[];
}

/** Date.parse alone would drop the microseconds. */
function millis(time: string): number {
  const fraction = /\.\d+/.exec(time)?.[0] ?? "";
  return Date.parse(time.replace(fraction, "")) + 1000 * Number(fraction);
}

export const attribute = (span: Span | undefined, key: string) => String(span?.attributes?.[key] ?? "");

/** Lays spans out in time. If a trace holds several commits, the marks describe the last. */
export function timelineOf(spans: Span[]): Timeline {
  const origin = Math.min(...spans.map((span) => millis(span.start)));
  const bars = spans
    .map((span) => {
      const from = millis(span.start) - origin;
      return { ...span, from, to: from + span.durationMicros / 1000 };
    })
    .sort((a, b) => a.from - b.from || b.to - a.to);
  const proposal = bars.findLast((bar) => bar.name === "raft.propose" && !bar.error);
  const stages = bars.filter((bar) => !proposal || bar.parentId === proposal.spanId).sort((a, b) => a.to - b.to);
  return {
    bars,
    length: Math.max(0.001, ...bars.map((bar) => bar.to)),
    root: (proposal && ancestors(proposal, bars).find((bar) => bar.root)) ?? bars.findLast((bar) => bar.root),
    quorum: stages.find((bar) => bar.name === "raft.commit"),
    secondaries: stages.filter((bar) => attribute(bar, "graticule.role") === "secondary"),
  };
}

/** Lists the parent, grandparent and so on, as far as they are among `bars`. */
export function ancestors(bar: Bar, bars: Bar[]): Bar[] {
  const parent = bars.find((other) => other.spanId === bar.parentId);
  return parent
    ? [
        parent,
        ...ancestors(
          parent,
          bars.filter((other) => other !== parent),
        ),
      ]
    : [];
}

/** Round positions for at most seven axis labels. */
export function ticks(length: number): number[] {
  const magnitude = 10 ** Math.floor(Math.log10(length / 6));
  const step = magnitude * ([1, 2, 5].find((n) => n * magnitude >= length / 6) ?? 10);
  return Array.from({ length: Math.floor(length / step) + 1 }, (_, i) => i * step);
}
