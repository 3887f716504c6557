import { useMemo } from "preact/hooks";
import { api, type History } from "../api/console";
import { count, duration } from "../ui/format";
import { usePoll } from "../ui/hooks";

/** Seconds between two points, as in node/internal/timeseries. */
const INTERVAL = 15;

export const WINDOWS = Object.entries({ "15m": "15 min", "1h": "1 hour", "6h": "6 hours" });

export const rate = (n: number) => (n >= 100 ? count(Math.round(n)) : String(Number(n.toPrecision(2))));
export const seconds = (s: number) => duration(s * 1000);

export interface Aligned {
  times: number[];
  /** The values of one server's series at those times. */
  of: (history: History, name: string) => (number | null)[];
}

/** Puts the points of several servers, which each record at a moment of their own, on one axis. */
function align(histories: History[]): Aligned {
  const slotsOf = ({ times }: History) => {
    const last = times.at(-1) ?? 0;
    return times.map((t) => Math.floor(last / INTERVAL) + Math.round((t - last) / INTERVAL));
  };
  const slots = [...new Set(histories.flatMap(slotsOf))].sort((a, b) => a - b);
  return {
    times: slots.map((slot) => slot * INTERVAL),
    of(history, name) {
      const values = new Map(slotsOf(history).map((slot, i) => [slot, history.series[name]?.[i]]));
      return slots.map((slot) => values.get(slot) ?? null);
    },
  };
}

export function useHistory(filter: Record<string, string>) {
  const polled = usePoll(() => api.history(filter), 5000, JSON.stringify(filter));
  const aligned = useMemo(() => align(polled.data?.items ?? []), [polled.data]);
  return { polled, ...aligned };
}
