export function duration(ms: number): string {
  const size = Math.abs(ms);
  if (size === 0) return "0";
  if (size < 1) return `${Math.round(ms * 1000)} µs`;
  if (size < 1000) return `${Number(ms.toFixed(size < 100 ? 1 : 0))} ms`;
  if (size < 60_000) return `${Number((ms / 1000).toFixed(2))} s`;
  return `${Math.floor(ms / 60_000)} min ${Math.floor(ms / 1000) % 60} s`;
}

/** A long time in its two largest units. */
export function age(ms: number): string {
  const minutes = Math.floor(Math.max(ms, 0) / 60_000),
    hours = Math.floor(minutes / 60);
  if (hours >= 24) return `${Math.floor(hours / 24)} d ${hours % 24} h`;
  return hours ? `${hours} h ${minutes % 60} min` : `${minutes} min`;
}

export function bytes(n: number): string {
  const power = Math.max(0, Math.min(4, Math.floor(Math.log10(n) / 3)));
  return `${Number((n / 1000 ** power).toPrecision(3))} ${["B", "kB", "MB", "GB", "TB"][power]}`;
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
