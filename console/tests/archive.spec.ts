import { renameSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "./fixtures";

test("the cluster view shows the window and lag of an archive and of its standby", async ({ app, page, demo }) => {
  const folder = join(demo.directory, "archive");
  const system = (statement: string) => demo.cypher(statement, "system");
  await app.logIn();
  await app.open("Cluster");
  try {
    await system(`CREATE DATABASE orders OPTIONS {archiveURI: 'file://${folder}'} WAIT`);
    await demo.cypher("CREATE (:Order)", "orders");
    await system(`CREATE REPLICA DATABASE spare OPTIONS {replicaConfig: {pullURI: 'file://${folder}'}} WAIT`);
    const archives = app.section("Archives"),
      standbys = app.section("Standbys"),
      databases = app.section("Databases");
    await expect(archives.getByRole("row", { name: /^orders Restorable [\d:]{8} [\d:]{8} 0 / })).toBeVisible();
    await expect(standbys.getByRole("row", { name: /^spare Following \d+ [\d:]{8} [\d.]+ [mµ]?s / })).toBeVisible();
    await expect(databases.getByRole("row", { name: /^spare Standby/ })).toBeVisible();
    await databases.getByRole("button", { name: "spare" }).click();
    await expect(app.group("Access to spare")).toContainText("Read only");

    renameSync(folder, folder + ".away");
    await demo.cypher("CREATE (:Order)", "orders");
    await expect(archives.getByRole("row", { name: /^orders Failing there is no archive/ })).toBeVisible();
    await expect(standbys.getByRole("row", { name: /^spare Not following/ })).toBeVisible();
    await expect(databases.getByRole("row", { name: /^spare Not following/ })).toBeVisible();
    await expect(page.getByRole("alert")).toHaveCount(0);
  } finally {
    await app.open("Query");
    await system("ALTER DATABASE orders IF EXISTS REMOVE OPTION archiveURI"); // it lacks a commit, so a drop is refused
    await app.run(":use system; DROP DATABASE spare IF EXISTS; DROP DATABASE orders IF EXISTS WAIT");
    await expect.poll(() => system("SHOW DATABASES YIELD name WHERE name IN ['orders', 'spare']")).toEqual([]);
  }
});
