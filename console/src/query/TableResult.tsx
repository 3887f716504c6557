import { useMemo, useState } from "preact/hooks";
import { isFiniteNumber, literal, type Value } from "../api/values";
import { count, shorten } from "../ui/format";
import { Table } from "../ui/widgets";

const PAGE = 100;
const CELL_LENGTH = 500;

function Cell({ value }: { value: Value }) {
  const [whole, setWhole] = useState(false);
  const text = literal(value);
  return (
    <td class={value.$type === "Null" ? "muted" : isFiniteNumber(value) ? "token-number" : ""}>
      {whole ? text : shorten(text, CELL_LENGTH)}
      {!whole && text.length > CELL_LENGTH && (
        <button class="chip" onClick={() => setWhole(true)}>
          Show all
        </button>
      )}
    </td>
  );
}

export function TableResult({ fields, rows }: { fields: string[]; rows: Value[][] }) {
  const [first, setFirst] = useState(0);
  const last = Math.min(first + PAGE, rows.length);
  // Memoised, or every keystroke in the editor would render all tables again.
  const page = useMemo(
    () =>
      rows.slice(first, last).map((row, i) => (
        <tr key={first + i}>
          {row.map((value, j) => (
            <Cell key={j} value={value} />
          ))}
        </tr>
      )),
    [rows, first],
  );
  return (
    <div class="rows">
      <Table key={first} columns={fields}>
        {page}
      </Table>
      {rows.length > PAGE && (
        <div class="toolbar">
          <small class="grow">
            Rows {count(first + 1)}–{count(last)} of {count(rows.length)}
          </small>
          <button disabled={first === 0} onClick={() => setFirst(first - PAGE)}>
            Previous
          </button>
          <button disabled={last === rows.length} onClick={() => setFirst(last)}>
            Next
          </button>
        </div>
      )}
    </div>
  );
}
