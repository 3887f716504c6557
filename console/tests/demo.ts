import { expect } from "@playwright/test";
import { execSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { basicAuth } from "../src/api/http";

export const ROOT = join(import.meta.dirname, "../..");
export const PASSWORD = "password123";
/** The first of 40 ports. The six servers' HTTP ports come first. */
export const PORT = Number(process.env.CONSOLE_TEST_PORT ?? 26400);

export async function stop(child: ChildProcess) {
  if (child.kill("SIGINT")) await once(child, "exit");
}

/** A running `graticule demo --sample`. */
export class Demo {
  readonly directory = mkdtempSync(join(tmpdir(), "console-"));
  private readonly env = { PATH: process.env.PATH, XDG_RUNTIME_DIR: this.directory };
  private readonly child: ChildProcess;
  private output = "";
  private bookmarks?: string[];

  constructor() {
    const flags = ["--sample", `--http-port=${PORT}`, `--bolt-port=${PORT + 10}`, `--cluster-port=${PORT + 20}`];
    this.child = spawn(join(ROOT, "bin/graticule"), ["demo", ...flags], { env: this.env });
    for (const stream of [this.child.stdout, this.child.stderr]) stream?.on("data", (data) => (this.output += data));
  }

  /** The console's address, as printed. */
  get url() {
    return /Console +(\S+)/.exec(this.output)![1]!;
  }

  /** Waits until all six replicas are online and one leads. */
  async healthy() {
    await expect.poll(() => this.output, { timeout: 90_000 }).toContain("Ctrl-C stops");
    const count = `SHOW DATABASE neo4j YIELD currentStatus, writer WHERE currentStatus = 'online'
      RETURN count(*), sum(toInteger(writer))`;
    await expect(async () => expect(await this.cypher(count, "system")).toEqual([[6, 1]])).toPass({ timeout: 60_000 });
  }

  /** Runs the command that the demo printed, in a shell and another directory. */
  control(verb: "kill" | "start", server: string) {
    const hint = new RegExp(`.* demo ${verb} `).exec(this.output)![0];
    execSync(hint + server, { env: this.env, cwd: this.directory });
  }

  async cypher(statement: string, database = "neo4j", url = this.url): Promise<unknown[][]> {
    const response = await fetch(`${url}/db/${database}/query/v2`, {
      method: "POST",
      headers: { authorization: basicAuth("neo4j", PASSWORD), "Content-Type": "application/json" },
      body: JSON.stringify({ statement, bookmarks: this.bookmarks }),
    });
    const body = (await response.json()) as { data: { values: unknown[][] }; bookmarks: string[]; errors?: unknown };
    if (body.errors) throw new Error(JSON.stringify(body.errors));
    this.bookmarks = body.bookmarks;
    return body.data.values;
  }

  async stop() {
    await stop(this.child);
    rmSync(this.directory, { recursive: true });
  }
}
