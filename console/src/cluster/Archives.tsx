import { clock, duration } from "../ui/format";
import { usePoll } from "../ui/hooks";
import { Badge, Card, Failure, Table } from "../ui/widgets";
import { loadArchives, loadStandbys, type Archive, type Standby } from "./state";

const lag = (seconds: number | null) => (seconds === null ? "–" : duration(seconds * 1000));

/** The cluster's archives and standbys. It shows nothing without any, or to a user who may not list them. */
export function Archives() {
  const { data, error } = usePoll(() => Promise.all([loadArchives(), loadStandbys()]), 2000);
  if (!data) return null;
  const standbys = data[1].items;
  // The archive of a standby begins with its promotion.
  const archives = data[0].items.filter((a) => !standbys.some((s) => s.database === a.database));
  return (
    <>
      {error && archives.length + standbys.length > 0 && <Failure error={error} />}
      {archives.length > 0 && (
        <Card title="Archives">
          <Table columns={["Database", "Status", "Restorable from", "Last commit", "Lag", "Uploader", "Location"]}>
            {archives.map((archive) => (
              <ArchiveRow key={archive.database} {...archive} />
            ))}
          </Table>
        </Card>
      )}
      {standbys.length > 0 && (
        <Card title="Standbys">
          <Table columns={["Database", "Status", "Source transaction", "Last commit", "Lag", "Follows"]}>
            {standbys.map((standby) => (
              <StandbyRow key={standby.database} {...standby} />
            ))}
          </Table>
        </Card>
      )}
    </>
  );
}

function ArchiveHealth({ error, restorable, gaps }: Archive) {
  if (error) return <Badge tone="bad">Failing</Badge>;
  if (!restorable) return <Badge tone="warn">Uploading a base</Badge>;
  return gaps.length > 0 ? <Badge tone="warn">Has gaps</Badge> : <Badge tone="good">Restorable</Badge>;
}

function ArchiveRow(archive: Archive) {
  const { firstTime, lastTime, gaps } = archive;
  return (
    <tr>
      <td>{archive.database}</td>
      <td class="wrap">
        <ArchiveHealth {...archive} />{" "}
        <small>{archive.error ?? (gaps.length > 0 && `without transactions ${gaps.join(", ")}`)}</small>
      </td>
      <td>{firstTime ? clock(firstTime) : "–"}</td>
      <td>{lastTime ? clock(lastTime) : "–"}</td>
      <td>{lag(archive.lagSeconds)}</td>
      <td>{archive.uploader ?? "–"}</td>
      <td class="wrap">
        {archive.uri} {archive.encrypted && <Badge>Encrypted</Badge>}
      </td>
    </tr>
  );
}

function StandbyRow(standby: Standby) {
  return (
    <tr>
      <td>{standby.database}</td>
      <td class="wrap">
        {standby.error ? <Badge tone="bad">Not following</Badge> : <Badge tone="good">Following</Badge>}{" "}
        <small>{standby.error ?? (standby.sourceReadOnly && "the source is read-only")}</small>
      </td>
      <td>{standby.lastCommittedTxn ?? "–"}</td>
      <td>{standby.lastCommitTime ? clock(standby.lastCommitTime) : "–"}</td>
      <td>{lag(standby.lagSeconds)}</td>
      <td class="wrap">{standby.pullURI}</td>
    </tr>
  );
}
