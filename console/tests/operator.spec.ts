import { basicAuth } from "../src/api/http";
import { PASSWORD } from "./demo";
import { expect, test } from "./fixtures";

test.beforeEach(({ app }) => app.logIn());

test("a database and its servers have charts", async ({ app, page }) => {
  await app.open("Cluster");
  await app.section("Databases").getByRole("row", { name: "neo4j" }).getByRole("link", { name: "Charts" }).click();
  await expect(app.section("Commit latency, p99")).toContainText(/\d ms/, { timeout: 60_000 }); // the sample's traffic
  await expect(app.section("Commits per second").locator(".u-series")).toHaveCount(1 + 6);
  await app.section("Replicas").getByRole("link").first().click();
  await expect(app.section("Memory")).toContainText(/Process\s*[\d.]+ MB/);
  await expect(app.section("Links to other servers").getByRole("link")).toHaveCount(5);
  await page.goto(page.url().replace(/#.*/, "#/server/none"));
  await expect(page.getByText("no such server")).toBeVisible();
});

test("a lost server is one problem, which leads to its remedy", async ({ app, page, demo }) => {
  await app.open("Cluster");
  const leader = await app.group("Leader of neo4j").locator("strong").filter({ hasNotText: "None" }).innerText();
  demo.control("kill", leader);
  const first = app.section("Problems").getByRole("listitem").first();
  await expect(first).toContainText(`server ${leader} is unavailable`);
  await first.getByRole("link", { name: "How to fix this" }).click();
  await expect(page.getByRole("heading", { name: "Server is down" })).toBeVisible();
  await page.goBack();
  await expect(first).toContainText(`server ${leader} is unavailable`);
  demo.control("start", leader);
  await demo.healthy();
  await expect(page.getByText(`server ${leader} is unavailable`)).toBeHidden();
});

test("a lock wait names the holder, which can be ended", async ({ app, demo }) => {
  const update = "MATCH (p:Port {name: 'Mumbai'}) SET p.held = true";
  await fetch(`${demo.url}/db/neo4j/query/v2/tx`, {
    method: "POST",
    headers: { authorization: basicAuth("neo4j", PASSWORD), "Content-Type": "application/json" },
    body: JSON.stringify({ statement: `${update} // holder` }),
  });
  const waiter = demo.cypher(`${update} REMOVE p.held RETURN 'done'`);
  await app.open("Activity");
  const row = app.section("Lock waits").getByRole("row", { name: "REMOVE p.held" });
  await expect(row).toContainText("// holder");
  await row.getByRole("button", { name: "Terminate" }).click();
  await row.getByRole("button", { name: "Confirm" }).click();
  expect(await waiter).toEqual([["done"]]);
});

test("the sidebar counts, lists indexes and keeps saved statements", async ({ app, page, demo }) => {
  await app.run("CREATE INDEX kiwi FOR (k:Kiwi) ON (k.size); UNWIND [1, 2, 3] AS size CREATE (:Kiwi {size: size})");
  await expect(app.section("Labels").getByRole("button", { name: "Kiwi" })).toHaveText("Kiwi3");
  await app.section("Indexes").getByRole("button", { name: "Kiwi(size)" }).click();
  await expect(app.section("Indexes of neo4j")).toContainText("kiwi");

  await app.type("ALTER USER neo4j SET PASSWORD 'kept in the browser'");
  await expect(page.getByRole("button", { name: "Save" })).toBeDisabled();
  await app.type("// All <i>kiwis</i>\nMATCH (k:Kiwi) RETURN k");
  await page.getByRole("button", { name: "Save" }).click();
  await page.reload();
  await app.group("Saved").getByRole("button", { name: "All <i>kiwis</i>" }).click();
  await expect(app.editor).toContainText("MATCH (k:Kiwi)");
  await app.group("Saved").getByRole("button", { name: "Remove" }).click();
  await expect(app.group("Saved").getByRole("button")).toHaveCount(0);
  await demo.cypher("DROP INDEX kiwi");
  await demo.cypher("MATCH (k:Kiwi) DELETE k");
});

test("a chosen caption is drawn", async ({ app, page, demo }) => {
  const frame = await app.run("CREATE (f:Fig {name: 'Named', code: 'Coded'}) RETURN f");
  await page.evaluate(() => {
    CanvasRenderingContext2D.prototype.fillText = (text) => void (document.title = text);
  });
  await frame.getByText("Captions").click();
  await frame.getByLabel("Caption of Fig").selectOption("code");
  await expect(page).toHaveTitle("Coded");
  await demo.cypher("MATCH (f:Fig) DELETE f");
});
