import { spawn } from "node:child_process";
import { join } from "node:path";
import { PORT, ROOT, stop } from "./demo";
import { expect, test } from "./fixtures";

test("a single server without authentication needs no login", async ({ app, page, demo }) => {
  const url = `http://localhost:${PORT + 37}`;
  const listeners = ["http", "bolt", "cluster"].map(
    (name, i) => `--set=server.${name}.listen_address=127.0.0.1:${PORT + 37 + i}`,
  );
  const server = spawn(join(ROOT, "bin/graticule"), ["server", `--data=${demo.directory}/single`, ...listeners], {
    env: { NEO4J_AUTH: "none" },
    stdio: "ignore",
  });
  try {
    await expect(async () => expect((await fetch(`${url}/db/neo4j/cluster/writable`)).ok).toBe(true)).toPass();
    await page.goto(url);
    const frame = await app.run("CREATE (n:Person {name: 'Ada'}) RETURN n");
    await frame.getByRole("link", { name: "Open trace" }).click();
    await expect(app.group("Spans from")).toContainText("1 server");
    await app.open("Cluster");
    await expect(app.group("Servers available")).toContainText("1 of 1");
    await app.open("Activity");
    await expect(page.getByRole("main")).toContainText("CREATE (n:Person {name: ?})");
    await expect(page.getByRole("alert")).toHaveCount(0);
  } finally {
    await page.close();
    await stop(server);
  }
});
