import type { Completion, CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import { identifier } from "../api/values";
import type { Named, Schema } from "./schema";
import { KEYWORDS, tokenize } from "./syntax";

const names = (detail: string, all: Named[] = []): Completion[] =>
  all.map(({ name }) => ({ label: name, apply: identifier(name), detail }));

const callables = (all: Named[] = []): Completion[] =>
  all.map(({ name, signature }) => ({ label: name, info: signature }));

function innermostBracket(code: string): string | undefined {
  const open: string[] = [];
  for (const character of code) {
    if ("([{".includes(character)) open.push(character);
    else if (")]}".includes(character)) open.pop();
  }
  return open.at(-1);
}

/** Suggests what fits at the cursor, judging by the text before it. */
export function complete(
  context: CompletionContext,
  schema: Schema | undefined,
  parameters: string[],
): CompletionResult | null {
  const source = context.state.sliceDoc(0, context.pos);
  const last = tokenize(source).at(-1);
  if (last?.to === context.pos && ["string", "comment", "number"].includes(last.kind)) return null;

  const word = context.matchBefore(/[\p{L}\p{N}_]*/u)!;
  const dotted = context.matchBefore(/[\w.]*/)!;
  const before = source.slice(0, word.from);
  const bracket = innermostBracket(before);
  const offer = (options: Completion[], from = word.from) => ({ from, options });

  if (before.endsWith("$"))
    return offer(
      names(
        "parameter",
        parameters.map((name) => ({ name })),
      ),
    );
  if (context.matchBefore(/\bCALL\s+[\w.]*/i)) return offer(callables(schema?.procedures), dotted.from);
  if (/.[:|&]$/.test(before) && bracket !== "{")
    return offer(bracket === "[" ? names("type", schema?.types) : names("label", schema?.labels));
  if (before.endsWith(".")) {
    const functions = schema?.functions.filter((f) => f.name.startsWith(dotted.text));
    return functions?.length ? offer(callables(functions), dotted.from) : offer(names("property", schema?.keys));
  }
  if (word.text.length < 2 && !context.explicit) return null;
  return offer([
    ...(bracket === "{" ? names("property", schema?.keys) : []),
    ...KEYWORDS.map((label) => ({ label, boost: 1 })),
    ...callables(schema?.functions),
  ]);
}
