// Photographs every view, wide and light as well as narrow and dark, and measures how a large graph draws.
import { join } from "node:path";
import { ROOT } from "./demo";
import { ENDLESS, expect, test } from "./fixtures";

test("every view", async ({ app, page, demo }) => {
  test.slow();
  app.expectedErrors = /status of 400/;
  async function shoot(name: string, forDocs = false) {
    for (const [width, scheme] of [
      [390, "dark"],
      [1366, "light"],
    ] as const) {
      await page.setViewportSize({ width, height: 860 });
      await page.evaluate((value) => (document.documentElement.style.colorScheme = value), scheme);
      await page.waitForTimeout(1200); // for layouts to settle
      await page.screenshot({ path: join(ROOT, `build/screenshots/${name}-${width}.png`) });
      expect.soft(await page.evaluate(() => document.documentElement.scrollWidth), name).toBeLessThanOrEqual(width);
    }
    if (forDocs) await page.screenshot({ path: join(ROOT, `docs/images/console-${name}.png`), fullPage: true });
  }
  await shoot("login");
  await app.logIn();
  await shoot("welcome");
  await app.run("MATCH p = ()-->()\nRETURN p LIMIT 100");
  await shoot("query", true);
  await app.run(
    "MATCH (s:Ship)-->(p) RETURN s.name, s.miles, properties(p) LIMIT 2; PROFILE MATCH (p:Port) RETURN count(p.name); RETURN missing",
  );
  await shoot("results");
  await demo.cypher("CREATE (:Order)-[:SHIPS_TO]->(:Depot)"); // a server's first insert also leases ids
  const frame = await app.run("MATCH (p:Port {name: 'Mumbai'}) CREATE (:Order {containers: 12})-[:SHIPS_TO]->(p)");
  await frame.getByRole("link", { name: "Open trace" }).click();
  await expect(app.group("Spans from")).toContainText("6 servers");
  await shoot("trace", true);
  demo.cypher(ENDLESS).catch(() => {});
  for (const view of ["Activity", "Traces", "Cluster"]) {
    await app.open(view);
    await shoot(view.toLowerCase(), view === "Cluster");
  }
  await app.section("Databases").getByRole("link", { name: "Charts" }).first().click();
  await expect(app.section("Commits per second")).toBeVisible({ timeout: 60_000 });
  await shoot("database");
  await app.section("Replicas").getByRole("link").first().click();
  await shoot("server", true);
  await app.open("Cluster");
  const leader = await app.group("Leader of neo4j").locator("strong").innerText();
  demo.control("kill", leader);
  await expect(app.group(leader)).toContainText("Unavailable");
  await expect(app.section("Problems")).toContainText("unavailable");
  await shoot("failover");
  await app.group(leader).getByRole("link").click();
  await shoot("server-down");
  await app.section("Problems").getByRole("link", { name: "How to fix this" }).first().click();
  await shoot("remedy");
  demo.control("start", leader);
  await demo.healthy();
});

test("2,000 nodes", async ({ app, page }) => {
  test.slow();
  await app.logIn();
  const frame = await app.run(`UNWIND range(0, 1999) AS i CREATE (n:Item {id: i}) WITH collect(n) AS items
    UNWIND range(1, 1999) AS i WITH items[i] AS a, items[i / 5] AS b CREATE p = (a)-[:PART_OF]->(b) RETURN p`);
  await frame.getByLabel("Graph of 2,000 nodes").focus();
  const devtools = await page.context().newCDPSession(page);
  for (const phase of ["layout", "zooming"]) {
    await devtools.send("Performance.enable", { timeDomain: "threadTicks" });
    const median = await frame.locator("canvas").evaluate(async (canvas, zooming) => {
      const times = [],
        { x, y, width, height } = canvas.getBoundingClientRect();
      for (let i = 0; i < 120; i++) {
        const began = performance.now();
        if (zooming)
          canvas.dispatchEvent(
            new WheelEvent("wheel", { deltaY: i < 60 ? -30 : 30, clientX: x + width / 2, clientY: y + height / 2 }),
          );
        await new Promise(requestAnimationFrame);
        times.push(performance.now() - began);
      }
      return times.sort((a, b) => a - b)[60]!;
    }, phase === "zooming");
    const { metrics } = await devtools.send("Performance.getMetrics");
    await devtools.send("Performance.disable");
    const cpu = (1000 * metrics.find((metric) => metric.name === "TaskDuration")!.value) / 120;
    console.log(`${phase}: median frame ${median.toFixed(0)} ms, mean main-thread CPU ${cpu.toFixed(0)} ms`);
  }
  await page.screenshot({ path: join(ROOT, "build/screenshots/large-graph.png") });
});
