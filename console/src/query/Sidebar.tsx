import { RefreshCw, Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { identifier } from "../api/values";
import { labelColor } from "../ui/colors";
import { count, plural, shorten } from "../ui/format";
import type { Polled } from "../ui/hooks";
import { Badge, IconButton, Notice } from "../ui/widgets";
import { Cypher } from "./Cypher";
import { Saved, type SavedScripts } from "./Saved";
import type { Counts, Index, Named, Schema } from "./schema";

interface Props {
  schema: Polled<Schema>;
  /** Set for a composite database. */
  constituents?: string[];
  counts?: Counts;
  indexes?: Index[];
  saved: SavedScripts;
  history: string[];
  onRun: (statement: string) => void;
  onRecall: (statement: string) => void;
  onClearHistory: () => void;
}

export function Sidebar(props: Props) {
  const { schema, constituents, counts, indexes, saved, history, onRun, onRecall, onClearHistory } = props;
  return (
    <aside class="sidebar">
      <header class="row">
        <h2 class="grow">Schema</h2>
        <IconButton icon={RefreshCw} label="Reload the schema" onClick={schema.refresh} />
      </header>
      {schema.error && <Notice>{schema.error.message}</Notice>}
      {constituents ? (
        <Names
          title="Constituents"
          names={constituents.map((name) => ({ name }))}
          onPick={(graph) => onRun(`USE ${graph} MATCH (n) RETURN n LIMIT 100`)}
        />
      ) : (
        <>
          {counts && (
            <small role="status">
              {plural(counts.nodes, "node")}, {plural(counts.relationships, "relationship")}
            </small>
          )}
          <Names
            title="Labels"
            names={schema.data?.labels}
            counts={counts?.labels}
            colored
            onPick={(label) => onRun(`MATCH (n:${label}) RETURN n LIMIT 100`)}
          />
          <Names
            title="Relationship types"
            names={schema.data?.types}
            counts={counts?.types}
            onPick={(type) => onRun(`MATCH p = ()-[:${type}]->() RETURN p LIMIT 100`)}
          />
          <Names title="Property keys" names={schema.data?.keys} onPick={(key) => onRun(valuesOf(key))} />
          {indexes && <Indexes indexes={indexes} onPick={() => onRun(":schema")} />}
        </>
      )}
      <header class="row">
        <h2>Saved</h2>
      </header>
      <Saved saved={saved} onRecall={onRecall} />
      <header class="row">
        <h2 class="grow">History</h2>
        <IconButton icon={Trash2} label="Clear the history" onClick={onClearHistory} />
      </header>
      <div class="history" role="group" aria-label="History">
        {history.map((entry) => (
          <button key={entry} class="quiet" onClick={() => onRecall(entry)}>
            <Cypher text={shorten(entry, 200)} />
          </button>
        ))}
        {!history.length && <small>Statements you run appear here.</small>}
      </div>
    </aside>
  );
}

function Indexes({ indexes, onPick }: { indexes: Index[]; onPick: () => void }) {
  const own = indexes.filter((index) => index.type !== "LOOKUP");
  return (
    <section aria-label="Indexes">
      <h3>Indexes</h3>
      <div class="chips">
        {own.map(({ name, type, state, populationPercent, labelsOrTypes, properties }) => (
          <button key={name} class="chip" title={`${name}: ${type.toLowerCase()} index`} onClick={onPick}>
            {labelsOrTypes?.join("|")}({properties?.join(", ")})
            {state !== "ONLINE" && (
              <Badge tone="warn">{state === "POPULATING" ? `${Math.floor(populationPercent)}%` : state}</Badge>
            )}
          </button>
        ))}
        {!own.length && <small>None</small>}
      </div>
    </section>
  );
}

const valuesOf = (key: string) =>
  ["(x)", "()-[x]->()"]
    .map((pattern) => `MATCH ${pattern} WHERE x.${key} IS NOT NULL RETURN x.${key} AS value LIMIT 25`)
    .join("\nUNION\n");

interface NamesProps {
  title: string;
  names?: Named[];
  counts?: Map<string, number>;
  colored?: boolean;
  onPick: (quoted: string) => void;
}

function Names({ title, names, counts, colored, onPick }: NamesProps) {
  const [limit, setLimit] = useState(40);
  return (
    <section aria-label={title}>
      <h3>{title}</h3>
      <div class="chips">
        {names?.slice(0, limit).map(({ name }) => (
          <button
            key={name}
            class={colored ? "chip label" : "chip"}
            style={colored ? { background: labelColor(name) } : {}}
            aria-label={name}
            onClick={() => onPick(identifier(name))}
          >
            {name}
            {counts?.has(name) && <span class="tally">{count(counts.get(name)!)}</span>}
          </button>
        ))}
        {names && names.length > limit && (
          <button class="chip" onClick={() => setLimit(limit * 5)}>
            More…
          </button>
        )}
        {names?.length === 0 && <small>None</small>}
      </div>
    </section>
  );
}
