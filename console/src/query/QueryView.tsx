import { Braces, Play } from "lucide-preact";
import { useRef, useState } from "preact/hooks";
import type { Session } from "../api/console";
import { execute, randomHex } from "../api/cypher";
import { asApiError } from "../api/http";
import { usePoll, useStored } from "../ui/hooks";
import { named, Notice, Select } from "../ui/widgets";
import { Editor, type Problem } from "./Editor";
import { Frame, type Run } from "./Frame";
import { loadSchema } from "./schema";
import { Sidebar } from "./Sidebar";
import { errorPosition, splitStatements } from "./syntax";
import { Welcome } from "./Welcome";

const FRAMES_KEPT = 20;
const HISTORY_KEPT = 100;
const MODIFIER = navigator.userAgent.includes("Mac") ? "⌘" : "Ctrl";

/** Returns the keys of a JSON object, or undefined if the text is none. */
function parameterNames(json: string): string[] | undefined {
  try {
    return json.startsWith("{") ? Object.keys(JSON.parse(json) as object) : undefined;
  } catch {
    return undefined;
  }
}

function useHistory(user: string) {
  const [entries, store] = useStored<string[]>(`history.${user}`, []);
  const cursor = useRef({ index: -1, draft: "" });
  return {
    entries,
    clear: () => store([]),
    add(script: string) {
      cursor.current.index = -1;
      if (/password|secret|credential/i.test(script) || script.length > 20_000) return;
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
  const [showParameters, setShowParameters] = useState(false);
  const [runs, setRuns] = useState<Run[]>([]);
  const [problem, setProblem] = useState<Problem>();
  const history = useHistory(session.user);
  const schema = usePoll(() => loadSchema(database), 0, database);
  const parameters = parameterText.trim() || "{}";
  const names = parameterNames(parameters);

  async function runStatement(text: string, database: string, remaining: number): Promise<Run> {
    const run: Run = { database, text, parameters, remaining, traceId: randomHex(16), abort: new AbortController() };
    setRuns((all) => [run, ...all].filter((r, i) => i < FRAMES_KEPT || !(r.result ?? r.error)));
    const done = await execute(run, run.abort.signal).then(
      (result) => ({ ...run, result }),
      (error) => ({ ...run, error: asApiError(error) }),
    );
    setRuns((all) => all.map((r) => (r === run ? done : r)));
    return done;
  }

  async function runScript(script: string, target = database) {
    if (!names) return setShowParameters(true);
    const statements = splitStatements(script);
    if (!statements.length) return;
    history.add(script);
    setProblem(undefined);
    let updated = false;
    for (const [i, { text, offset }] of statements.entries()) {
      const { result, error } = await runStatement(text, target, statements.length - i - 1);
      if (error) {
        const position = errorPosition(text, error.message);
        if (position !== undefined)
          setProblem({ script, position: offset + position, message: error.message.split("\n")[0]! });
        break;
      }
      updated ||= Boolean(result?.counters?.containsUpdates);
      if (result?.counters?.containsSystemUpdates) onSystemUpdate();
    }
    if (updated || schema.error) schema.refresh();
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
              onInput={(e) => setParameterText(e.currentTarget.value)}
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
            onEdit={() => setScript(run.text)}
            onRerun={() => void runScript(run.text, run.database)}
            onClose={() => close(run)}
          />
        ))}
        {!runs.length && <Welcome onPick={setScript} />}
      </div>
      <Sidebar
        schema={schema}
        history={history.entries}
        onRun={loadAndRun}
        onRecall={setScript}
        onClearHistory={history.clear}
      />
    </div>
  );
}
