import type { Session } from "../api/console";
import { plural } from "../ui/format";
import { Badge, Card, Table } from "../ui/widgets";
import type { Replica } from "./state";

export const databasePage = (name: string) => `#/database/${encodeURIComponent(name)}`;

interface Props {
  session: Session;
  replicas: Replica[];
  /** What tells the rows apart. */
  by: "server" | "database";
}

export function Replicas({ session, replicas, by }: Props) {
  function link(replica: Replica) {
    if (by === "database") return <a href={databasePage(replica.name)}>{replica.name}</a>;
    const server = session.servers.find((s) => s.id === replica.serverID);
    return server ? <a href={`#/server/${server.id}`}>{server.name}</a> : replica.address;
  }
  return (
    <Card title="Replicas">
      <Table columns={[by === "server" ? "Server" : "Database", "Role", "Status", "Behind", "Message"]}>
        {replicas.map((r) => (
          <tr key={r.name + r.serverID}>
            <td>{link(r)}</td>
            <td>{r.writer ? <Badge tone="accent">Leader</Badge> : r.role}</td>
            <td>
              <Badge tone={r.currentStatus === r.requestedStatus ? "good" : "warn"}>{r.currentStatus}</Badge>
            </td>
            <td>{r.replicationLag === null ? "–" : plural(Math.abs(r.replicationLag), "entry", "entries")}</td>
            <td class="wrap">{r.statusMessage}</td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
