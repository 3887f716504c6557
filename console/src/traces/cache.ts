import { api, type Gathered, type Span } from "../api/console";

const TRACES_KEPT = 50;
const REPLICATION_GRACE_MS = 1500;

const seen = new Map<string, Span[]>();

/** Loads a trace and adds the spans seen before: busy servers forget a trace within seconds. */
export async function loadTrace(id: string): Promise<Gathered<Span>> {
  const { items, unreachable } = await api.trace(id);
  const spans = [...new Map([...(seen.get(id) ?? []), ...items].map((span) => [span.spanId, span])).values()];
  seen.set(id, spans);
  if (seen.size > TRACES_KEPT) seen.delete(seen.keys().next().value!);
  return { items: spans, unreachable };
}

/** Saves a statement's trace for a later click. Returns a function that cancels this. */
export function prefetchTrace(id: string, onLoaded: (trace: Gathered<Span>) => void) {
  // Errors are left to the trace view.
  const timer = setTimeout(() => void loadTrace(id).then(onLoaded, () => {}), REPLICATION_GRACE_MS);
  return () => clearTimeout(timer);
}
