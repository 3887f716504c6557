import type { MarkedToken, Token } from "marked";
import type { ComponentChildren } from "preact";
import page from "../../../docs/troubleshooting.md";
import { Empty, Table } from "../ui/widgets";

const anchorOf = (token: MarkedToken) => token.type === "heading" && token.text.toLowerCase().replaceAll(" ", "-");

/** One section of the manual's troubleshooting page, which is bundled because a server may have no way out. */
export function RemedyView({ kind }: { kind: string }) {
  const start = page.findIndex((token) => anchorOf(token) === kind);
  if (start < 0) return <Empty title="The manual has no such section" />;
  const end = page.findIndex((token, i) => i > start && token.type === "heading");
  return (
    <div class="page">
      <article class="card remedy">
        {render(page.slice(start, end < 0 ? undefined : end))}
        <small>From docs/troubleshooting.md.</small>
      </article>
    </div>
  );
}

function render(tokens: Token[]): ComponentChildren {
  return (tokens as MarkedToken[]).map((token) => {
    switch (token.type) {
      case "heading":
        return <h1>{token.text}</h1>;
      case "paragraph":
        return <p>{render(token.tokens)}</p>;
      case "code":
        return <pre>{token.text}</pre>;
      case "codespan":
        return <code>{token.text}</code>;
      case "link":
        if (token.href.startsWith("#")) return <a href={`#/remedy/${token.href.slice(1)}`}>{render(token.tokens)}</a>;
        return [render(token.tokens), <small> (docs/{token.href.split("#")[0]})</small>];
      case "table":
        return (
          <Table columns={token.header.map((cell) => cell.text)}>
            {token.rows.map((row) => (
              <tr>
                {row.map((cell) => (
                  <td class="wrap">{render(cell.tokens)}</td>
                ))}
              </tr>
            ))}
          </Table>
        );
      default:
        return "text" in token && token.text;
    }
  });
}
