import { expect, test } from "./fixtures";

test.beforeEach(({ app }) => app.logIn());

test(":param sets typed values in both forms, also within a script", async ({ app, page }) => {
  await page.getByRole("button", { name: "Parameters" }).click();
  await page.getByLabel("Parameters as JSON").fill('{"one": 1, "text": "replaced"}');
  await expect(await app.run(":param born => date('1815-12-10') // Ada")).toContainText("born => 1815-12-10");
  const frame = await app.run(`// a tutorial
:param {
  big: 9007199254740992 + $one, "text": 'a;b // <i>',
  others: [point({x: 1, y: 2}), duration('P1D'), 0.0 / 0.0, 1.0, datetime('2020-01-01T00:00[Europe/Rome]')]
}
:param \`the year\` => $born.year;
RETURN [$big, $text, $\`the year\`, $others[0].y, $others[1].days, $others[2], $others[3], $others[4].timezone] AS all`);
  await expect(frame).toContainText('[9007199254740993, "a;b // <i>", 1815, 2.0, 1, NaN, 1.0, "Europe/Rome"]');
  await expect(page.getByRole("button", { name: "Parameters (6)" })).toBeVisible();
  await expect((await app.run(":params {only: true}")).getByRole("status")).toHaveText("only => true");
  await expect((await app.run(":params")).getByRole("status")).toHaveText("only => true");
  await expect(await app.run(":param clear")).toContainText("No parameters are set");
});

test("a command that fails says why, changes nothing and stops its script", async ({ app, page }) => {
  app.expectedErrors = /status of 40[04]/;
  for (const [script, told] of [
    [":use nowhere\nCREATE (:Misplaced)", /1 further statement did not run/],
    [":param x => missing", /Variable `missing` not defined/],
    [":param x => COLLECT { MATCH (p:Port) RETURN p }", /cannot hold a node/],
    [":param x", /Write :param name =>/],
    [":play movies", /has no :play/],
  ] as const)
    await expect((await app.run(script)).locator("> :not(header)")).toContainText([told]);
  await expect(page.getByLabel("Database")).toHaveValue("neo4j");
  await expect(await app.run(":params")).toContainText("No parameters are set");
});

test(":use selects the database, and :clear closes the results", async ({ app, page, demo }) => {
  const frame = await app.run(
    ":use system\n:param name => 'tutorial'\nCREATE DATABASE $name WAIT;\n:use `Tutorial`\nCREATE (:Here)",
  );
  await expect(frame).toContainText("1 node created");
  await expect(page.getByLabel("Database")).toHaveValue("tutorial");
  await expect(await app.run("MATCH (n) RETURN 'found ' + count(n)")).toContainText("found 1");
  await expect(await app.run(":use")).toContainText("now run on neo4j");
  await app.run(":clear");
  await expect(page.getByRole("article")).toHaveCount(0);
  await demo.cypher("DROP DATABASE tutorial WAIT", "system");
});
