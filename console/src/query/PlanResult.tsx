import type { Plan } from "../api/cypher";
import { count } from "../ui/format";
import { Meter, Table } from "../ui/widgets";

/** Lists operators in Neo4j's order: the first input continues the trunk, and the others branch off above it. */
function flatten(plan: Plan, depth = 0): (Plan & { depth: number })[] {
  const [trunk, ...branches] = plan.children;
  return [
    { ...plan, depth },
    ...branches.flatMap((branch) => flatten(branch, depth + 1)),
    ...(trunk ? flatten(trunk, depth) : []),
  ];
}

export function PlanResult({ plan }: { plan: Plan }) {
  const operators = flatten(plan);
  const profiled = plan.records !== undefined;
  const mostHits = Math.max(...operators.map((o) => o.dbHits ?? 0));
  return (
    <Table columns={["Operator", "Details", "Estimated rows", ...(profiled ? ["Rows", "Database hits"] : [])]}>
      {operators.map((o, i) => (
        <tr key={i}>
          <td>
            <code class="muted">
              {"│ ".repeat(o.depth)}
              {i ? "↑" : "●"}{" "}
            </code>
            <strong>{o.operatorType.split("@")[0]}</strong>
          </td>
          <td class="wrap">
            <code>{o.arguments.Details}</code>
          </td>
          <td>{count(Math.round(o.arguments.EstimatedRows ?? 0))}</td>
          {profiled && <td>{count(o.records ?? 0)}</td>}
          {profiled && (
            <td>
              <Meter share={(o.dbHits ?? 0) / mostHits}>{count(o.dbHits ?? 0)}</Meter>
            </td>
          )}
        </tr>
      ))}
    </Table>
  );
}
