import { identifier } from "../src/api/values";
import { PASSWORD } from "./demo";
import { expect, test } from "./fixtures";

test("a new user must change the password, and can log out", async ({ app, page, demo }) => {
  app.expectedErrors = /status of 401/;
  await demo.cypher("CREATE USER newcomer SET PASSWORD 'initial-password'", "system");
  await app.submitLogin("newcomer", "wrong");
  await expect(page.getByRole("alert")).toContainText("Invalid credential");
  await app.submitLogin("newcomer", "initial-password");
  for (const label of ["New password", "Repeat it"]) await page.getByLabel(label).fill("grüße:aus-東京");
  await page.keyboard.press("Enter");
  await expect(await app.run("RETURN 1")).toContainText("1 row");
  await page.getByRole("button", { name: "Log out" }).click();
  await expect(page.getByRole("button", { name: "Log in" })).toBeVisible();
  expect(await page.evaluate(() => sessionStorage.length)).toBe(0);
});

test("markup stays text", async ({ app, page }) => {
  app.expectedErrors = /status of 400/;
  const markup = "<img src=x onerror=alert(1)>",
    name = identifier(markup);
  const injected = page.locator("main img");
  await app.logIn();
  await expect((await app.run(`RETURN ${name}`)).getByRole("alert")).toContainText(markup);
  const frame = await app.run(
    `CREATE p = (n:${name} {name: '${markup}', ${name}: 1})-[:${name}]->(n) RETURN p AS ${name}`,
  );
  await frame.getByRole("application").hover();
  await frame.getByRole("application").press("ArrowRight");
  await expect(frame.getByRole("definition").filter({ hasText: markup })).toBeVisible();
  await expect(injected).toHaveCount(0);
  await frame.getByRole("button", { name: "Table" }).click();
  await expect(frame.getByRole("columnheader")).toHaveText(markup);
  for (const [view, section] of [
    ["Query", "Labels"],
    ["Traces", "Transactions"],
    ["Activity", "Costliest statements"],
  ] as const) {
    await app.open(view);
    await expect(app.section(section)).toContainText(markup);
    await expect(injected).toHaveCount(0);
  }
});

test("a label stays a name in the statement made for it", async ({ app, page, demo }) => {
  const labels = ["a`) RETURN 1 //", "b\\u0060) RETURN 1 //", "c\\\\u0060;d\\"];
  await demo.cypher(`UNWIND ${JSON.stringify(labels)} AS label CREATE (:$(label))`);
  await app.logIn();
  for (const name of labels) {
    await app.section("Labels").getByRole("button", { name, exact: true }).click();
    await expect(page.getByRole("article").first().locator(".chip")).toHaveText(name);
  }
});

test("a restricted user sees nothing of other databases", async ({ app, page, demo }) => {
  for (const command of [
    "CREATE DATABASE payroll TOPOLOGY 3 PRIMARIES 3 SECONDARIES WAIT",
    `CREATE USER clerk SET PASSWORD '${PASSWORD}' CHANGE NOT REQUIRED`,
  ])
    await demo.cypher(command, "system");
  await demo.cypher("CREATE (:Salary)", "payroll");
  let received = "";
  page.on(
    "response",
    (response) =>
      void response.text().then(
        (text) => (received += text),
        () => {},
      ),
  );

  await app.logIn("clerk");
  await expect(await app.run("RETURN 1 AS mine")).toContainText("1 row");
  await app.open("Cluster");
  await expect(app.section("Databases")).toContainText("loss");
  await expect(app.section("Databases").getByRole("button")).toHaveText(["neo4j", "system"]);
  await expect(page.getByText("need the SHOW SERVERS privilege")).toBeVisible();
  for (const [view, section] of [
    ["Traces", "Transactions"],
    ["Activity", "Costliest statements"],
  ] as const) {
    await app.open(view);
    await expect(app.section(section)).toContainText("RETURN ? AS mine");
  }
  expect(received).toContain("AS mine");
  expect(received.match(/.{0,80}(payroll|Salary|\$ship).{0,80}/)?.[0]).toBeUndefined();
});
