import { PORT } from "./demo";
import { expect, test } from "./fixtures";

test("write, see the graph, follow the commit to six servers, and watch a failover", async ({ app, demo }) => {
  await app.logIn();
  const frame = await app.run("CREATE p = (:Person {name: 'Ada'})-[:VISITED]->(:City {name: 'Turin'}) RETURN p");
  await expect(frame.getByLabel("Graph of 2 nodes and 1 relationship")).toBeVisible();
  await expect(frame).toContainText("answered by eu-west-2");

  await frame.getByRole("link", { name: "Open trace" }).click();
  const waterfall = app.section("Waterfall");
  await expect(app.group("Spans from")).toContainText("6 servers");
  await expect(waterfall.getByRole("heading", { level: 2 })).toHaveCount(3);
  await expect(waterfall.getByText("readable at")).toHaveCount(3);
  for (const text of ["Quorum", "Answer", "http.run"]) await expect(waterfall).toContainText(text);

  await app.open("Cluster");
  await expect(app.group("Survives")).toContainText("Region loss");
  const leader = app.group("Leader of neo4j").locator("strong");
  let old = "";
  await expect.poll(async () => (old = await leader.innerText())).toMatch(/-1$/);
  demo.control("kill", old);
  await expect(app.group(old)).toContainText("Unavailable");
  await expect(leader).toHaveText(new RegExp(`^(?!${old}).*-1$`));
  await expect(app.section("Topology").getByText("Leader", { exact: true })).toHaveCount(1);
  await expect(app.section("Events")).toContainText(old);

  demo.control("start", old);
  await expect(app.group("Servers available")).toContainText("6 of 6");
  await demo.healthy();
});

test("a store copy shows its progress", async ({ app, page }) => {
  // A real copy of the sample graph is over between two polls.
  await page.route("**/db/system/query/v2", async (route) => {
    const text = await (await route.fetch()).text();
    const copying = '"secondary",false,"online","store copying","40 of 100 bytes (40%)"';
    await route.fulfill({ body: text.replace('"secondary",false,"online","online",""', copying) });
  });
  await app.logIn();
  await app.open("Cluster");
  await expect(page.getByLabel("Copy progress")).toHaveAttribute("value", "40");
  await page.unrouteAll({ behavior: "ignoreErrors" });
});

test("a console whose server dies offers the others, and recovers", async ({ app, page, demo }) => {
  app.expectedErrors = /Failed to load resource/;
  await page.goto(`http://localhost:${PORT + 5}`);
  await app.logIn();
  demo.control("kill", "ap-south-2");
  await expect(page.getByRole("alert").getByRole("link", { name: "eu-west-2" })).toHaveAttribute(
    "href",
    `${demo.url}/`,
  );
  demo.control("start", "ap-south-2");
  await expect(page.getByRole("alert")).toHaveCount(0);
});
