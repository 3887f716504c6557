import { Cypher } from "./Cypher";

const EXAMPLES = [
  {
    title: "Follow a commit",
    hint: "Write something, then open its trace to see it reach every region.",
    statement: "CREATE p = (:Person {name: 'Ada'})\n  -[:VISITED]->(:City {name: 'Turin'})\nRETURN p",
  },
  {
    title: "Explore the graph",
    hint: "Select a node for its properties; double-click it for its neighbours.",
    statement: "MATCH p = ()-->()\nRETURN p\nLIMIT 100",
  },
  {
    title: "Read a plan",
    hint: "PROFILE counts the rows and database hits of each operator.",
    statement: "PROFILE MATCH (n)-->(m)\nRETURN n.name, count(m) AS degree\nORDER BY degree DESC LIMIT 10",
  },
];

export function Welcome({ onPick }: { onPick: (statement: string) => void }) {
  return (
    <section class="welcome">
      <h1>Start with an example</h1>
      <div>
        {EXAMPLES.map(({ title, hint, statement }) => (
          <button key={title} class="card" onClick={() => onPick(statement)}>
            <strong>{title}</strong>
            <span class="muted">{hint}</span>
            <Cypher text={statement} />
          </button>
        ))}
      </div>
    </section>
  );
}
