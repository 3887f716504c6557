import { api, type Problem, type Session } from "../api/console";
import { databasePage } from "../cluster/Replicas";
import { usePoll } from "../ui/hooks";
import { Badge, Card, Failure } from "../ui/widgets";

const CONSEQUENCES_SHOWN = 8;

interface Props {
  session: Session;
  /** Keeps the causes for which it holds, or for one of whose consequences. */
  about?: (problem: Problem) => boolean;
}

/** What `graticule diagnose` would print. It takes no room while there is nothing. */
export function Problems({ session, about = () => true }: Props) {
  const { data, error } = usePoll(api.problems, 5000);
  const problems = data?.items.filter((p) => about(p) || p.consequences?.some(about)) ?? [];
  if (!problems.length && !error) return null;
  return (
    <Card title="Problems">
      {error && <Failure error={error} />}
      <ul class="problems">
        {problems.map((problem, i) => (
          <Cause key={i} session={session} problem={problem} />
        ))}
      </ul>
    </Card>
  );
}

function Cause({ session, problem }: { session: Session; problem: Problem }) {
  const consequences = problem.consequences ?? [];
  return (
    <li>
      <Badge tone={problem.severity === "critical" ? "bad" : "warn"}>{problem.severity}</Badge>
      <div>
        <strong>{problem.text}</strong>
        <ul class="muted">
          {consequences.slice(0, CONSEQUENCES_SHOWN).map((consequence, i) => (
            <li key={i}>{consequence.text}</li>
          ))}
          {consequences.length > CONSEQUENCES_SHOWN && <li>and {consequences.length - CONSEQUENCES_SHOWN} more</li>}
        </ul>
        <p>{problem.remedy.split("`").map((part, i) => (i % 2 ? <code key={i}>{part}</code> : part))}</p>
        <div class="row">
          <a href={`#/remedy/${problem.kind}`}>How to fix this</a>
          {session.servers
            .filter((s) => problem.servers?.includes(s.name))
            .map((s) => (
              <a key={s.id} href={`#/server/${s.id}`}>
                {s.name}
              </a>
            ))}
          {problem.databases?.map((name) => (
            <a key={name} href={databasePage(name)}>
              {name}
            </a>
          ))}
        </div>
      </div>
    </li>
  );
}
