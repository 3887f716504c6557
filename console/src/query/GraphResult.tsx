import { Scan, ZoomIn, ZoomOut } from "lucide-preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { readValues } from "../api/cypher";
import { asApiError } from "../api/http";
import { literal } from "../api/values";
import { labelColor } from "../ui/colors";
import { count, distinct, plural, shorten } from "../ui/format";
import { usePoll, useStored } from "../ui/hooks";
import { Facts, IconButton, named, Notice, Select } from "../ui/widgets";
import { GraphCanvas } from "./graphCanvas";
import { LINK_LIMIT, type Captions, type Entity, type GraphModel, type Link, type Vertex } from "./graphModel";

const EXPAND_LIMIT = 100;
const NEIGHBOURS = `MATCH (n)-[r]-(m) WHERE elementId(n) = $id AND NOT elementId(r) IN $known
  RETURN r, m LIMIT ${EXPAND_LIMIT}`;
const CONNECTIONS = `UNWIND $ids AS id MATCH (n) WHERE elementId(n) = id WITH collect(n) AS nodes
  UNWIND nodes AS n MATCH (n)-[r]->(m) WHERE m IN nodes RETURN r LIMIT ${LINK_LIMIT + 1}`;

/** Groups element ids by the database that they name. */
function byDatabase(ids: string[]): string[][] {
  const groups = new Map<string | undefined, string[]>();
  for (const id of ids) {
    const database = id.split(":")[1];
    if (!groups.get(database)?.push(id)) groups.set(database, [id]);
  }
  return [...groups.values()];
}

interface Props {
  database: string;
  composite: boolean;
  model: GraphModel;
}

export function GraphResult({ database, composite, model }: Props) {
  const use = composite ? "USE graph.byElementId($id) " : "";
  const element = useRef<HTMLDivElement>(null);
  const canvas = useRef<GraphCanvas>(null);
  const [selected, setSelected] = useState<Vertex | Link>();
  const [expansion, setExpansion] = useState<{ node: Vertex; message: string }>();
  const [captions, setCaptions] = useStored<[string, string][]>("captions", []);
  const node = selected && "caption" in selected ? selected : undefined;

  function expand(node: Vertex) {
    const known = [...model.links.values()].filter((l) => l.source === node || l.target === node).map((l) => l.id);
    readValues(database, use + NEIGHBOURS, { id: node.id, known }).then(
      (rows) => {
        model.add(rows, node);
        if (rows.length) canvas.current?.update();
        const more = rows.length === EXPAND_LIMIT ? " Expand again for more." : "";
        setExpansion({ node, message: `Found ${plural(rows.length, "more relationship")}.${more}` });
      },
      (error) => setExpansion({ node, message: asApiError(error).message }),
    );
  }

  // A result of nodes alone is drawn with the relationships between them.
  const connecting = usePoll(async () => {
    if (model.links.size) return;
    const all = [...model.nodes.keys()];
    for (const ids of composite ? byDatabase(all) : [all]) {
      model.add(await readValues(database, use + CONNECTIONS, { ids, id: ids[0] ?? "" }));
    }
    if (model.links.size) canvas.current?.update();
  }, 0);

  function step(by: number) {
    const nodes = [...model.nodes.values()];
    const next = nodes.at(node ? (nodes.indexOf(node) + by) % nodes.length : 0)!;
    setSelected(next);
    canvas.current?.center(next);
  }

  const zoomIn = () => canvas.current?.zoom(1.5);
  const zoomOut = () => canvas.current?.zoom(1 / 1.5);
  const keys: Record<string, () => void> = {
    ArrowRight: () => step(1),
    ArrowLeft: () => step(-1),
    Enter: () => node && expand(node),
    Escape: () => setSelected(undefined),
    "+": zoomIn,
    "-": zoomOut,
  };

  useLayoutEffect(() => {
    canvas.current = new GraphCanvas(element.current!, model, { onSelect: setSelected, onExpand: expand });
    return () => {
      canvas.current?.destroy();
      canvas.current = null;
    };
  }, [model]);
  useEffect(() => model.setCaptions(new Map(captions)), [model, captions]);
  useEffect(() => canvas.current?.select(selected), [selected, captions]); // which also redraws

  const nodes = plural(model.nodes.size, "node"),
    links = plural(model.links.size, "relationship");
  return (
    <>
      {model.truncated && (
        <Notice>
          Only the first {nodes} and {links} are drawn.
        </Notice>
      )}
      {connecting.error && <Notice>Relationships could not be loaded. {connecting.error.message}</Notice>}
      <div class="graph">
        <div
          class="canvas"
          ref={element}
          tabIndex={0}
          role="application"
          aria-label={`Graph of ${nodes} and ${links}`}
          onKeyDown={(e) => keys[e.key]?.()}
        />
        <div class="zoom">
          <IconButton icon={ZoomIn} label="Zoom in" onClick={zoomIn} />
          <IconButton icon={ZoomOut} label="Zoom out" onClick={zoomOut} />
          <IconButton icon={Scan} label="Fit to view" onClick={() => canvas.current?.fit()} />
        </div>
        <aside aria-live="polite">
          {selected ? (
            <>
              <Legend title={node ? "Node" : "Relationship"} entities={[selected]} colored={!!node} />
              <Facts
                entries={Object.entries(selected.properties).map(([key, value]) => [
                  key,
                  shorten(literal(value), 1000),
                ])}
              />
              <small>{selected.id}</small>
              {node && <button onClick={() => expand(node)}>Expand neighbours</button>}
              {expansion?.node === selected && <small>{expansion.message}</small>}
            </>
          ) : (
            <>
              <Legend title={nodes} entities={[...model.nodes.values()]} colored />
              <Legend title={links} entities={[...model.links.values()]} />
              <CaptionChoice model={model} captions={new Map(captions)} onChange={(next) => setCaptions([...next])} />
              <small>Click or use ← → to inspect. Double-click or press Enter to expand.</small>
            </>
          )}
        </aside>
      </div>
    </>
  );
}

interface CaptionProps {
  model: GraphModel;
  captions: Captions;
  onChange: (captions: Captions) => void;
}

function CaptionChoice({ model, captions, onChange }: CaptionProps) {
  const nodes = [...model.nodes.values()];
  const keysOf = (label: string) =>
    distinct(nodes.filter((node) => node.names.includes(label)).flatMap((node) => Object.keys(node.properties)));
  const [open, setOpen] = useState(false);
  return (
    <details class="captions" onToggle={(e) => setOpen(e.currentTarget.open)}>
      <summary>Captions</summary>
      {open &&
        distinct(nodes.flatMap((node) => node.names)).map((label) => (
          <div key={label} class="row">
            <span class="grow">{label}</span>
            <Select
              label={`Caption of ${label}`}
              value={captions.get(label) ?? ""}
              options={[["", "Automatic"], ...named(keysOf(label))]}
              onChange={(key) => onChange(new Map(captions).set(label, key))}
            />
          </div>
        ))}
    </details>
  );
}

function Legend({ title, entities, colored }: { title: string; entities: Entity[]; colored?: boolean }) {
  const groups = Map.groupBy(
    entities.flatMap((entity) => entity.names),
    (name) => name,
  );
  return (
    <div>
      <h3>{title}</h3>
      <div class="chips">
        {[...groups].map(([name, { length }]) => (
          <span
            key={name}
            class={colored ? "chip label" : "chip"}
            style={colored ? { background: labelColor(name) } : {}}
          >
            {name}
            {entities.length > 1 && ` ${count(length)}`}
          </span>
        ))}
      </div>
    </div>
  );
}
