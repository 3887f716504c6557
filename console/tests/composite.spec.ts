import { expect, test } from "./fixtures";

test("a composite database can be queried, and shows its constituents", async ({ app, page }) => {
  await app.logIn();
  await app.run("CREATE COMPOSITE DATABASE mall WAIT; CREATE ALIAS mall.ports FOR DATABASE neo4j");
  try {
    const database = page.getByLabel("Database", { exact: true });
    await expect(database.getByRole("option", { name: "mall" })).toBeAttached();
    await database.selectOption("mall");
    await app.section("Constituents").getByRole("button", { name: "mall.ports" }).click();
    await expect(page.getByRole("main")).toContainText("USE `mall.ports` MATCH");
    await expect(page.getByRole("alert")).toHaveCount(0);
    await app.open("Cluster");
    await page.getByRole("button", { name: "mall", exact: true }).click();
    await expect(page.getByRole("row", { name: /^mall\.ports neo4j Online/ })).toBeVisible();
    await expect(page.getByRole("row", { name: /^mall Online Composite of 1 database/ })).toBeVisible();
  } finally {
    await app.open("Query");
    await app.run(":use system; DROP COMPOSITE DATABASE mall CASCADE ALIASES");
  }
});
