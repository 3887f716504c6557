import { Badge, Card, Empty, Table } from "../ui/widgets";
import { isStandby, isStuck, type Replica } from "./state";

export const isComposite = (replicas: Replica[]) => replicas[0]?.type === "composite";

interface Constituent {
  alias: string;
  database?: string;
  replicas: Replica[];
}

/** The constituents of a composite, each with the replicas of its target. */
export function constituentsOf(composite: Replica, all: Replica[]): Constituent[] {
  return composite.constituents.map((alias) => {
    const replicas = all.filter((r) => r.aliases.includes(alias));
    return { alias, database: replicas[0]?.name, replicas };
  });
}

export function Health({ replicas }: { replicas: Replica[] }) {
  if (replicas.every((r) => r.requestedStatus === "offline")) return <Badge>Stopped</Badge>;
  if (isStandby(replicas)) {
    if (replicas.some(isStuck)) return <Badge tone="bad">Not following</Badge>;
  } else if (!isComposite(replicas) && !replicas.some((r) => r.writer)) return <Badge tone="bad">No leader</Badge>;
  return replicas.every((r) => r.currentStatus === "online") ? (
    <Badge tone="good">{isStandby(replicas) ? "Standby" : "Online"}</Badge>
  ) : (
    <Badge tone="warn">Degraded</Badge>
  );
}

interface Props {
  name: string;
  constituents: Constituent[];
  regionsOf: (replicas: Replica[]) => string;
  onSelect: (database: string) => void;
}

export function Constituents({ name, constituents, regionsOf, onSelect }: Props) {
  return (
    <Card title={`Constituents of ${name}`}>
      {constituents.length === 0 ? (
        <Empty title="No constituents" />
      ) : (
        <Table columns={["Constituent", "Database", "Status", "Stored in"]}>
          {constituents.map(({ alias, database, replicas }) => (
            <tr key={alias}>
              <td>{alias}</td>
              <td>
                {database && (
                  <button class="link" onClick={() => onSelect(database)}>
                    {database}
                  </button>
                )}
              </td>
              <td>{database && <Health replicas={replicas} />}</td>
              <td class="wrap">{regionsOf(replicas)}</td>
            </tr>
          ))}
        </Table>
      )}
    </Card>
  );
}
