import {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  closeCompletion,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { bracketMatching } from "@codemirror/language";
import { setDiagnostics } from "@codemirror/lint";
import { Decoration, EditorView, keymap, lineNumbers, placeholder } from "@codemirror/view";
import { useLayoutEffect, useRef } from "preact/hooks";
import { useLatest } from "../ui/hooks";
import { complete } from "./completion";
import type { Schema } from "./schema";
import { tokenize } from "./syntax";

/** An error at a position of a script. It is shown while the editor holds that script. */
export interface Problem {
  script: string;
  position: number;
  message: string;
}

interface Props {
  value: string;
  schema?: Schema;
  parameters: string[];
  problem?: Problem;
  onChange: (value: string) => void;
  onRun: (script: string) => void;
  onRecall: (step: 1 | -1) => void;
}

const HIGHLIGHTED_LENGTH = 100_000;

const highlighting = EditorView.decorations.compute(["doc"], (state) => {
  const tokens = tokenize(state.sliceDoc(0, HIGHLIGHTED_LENGTH));
  return Decoration.set(tokens.map((t) => Decoration.mark({ class: `token-${t.kind}` }).range(t.from, t.to)));
});

/** Left to itself, Chromium keeps the colour of replaced text in an inline style, which the security policy forbids. */
const typingOverSelection = EditorView.domEventHandlers({
  beforeinput({ inputType, data }, view) {
    if (inputType !== "insertText" || !data || view.state.selection.main.empty) return false;
    view.dispatch(view.state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
    return true;
  },
});

function shortcut(key: string, action: (view: EditorView) => void) {
  return {
    key,
    run(view: EditorView) {
      closeCompletion(view);
      action(view);
      return true;
    },
  };
}

export function Editor(props: Props) {
  const { value, problem } = props;
  const parent = useRef<HTMLDivElement>(null);
  const editor = useRef<EditorView>(null);
  const latest = useLatest(props);

  useLayoutEffect(() => {
    const view = new EditorView({
      parent: parent.current!,
      extensions: [
        EditorView.cspNonce.of(document.getElementById("csp")?.nonce ?? ""),
        EditorView.contentAttributes.of({ "aria-label": "Cypher" }),
        EditorView.lineWrapping,
        EditorView.updateListener.of((update) => update.docChanged && latest.current.onChange(update.state.sliceDoc())),
        highlighting,
        typingOverSelection,
        lineNumbers(),
        history(),
        bracketMatching(),
        closeBrackets(),
        placeholder("MATCH (n) RETURN n LIMIT 25"),
        autocompletion({
          icons: false,
          override: [(context) => complete(context, latest.current.schema, latest.current.parameters)],
        }),
        keymap.of([
          shortcut("Mod-Enter", ({ state }) => latest.current.onRun(state.sliceDoc())),
          shortcut("Mod-ArrowUp", () => latest.current.onRecall(1)),
          shortcut("Mod-ArrowDown", () => latest.current.onRecall(-1)),
          { key: "Tab", run: acceptCompletion },
          ...closeBracketsKeymap,
          ...defaultKeymap,
          ...historyKeymap,
        ]),
      ],
    });
    editor.current = view;
    view.focus();
    return () => view.destroy();
  }, []);

  useLayoutEffect(() => {
    const view = editor.current!;
    if (value === view.state.sliceDoc()) return;
    const insert = view.state.toText(value);
    view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert }, selection: { anchor: insert.length } });
    view.focus();
  }, [value]);

  const shown = problem?.script === value ? problem : undefined;
  useLayoutEffect(() => {
    const view = editor.current!;
    if (!shown) return view.dispatch(setDiagnostics(view.state, []));
    const from = Math.min(shown.position, view.state.doc.length - 1);
    const to = Math.max(view.state.wordAt(from)?.to ?? 0, from + 1);
    view.dispatch(setDiagnostics(view.state, [{ from, to, severity: "error", message: shown.message }]));
  }, [shown]);

  return <div class="editor" ref={parent} />;
}
