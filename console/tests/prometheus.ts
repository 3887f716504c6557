// Runs the queries of deploy/observability against a Prometheus that scrapes the demo.
import { spawn } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { basicAuth } from "../src/api/http";
import { PASSWORD, PORT, ROOT, stop, type Demo } from "./demo";
import { expect, test } from "./fixtures";

const ADDRESS = `127.0.0.1:${PORT + 30}`;
const DASHBOARDS = join(ROOT, "deploy/observability/grafana/dashboards");
const headers = { authorization: basicAuth("neo4j", PASSWORD) };

function startPrometheus(directory: string) {
  const targets = Array.from({ length: 6 }, (_, i) => `localhost:${PORT + i}`);
  const config = {
    global: { scrape_interval: "1s", evaluation_interval: "1s" },
    rule_files: [join(ROOT, "deploy/observability/prometheus/alerts.yml")],
    scrape_configs: [
      { job_name: "graticule", basic_auth: { username: "neo4j", password: PASSWORD }, static_configs: [{ targets }] },
    ],
  };
  writeFileSync(join(directory, "prometheus.yml"), JSON.stringify(config));
  const flags = [
    "--config.file=prometheus.yml",
    "--storage.tsdb.path=data",
    "--enable-feature=exemplar-storage",
    `--web.listen-address=${ADDRESS}`,
  ];
  return spawn("prometheus", flags, { cwd: directory, stdio: "ignore" });
}

async function ask<T>(route: string, query = ""): Promise<T> {
  const response = await fetch(`http://${ADDRESS}/api/v1/${route}?${new URLSearchParams({ query })}`);
  const { data, error } = (await response.json()) as { data: T; error?: string };
  expect(error, query).toBeUndefined();
  return data;
}

const fill = (expr: string, region = ".*", database = ".*") =>
  expr.replaceAll("$__rate_interval", "1m").replaceAll("$region", region).replaceAll("$database", database);

const series = async (query: string) => (await ask<{ result: unknown[] }>("query", query)).result;

/** Gives the counters of errors, conflicts and backups something to count. */
async function provoke(demo: Demo) {
  await expect(demo.cypher("RETURN 1 / 0")).rejects.toThrow();
  const increment = "MATCH (p:Port {name: 'Santos'}) SET p.calls = coalesce(p.calls, 0) + 1";
  await Promise.all([0, 2, 4].map((i) => demo.cypher(increment, "neo4j", `http://localhost:${PORT + i}`)));
  await (await fetch(`${demo.url}/db/neo4j/backup`, { headers })).arrayBuffer();
}

test("every dashboard query has data and obeys the filters, and exemplars name traces", async ({ demo }) => {
  const queries = readdirSync(DASHBOARDS)
    .flatMap(
      (name) =>
        (JSON.parse(readFileSync(join(DASHBOARDS, name), "utf8")) as { panels: { targets: { expr?: string }[] }[] })
          .panels,
    )
    .flatMap((panel) => panel.targets.flatMap((target) => target.expr ?? []));
  expect(queries.length).toBeGreaterThan(30);
  const prometheus = startPrometheus(demo.directory);
  try {
    await expect(async () => {
      await provoke(demo);
      for (const query of queries) expect(await series(fill(query)), query).not.toEqual([]);
      const { groups } = await ask<{ groups: { rules: { health: string }[] }[] }>("rules");
      expect(new Set(groups[0]?.rules.map((rule) => rule.health))).toEqual(new Set(["ok"]));
    }).toPass({ timeout: 60_000 });
    for (const query of queries) expect(await series(fill(query, "nowhere", "none")), query).toEqual([]);

    for (const histogram of ["graticule_commit_seconds_bucket", "graticule_statement_seconds_bucket"]) {
      const query = fill(queries.find((q) => q.includes(histogram))!);
      const found = await ask<{ exemplars: { labels: { trace_id: string } }[] }[]>("query_exemplars", query);
      const trace = await fetch(`${demo.url}/traces/${found[0]?.exemplars[0]?.labels.trace_id}`, { headers });
      expect(trace.status).toBe(200);
    }
  } finally {
    await stop(prometheus);
  }
});
