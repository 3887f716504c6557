import { PORT } from "./demo";
import { ENDLESS, expect, test } from "./fixtures";

test.beforeEach(({ app }) => app.logIn());

test("terminate a transaction in another region, then find its trace", async ({ app, page, demo }) => {
  const outcome = demo.cypher(ENDLESS, "neo4j", `http://localhost:${PORT + 4}`).catch(String);
  await app.open("Activity");
  const row = app.section("Running transactions").getByRole("row").filter({ hasText: ENDLESS });
  await expect(row).toContainText("ap-south-1");
  await row.getByRole("button", { name: "Terminate" }).click();
  await row.getByRole("button", { name: "Confirm" }).click();
  expect(await outcome).toContain("Terminated");

  await app.section("Costliest statements").getByRole("link", { name: "apoc.util.sleep(?)" }).click();
  await page.getByLabel("Outcome").selectOption("Errors");
  await expect(app.section("Transactions")).toContainText("Terminated");
  await page.getByLabel("Region").selectOption("us-east");
  await expect(app.section("Transactions")).toContainText("No matching traces");
});

test("the latency chart leads to example traces", async ({ app, page }) => {
  await app.open("Traces");
  for (const region of ["eu-west", "us-east", "ap-south"])
    await expect(app.section("Commit latency")).toContainText(region);
  const plot = page.locator(".u-over");
  await plot.click({ position: { x: (await plot.boundingBox())!.width - 5, y: 50 } });
  await expect(page.getByRole("button", { name: "Around" })).toBeVisible();
  await app.section("Transactions").getByRole("link").first().click();
  await expect(app.section("Waterfall")).toContainText("tx.commit");
});

test("terminate an analytics job", async ({ app, demo }) => {
  await demo.cypher("CALL gds.graph.project('ring', 'Port', 'ROUTE')");
  const neverConverges = "{dampingFactor: 0.999999999, tolerance: 0.0, maxIterations: 2000000000, concurrency: 1}";
  const outcome = demo.cypher(`CALL gds.pageRank.stream('ring', ${neverConverges})`).catch(String);
  await app.open("Activity");
  const jobs = app.section("Analytics jobs");
  await expect(jobs).toContainText("gds.pageRank.stream");
  await jobs.getByRole("button", { name: "Terminate" }).click();
  await jobs.getByRole("button", { name: "Confirm" }).click();
  expect(await outcome).toContain("Terminated");
  await expect(jobs).toContainText("No job is running");
});
