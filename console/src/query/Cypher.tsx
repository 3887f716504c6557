import { shorten } from "../ui/format";
import { tokenize } from "./syntax";

/** A highlighted, read-only statement. */
export function Cypher({ text }: { text: string }) {
  const source = shorten(text, 2000);
  const tokens = tokenize(source);
  return (
    <code class="cypher" title={source}>
      {tokens.flatMap(({ kind, from, to }, i) => [
        source.slice(tokens[i - 1]?.to ?? 0, from),
        <span class={`token-${kind}`}>{source.slice(from, to)}</span>,
      ])}
      {source.slice(tokens.at(-1)?.to ?? 0)}
    </code>
  );
}
