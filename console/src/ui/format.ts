export function duration(ms: number): string {
  const size = Math.abs(ms);
  if (size === 0) return "0";
  if (size < 1) return `${Math.round(ms * 1000)} µs`;
  if (size < 1000) return `${Number(ms.toFixed(size < 100 ? 1 : 0))} ms`;
  if (size < 60_000) return `${Number((ms / 1000).toFixed(2))} s`;
  return `${Math.floor(ms / 60_000)} min ${Math.floor(ms / 1000) % 60} s`;
}

export const count = (n: number) => n.toLocaleString("en");

export const plural = (n: number, one: string, many = one + "s") => `${count(n)} ${n === 1 ? one : many}`;

/** The local time, with the date unless it is today's. */
export function clock(time: string | number): string {
  const date = new Date(time);
  const day = date.toDateString() === new Date().toDateString() ? "" : date.toLocaleDateString() + " ";
  return day + date.toLocaleTimeString("en-GB");
}

export const shorten = (text: string, max: number) => (text.length > max ? text.slice(0, max - 1) + "…" : text);

export const regionName = (region: string) => region || "No region";

export const distinct = (names: string[]) => [...new Set(names)].sort();
