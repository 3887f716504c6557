import { Braces, Play, Star } from "lucide-preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { Session } from "../api/console";
import { execute, randomHex, readValues } from "../api/cypher";
import { asApiError } from "../api/http";
import type { Properties } from "../api/values";
import { usePoll, useStored } from "../ui/hooks";
import { named, Notice, Select } from "../ui/widgets";
import { isCommand, parseCommand } from "./commands";
import { Editor, type Problem } from "./Editor";
import { Frame, type Run } from "./Frame";
import { describeParameters, evaluateParameters, parseParameters } from "./parameters";
import { mayKeep, useSaved } from "./Saved";
import { loadCounts, loadIndexes, loadSchema, SCHEMA_LISTINGS } from "./schema";
import { Sidebar } from "./Sidebar";
import { errorPosition, splitStatements } from "./syntax";
import { Welcome } from "./Welcome";

const FRAMES_KEPT = 20;
const HISTORY_KEPT = 100;
const MODIFIER = navigator.userAgent.includes("Mac") ? "⌘" : "Ctrl";

/** What a statement runs with. The commands of a script change it for the statements after them. */
interface Scope {
  database: string;
  parameters: Properties;
}

const isRunning = (run: Run) => !(run.result ?? run.error ?? run.message);

function useHistory(user: string) {
  const [entries, store] = useStored<string[]>(`history.${user}`, []);
  const cursor = useRef({ index: -1, draft: "" });
  return {
    entries,
    clear: () => store([]),
    add(script: string) {
      cursor.current.index = -1;
      if (!mayKeep(script)) return;
      store([script, ...entries.filter((entry) => entry !== script)].slice(0, HISTORY_KEPT));
    },
    recall(step: number, shown: string): string {
      const at = cursor.current;
      if (shown !== entries[at.index]) Object.assign(at, { index: shown === entries[0] ? 0 : -1, draft: shown });
      at.index = Math.max(-1, Math.min(entries.length - 1, at.index + step));
      return entries[at.index] ?? at.draft;
    },
  };
}

