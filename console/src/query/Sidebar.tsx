import { RefreshCw, Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { identifier } from "../api/values";
import { labelColor } from "../ui/colors";
import { shorten } from "../ui/format";
import type { Polled } from "../ui/hooks";
import { IconButton, Notice } from "../ui/widgets";
import { Cypher } from "./Cypher";
import type { Named, Schema } from "./schema";

interface Props {
  schema: Polled<Schema>;
  /** Set for a composite database. */
  constituents?: string[];
  history: string[];
  onRun: (statement: string) => void;
  onRecall: (statement: string) => void;
  onClearHistory: () => void;
}

export function Sidebar({ schema, constituents, history, onRun, onRecall, onClearHistory }: Props) {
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
          <Names
            title="Labels"
            names={schema.data?.labels}
            colored
            onPick={(label) => onRun(`MATCH (n:${label}) RETURN n LIMIT 100`)}
          />
          <Names
            title="Relationship types"
            names={schema.data?.types}
            onPick={(type) => onRun(`MATCH p = ()-[:${type}]->() RETURN p LIMIT 100`)}
          />
          <Names title="Property keys" names={schema.data?.keys} onPick={(key) => onRun(valuesOf(key))} />
        </>
      )}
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

const valuesOf = (key: string) =>
  ["(x)", "()-[x]->()"]
    .map((pattern) => `MATCH ${pattern} WHERE x.${key} IS NOT NULL RETURN x.${key} AS value LIMIT 25`)
    .join("\nUNION\n");

interface NamesProps {
  title: string;
  names?: Named[];
  colored?: boolean;
  onPick: (quoted: string) => void;
}

function Names({ title, names, colored, onPick }: NamesProps) {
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
            onClick={() => onPick(identifier(name))}
          >
            {name}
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
