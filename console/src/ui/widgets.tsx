import type { LucideIcon } from "lucide-preact";
import type { ComponentChildren } from "preact";
import type { ApiError } from "../api/http";
import { regionColor } from "./colors";
import { regionName } from "./format";
import type { Polled } from "./hooks";

interface Parent {
  children?: ComponentChildren;
}

export type Tone = "good" | "warn" | "bad" | "accent" | "plain";

export function Card({ title, actions, children }: Parent & { title: string; actions?: ComponentChildren }) {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        {actions}
      </header>
      {children}
    </section>
  );
}

export function Badge({ tone = "plain", children }: Parent & { tone?: Tone }) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

export function Notice({ tone = "warn", children }: Parent & { tone?: Tone }) {
  return (
    <div class={`notice ${tone}`} role={tone === "bad" ? "alert" : "status"}>
      {children}
    </div>
  );
}

export function Failure({ error }: { error: ApiError }) {
  return (
    <Notice tone="bad">
      {error.code && <strong>{error.code}</strong>}
      <pre>{error.message}</pre>
    </Notice>
  );
}

export function Empty({ title, children }: Parent & { title: string }) {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children}
    </div>
  );
}

export function Region({ name, children }: Parent & { name: string }) {
  return (
    <span class="region">
      <i style={{ background: regionColor(name) }} />
      {children ?? regionName(name)}
    </span>
  );
}

export function Stat({ label, hint, children }: Parent & { label: string; hint?: ComponentChildren }) {
  return (
    <div class="stat" role="group" aria-label={label}>
      <span>{label}</span>
      <strong>{children}</strong>
      <small>{hint}</small>
    </div>
  );
}

export function Meter({ share, children }: Parent & { share: number }) {
  return (
    <span class="meter">
      <span>{children}</span>
      <span class="track">
        <i style={{ width: `${100 * (share || 0)}%` }} />
      </span>
    </span>
  );
}

export function IconButton({ icon: Icon, label, onClick }: { icon: LucideIcon; label: string; onClick: () => void }) {
  return (
    <button type="button" class="quiet icon" title={label} aria-label={label} onClick={onClick}>
      <Icon size={16} />
    </button>
  );
}

interface Choice<T extends string> {
  label: string;
  value: T;
  options: (readonly [T, string])[];
  onChange: (value: T) => void;
}

export const named = <T extends string>(names: T[]) => names.map((name) => [name, name] as const);

export function Select<T extends string>({ label, value, options, onChange }: Choice<T>) {
  return (
    <select aria-label={label} value={value} onChange={(e) => onChange(e.currentTarget.value as T)}>
      {options.map(([key, text]) => (
        <option key={key} value={key}>
          {text}
        </option>
      ))}
    </select>
  );
}

export function Segments<T extends string>({ label, value, options, onChange }: Choice<T>) {
  return (
    <div class="segments" role="group" aria-label={label}>
      {options.map(([key, text]) => (
        <button key={key} aria-pressed={key === value} onClick={() => onChange(key)}>
          {text}
        </button>
      ))}
    </div>
  );
}

export function Table({ columns, children }: Parent & { columns: ComponentChildren[] }) {
  return (
    <div class="scroll" tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map((column, i) => (
              <th key={i} scope="col">
                {column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

export function Facts({ entries }: { entries: [string, string | number][] }) {
  return (
    <dl class="facts">
      {entries.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

interface ListingProps<T> {
  of: Polled<{ items: T[]; unreachable?: string[] }>;
  empty: ComponentChildren;
  children: (items: T[]) => ComponentChildren;
}

/** Shows a polled list in each of its states: loading, failed, incomplete, empty and filled. */
export function Listing<T>({ of: { data, error }, empty, children }: ListingProps<T>) {
  if (error?.forbidden) return <Empty title="You lack the privilege to see this">{error.message}</Empty>;
  return (
    <>
      {error && <Failure error={error} />}
      {!data && !error && (
        <div class="empty" role="status">
          Loading…
        </div>
      )}
      {!!data?.unreachable?.length && <Notice>Incomplete: no answer from {data.unreachable.join(", ")}.</Notice>}
      {data && (data.items.length ? children(data.items) : empty)}
    </>
  );
}