export function QueryView({ session, onSystemUpdate }: { session: Session; onSystemUpdate: () => void }) {
  // A database that disappears stays selected: statements must never move to another one unasked.
  const [database, setDatabase] = useState(session.home);
  const [script, setScript] = useState("");
  const [parameterText, setParameterText] = useState("");
  const [assigned, setAssigned] = useState<Properties>({}); // by :param
  const [showParameters, setShowParameters] = useState(false);
  const [runs, setRuns] = useState<Run[]>([]);
  const [problem, setProblem] = useState<Problem>();
  const history = useHistory(session.user);
  const constituents = Object.hasOwn(session.composites, database) ? session.composites[database] : undefined;
  const schema = usePoll(() => loadSchema(database, !!constituents), 0, database);
  const graph = !constituents && database !== "system" && schema.data;
  const counts = usePoll(async () => (graph ? loadCounts(database, graph) : undefined), 0, database);
  const listsIndexes = graph && session.mayShowIndexes?.includes(database);
  const indexes = usePoll(async () => (listsIndexes ? loadIndexes(database) : undefined), 0, database);
  useEffect(() => [counts, indexes].forEach((polled) => polled.refresh()), [graph]);
  const saved = useSaved(session.user);
  const entered = parseParameters(parameterText);
  const parameters = { ...entered, ...assigned };
  const names = entered && Object.keys(parameters);

  /** Shows a frame while work is running, and then its outcome. */
  async function inFrame(text: string, scope: Scope, remaining: number, work: (run: Run) => Promise<Partial<Run>>) {
    const run: Run = { ...scope, text, remaining, traceId: randomHex(16), abort: new AbortController() };
    setRuns((all) => [run, ...all].filter((r, i) => i < FRAMES_KEPT || isRunning(r)));
    const outcome = await work(run).catch((error) => ({ error: asApiError(error) }));
    const done: Run = { ...run, ...outcome };
    setRuns((all) => all.map((r) => (r === run ? done : r)));
    return done;
  }

  /** Carries a command out, in the scope too, and returns what to tell the user. */
  async function runCommand(run: Run, scope: Scope): Promise<string> {
    const command = parseCommand(run.text);
    switch (command.kind) {
      case "clear": // running statements keep their frames, where they can be cancelled
        setRuns((all) => all.filter((r) => r !== run && isRunning(r)));
        return "Cleared.";
      case "schema":
        for (const [title, text] of Object.entries(SCHEMA_LISTINGS))
          (run.listings ??= []).push({ title, result: await execute({ ...run, text }, run.abort.signal) });
        return `The schema of ${run.database}.`;
      case "use": {
        const name = command.database ?? session.home;
        if (name !== "system") await readValues(name, "RETURN 1", {});
        setDatabase((scope.database = name));
        return `Statements now run on ${name}.`;
      }
      case "listParameters":
        return describeParameters(scope.parameters);
      case "setParameters": {
        const on = scope.database === "system" ? session.home : scope.database;
        const values = await evaluateParameters(on, command.expression, scope.parameters);
        if (command.replace) setParameterText("");
        setAssigned((before) => ({ ...(!command.replace && before), ...values }));
        scope.parameters = { ...(!command.replace && scope.parameters), ...values };
        return describeParameters(scope.parameters);
      }
    }
  }

  async function runScript(script: string, target = database) {
    if (!names) return setShowParameters(true);
    const statements = splitStatements(script);
    if (!statements.length) return;
    history.add(script);
    setProblem(undefined);
    const scope: Scope = { database: target, parameters };
    let updated = false;
    for (const [i, { text, offset }] of statements.entries()) {
      const { result, error } = await inFrame(text, scope, statements.length - i - 1, async (run) =>
        isCommand(text) ? { message: await runCommand(run, scope) } : { result: await execute(run, run.abort.signal) },
      );
      if (error) {
        const position = isCommand(text) ? undefined : errorPosition(text, error.message);
        if (position !== undefined)
          setProblem({ script, position: offset + position, message: error.message.split("\n")[0]! });
        break;
      }
      updated ||= Boolean(result?.counters?.containsUpdates);
      if (result?.counters?.containsSystemUpdates) onSystemUpdate();
    }
    if (updated || schema.error) schema.refresh();
  }

  /** Of a name that is both in the text and set by :param, the later one counts. */
  function editParameters(text: string) {
    const edited = parseParameters(text) ?? {};
    setParameterText(text);
    setAssigned(Object.fromEntries(Object.entries(assigned).filter(([name]) => !Object.hasOwn(edited, name))));
  }

  function loadAndRun(text: string) {
    setScript(text);
    void runScript(text);
  }

  function close(run: Run) {
    run.abort.abort();
    setRuns((all) => all.filter((r) => r.traceId !== run.traceId));
  }

  return (
    <div class="query">
      <div class="stack">
        <section class="card composer" aria-label="Editor">
          <Editor
            value={script}
            schema={schema.data}
            parameters={names ?? []}
            problem={problem}
            onChange={setScript}
            onRun={(text) => void runScript(text)}
            onRecall={(step) => setScript(history.recall(step, script))}
          />
          {showParameters && (
            <textarea
              aria-label="Parameters as JSON"
              placeholder={'{"name": "Ada", "limit": 25}'}
              spellcheck={false}
              rows={3}
              value={parameterText}
              onInput={(e) => editParameters(e.currentTarget.value)}
            />
          )}
          {!names && <Notice>Parameters must be a JSON object, such as {'{"name": "Ada"}'}.</Notice>}
          <footer class="row">
            <Select
              label="Database"
              value={database}
              options={named([...new Set([...session.databases, database])])}
              onChange={setDatabase}
            />
            <button class="quiet" aria-expanded={showParameters} onClick={() => setShowParameters(!showParameters)}>
              <Braces size={15} />
              Parameters{names?.length ? ` (${names.length})` : ""}
            </button>
            <button
              class="quiet"
              disabled={!script.trim() || !mayKeep(script) || saved.scripts.includes(script)}
              title={mayKeep(script) ? "A first line // like this is its name" : "It is too long or may hold a secret"}
              onClick={() => saved.add(script)}
            >
              <Star size={15} />
              Save
            </button>
            <span class="grow" />
            <small class="wide-only">
              {MODIFIER}+Enter to run · {MODIFIER}+↑ for history
            </small>
            <button class="primary" onClick={() => void runScript(script)}>
              <Play size={14} />
              Run
            </button>
          </footer>
        </section>
        {runs.map((run) => (
          <Frame
            key={run.traceId}
            run={run}
            composite={Object.hasOwn(session.composites, run.database)}
            onEdit={() => setScript(run.text)}
            onRerun={() => void runScript(run.text, run.database)}
            onClose={() => close(run)}
          />
        ))}
        {!runs.length && <Welcome onPick={setScript} />}
      </div>
      <Sidebar
        constituents={constituents}
        schema={schema}
        counts={counts.data}
        indexes={indexes.data}
        saved={saved}
        history={history.entries}
        onRun={loadAndRun}
        onRecall={setScript}
        onClearHistory={history.clear}
      />
    </div>
  );
}
