import { useState } from "preact/hooks";
import { api, type Session, type Transaction } from "../api/console";
import { readRecords } from "../api/cypher";
import { asApiError } from "../api/http";
import { Cypher } from "../query/Cypher";
import { count, duration } from "../ui/format";
import { usePoll } from "../ui/hooks";
import { Badge, Card, Empty, Listing, Meter, named, Notice, Region, Segments, Select, Table } from "../ui/widgets";

interface Props {
  database: string;
}

export function ActivityView({ session }: { session: Session }) {
  const [database, setDatabase] = useState("");
  return (
    <div class="page">
      <header class="row">
        <h1 class="grow">Activity</h1>
        <Select
          label="Database"
          value={database}
          options={[["", "All databases"], ...named(session.databases)]}
          onChange={setDatabase}
        />
      </header>
      <Transactions database={database} />
      {session.home !== "system" && <Jobs database={database} home={session.home} />}
      <Statements database={database} />
    </div>
  );
}

function Transactions({ database }: Props) {
  const running = usePoll(() => api.transactions({ database }), 2000, database);
  return (
    <>
      <LockWaits transactions={running.data?.items ?? []} onDone={running.refresh} />
      <Card title="Running transactions">
        <Listing of={running} empty={<Empty title="No transaction is running" />}>
          {(items) => (
            <Table columns={["Statement", "Status", "Elapsed", "Database", "User", "Server", "Action"]}>
              {items.map((t) => (
                <tr key={t.server + t.id}>
                  <td class="fill">
                    <Cypher text={t.statement} />
                    <small>{t.id}</small>
                  </td>
                  <td>
                    <Badge tone={t.status === "Running" ? "good" : "warn"}>{t.status}</Badge>
                  </td>
                  <td>{duration(t.elapsedMillis)}</td>
                  <td>{t.database}</td>
                  <td>{t.user}</td>
                  <td>
                    <Region name={t.region}>{t.server}</Region>
                  </td>
                  <TerminateCell server={t.server} id={t.id} onDone={running.refresh} />
                </tr>
              ))}
            </Table>
          )}
        </Listing>
      </Card>
    </>
  );
}

/** Who waits for whom, the longest wait first. A holder that waits itself has a row of its own. */
function LockWaits({ transactions, onDone }: { transactions: Transaction[]; onDone: () => void }) {
  const waiting = transactions.filter((t) => t.blockedBy).sort((a, b) => b.waitMillis! - a.waitMillis!);
  if (!waiting.length) return null;
  return (
    <Card title="Lock waits">
      <Table columns={["Waiting", "For", "Holder of the lock", "Holder is", "Server", "End the holder"]}>
        {waiting.map((t) => {
          const holder = transactions.find((other) => other.server === t.server && other.id === t.blockedBy);
          return (
            <tr key={t.server + t.id}>
              <td class="half">
                <Cypher text={t.statement} />
                <small>
                  {t.id} of {t.user}
                </small>
              </td>
              <td>{duration(t.waitMillis ?? 0)}</td>
              <td class="half">
                {holder && <Cypher text={holder.statement} />}
                <small>
                  {t.blockedBy}
                  {holder && ` of ${holder.user}, open for ${duration(holder.elapsedMillis)}`}
                </small>
              </td>
              <td>{holder && <Badge tone="warn">{holder.blockedBy ? "Waiting too" : holder.status}</Badge>}</td>
              <td>
                <Region name={t.region}>{t.server}</Region>
              </td>
              <TerminateCell key={t.blockedBy} server={t.server} id={t.blockedBy!} onDone={onDone} />
            </tr>
          );
        })}
      </Table>
    </Card>
  );
}

/** A row of gds.listProgress(), which covers all servers and databases. */
type Job = Record<
  "jobId" | "taskName" | "progress" | "status" | "elapsedTime" | "username" | "server" | "transactionId",
  string
>;

function Jobs({ database, home }: Props & { home: string }) {
  async function load() {
    const all = await readRecords<Job>(home, "CALL gds.listProgress()");
    return { items: all.filter((job) => !database || job.transactionId.startsWith(`${database}-transaction-`)) };
  }
  const jobs = usePoll(load, 2000, database);
  return (
    <Card title="Analytics jobs">
      <Listing of={jobs} empty={<Empty title="No job is running">Graph algorithms show their progress here.</Empty>}>
        {(items) => (
          <Table columns={["Task", "Progress", "Elapsed", "User", "Server", "Action"]}>
            {items.map((job) => (
              <tr key={job.server + job.jobId}>
                <td class="fill">
                  <Cypher text={job.taskName} />
                  <small>{job.transactionId}</small>
                </td>
                <td>
                  {job.status === "PENDING" ? (
                    <Badge>Queued</Badge>
                  ) : (
                    <Meter share={parseFloat(job.progress) / 100}>{job.progress}</Meter>
                  )}
                </td>
                <td>{job.elapsedTime}</td>
                <td>{job.username}</td>
                <td>{job.server}</td>
                <TerminateCell server={job.server} id={job.transactionId} onDone={jobs.refresh} />
              </tr>
            ))}
          </Table>
        )}
      </Listing>
    </Card>
  );
}

function TerminateCell({ server, id, onDone }: { server: string; id: string; onDone: () => void }) {
  const [confirming, setConfirming] = useState(false);
  const [error, setError] = useState("");
  function click() {
    setConfirming(!confirming);
    if (confirming) api.terminate(server, id).then(onDone, (e) => setError(asApiError(e).message));
  }
  return (
    <td>
      <button class={confirming ? "bad" : ""} onClick={click} onBlur={() => setConfirming(false)}>
        {confirming ? "Confirm" : "Terminate"}
      </button>
      {error && <Notice tone="bad">{error}</Notice>}
    </td>
  );
}

function Statements({ database }: Props) {
  const [order, setOrder] = useState("total");
  const statements = usePoll(() => api.statements({ database, order }), 5000, `${order} ${database}`);
  const orders = Object.entries({
    total: "Total time",
    mean: "Mean",
    max: "Max",
    calls: "Calls",
    failures: "Failures",
  });
  const costliest = Math.max(...(statements.data?.items ?? []).map((s) => s.totalMicros));
  return (
    <Card
      title="Costliest statements"
      actions={<Segments label="Order by" value={order} options={orders} onChange={setOrder} />}
    >
      <Listing of={statements} empty={<Empty title="No statements yet" />}>
        {(items) => (
          <Table columns={["Fingerprint", "Total time", "Mean", "Max", "Calls", "Rows", "Failures", "Database"]}>
            {items.map((s) => (
              <tr key={s.database + s.fingerprint}>
                <td class="fill">
                  <a href={`#/traces?${new URLSearchParams({ database: s.database, text: s.fingerprint })}`}>
                    <Cypher text={s.statement} />
                  </a>
                </td>
                <td>
                  <Meter share={s.totalMicros / costliest}>{duration(s.totalMicros / 1000)}</Meter>
                </td>
                <td>{duration(s.totalMicros / s.calls / 1000)}</td>
                <td>{duration(s.maxMicros / 1000)}</td>
                <td>{count(s.calls)}</td>
                <td>{count(s.rows)}</td>
                <td>{s.failures ? <Badge tone="bad">{count(s.failures)}</Badge> : 0}</td>
                <td>{s.database}</td>
              </tr>
            ))}
          </Table>
        )}
      </Listing>
      <footer>Counted without sampling since each server started. Select a statement for its traces.</footer>
    </Card>
  );
}
