import { readFileSync } from "node:fs";
import { ENDLESS, expect, test } from "./fixtures";

test.beforeEach(({ app }) => app.logIn());

test("the first load is under 500 kB", async ({ page }) => {
  const bytes = await page.evaluate(() =>
    performance.getEntries().reduce((sum, entry) => sum + ((entry as PerformanceResourceTiming).transferSize ?? 0), 0),
  );
  expect(bytes).toBeGreaterThan(50_000);
  expect(bytes).toBeLessThan(500_000);
});

test("completion, plans and history", async ({ app, page }) => {
  await expect(app.section("Labels")).toContainText("Port");
  for (const [typed, offered] of [
    ["MATCH (p:Po", "Port"],
    ["MATCH ()-[:RO", "ROUTE"],
    ["RETURN r.mil", "miles"],
    ["CALL db.lab", "db.labels"],
  ] as const) {
    await app.type(typed);
    await expect(page.getByRole("listbox")).toContainText(offered);
  }
  await expect(await app.run("PROFILE MATCH (p:Port) RETURN p")).toContainText("NodeByLabelScan");
  await expect(await app.run("RETURN 'my password'")).toContainText("1 row");
  await page.reload();
  await app.editor.press("ControlOrMeta+ArrowUp");
  await expect(app.editor).toHaveText("PROFILE MATCH (p:Port) RETURN p");
});

test("a script stops at its first error, which is marked in place", async ({ app, page }) => {
  app.expectedErrors = /status of 400/;
  const frame = await app.run("RETURN ';';\nMATCH (n)\nRETURN missing; RETURN 3");
  await expect(page.locator(".cm-lintRange-error")).toHaveText("missing");
  await expect(frame).toContainText("1 further statement did not run");
});

test("parameters and exports keep every digit, and no cell is a formula", async ({ app, page }) => {
  await page.getByRole("button", { name: "Parameters" }).click();
  await page.getByLabel("Parameters as JSON").fill('{"big": -9007199254740993, "float": 1.0}');
  const frame = await app.run("RETURN $big AS a, $float AS b, '=1+1' AS `@c`");
  async function exported(name: string) {
    const [download] = await Promise.all([page.waitForEvent("download"), frame.getByRole("button", { name }).click()]);
    return readFileSync(await download.path(), "utf8");
  }
  expect(await exported("CSV")).toBe(`\uFEFF"a","b","'@c"\r\n-9007199254740993,1.0,"'=1+1"\r\n`);
  expect(await exported("JSON")).toContain('{"a":-9007199254740993,"b":1.0,"@c":"=1+1"}');
});

test("a node expands by mouse and by keyboard", async ({ app }) => {
  const graph = (await app.run("MATCH (s:Ship {name: 'Zenith'}) RETURN s")).getByRole("application");
  await expect(async () => {
    await graph.dblclick({ delay: 50 });
    await expect(graph).toHaveAccessibleName("Graph of 2 nodes and 1 relationship", { timeout: 2000 });
  }).toPass();
  for (const key of ["Escape", "ArrowRight", "ArrowRight", "Enter"]) await graph.press(key);
  await expect(graph).toHaveAccessibleName("Graph of 5 nodes and 4 relationships");
  const ports = await app.run("MATCH (p:Port) RETURN p");
  await expect(ports.getByRole("application")).toHaveAccessibleName("Graph of 12 nodes and 12 relationships");
});

test("long results are cut off, and their updates are whole", async ({ app, demo }) => {
  await expect(await app.run("UNWIND range(1, 1000000) AS i RETURN i")).toContainText("cut off after 5,000 rows");
  await expect(await app.run("UNWIND range(1, 7000) AS i CREATE (:Bulk) RETURN i")).toContainText(
    "7,000 nodes created",
  );
  expect(await demo.cypher("MATCH (n:Bulk) DELETE n RETURN count(*)")).toEqual([[7000]]);
});

test("cancelling ends the transaction on the server", async ({ app }) => {
  const frame = await app.run(ENDLESS);
  await app.open("Activity");
  await expect(app.section("Running transactions")).toContainText(ENDLESS);
  await app.open("Query");
  await frame.getByRole("button", { name: "Cancel" }).click();
  await expect(frame).toContainText("Cancelled");
  await app.open("Activity");
  await expect(app.section("Running transactions")).toContainText("No transaction is running");
});

test("a database on other servers is queried through this one", async ({ app, page, demo }) => {
  await demo.cypher("CREATE DATABASE elsewhere TOPOLOGY 1 PRIMARY 0 SECONDARIES WAIT", "system");
  await page.getByLabel("Database").selectOption("elsewhere");
  await expect(await app.run("CREATE (:Routed)")).toContainText(/answered by eu-west-2, executed on \S+-1/);
  await page.goto(`${demo.url}/#/traces?database=elsewhere&only=commits`);
  await expect(app.section("Transactions")).toContainText("CREATE (:Routed)");
  await demo.cypher("DROP DATABASE elsewhere WAIT", "system");
});
