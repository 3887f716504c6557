// e2e/signon starts the server and its identity providers, and runs these tests.
import { expect, test, type Page } from "@playwright/test";

const CONSOLE = process.env.SIGNON_CONSOLE!;

async function expectUser(page: Page, name: string): Promise<void> {
  await page.getByRole("textbox", { name: "Cypher" }).press("ControlOrMeta+a");
  await page.keyboard.insertText("SHOW CURRENT USER YIELD user RETURN 'I am ' + user AS who");
  await page.keyboard.press("ControlOrMeta+Enter");
  await expect(page.getByRole("article").first()).toContainText(`I am ${name}`);
}

test("logs in with PKCE, renews the token, and logs out", async ({ page }) => {
  const errors: string[] = [];
  page.on("pageerror", (error) => errors.push(error.message));
  page.on("console", (message) => /Content Security Policy/.test(message.text()) && errors.push(message.text()));
  await page.goto(`${CONSOLE}/#/activity`);
  await page.getByRole("button", { name: "Continue with Keycloak" }).click();
  await page.locator("#username").fill("ada");
  await page.locator("#password").fill(process.env.SIGNON_OIDC_PASSWORD!);
  const renewed = page.waitForResponse((r) => !!r.request().postData()?.includes("grant_type=refresh_token"));
  await page.locator("#kc-login").click();
  await expect(page.getByRole("banner")).toContainText("ada @");
  expect(page.url()).toBe(`${CONSOLE}/#/activity`);

  expect((await renewed).ok()).toBe(true);
  await page.getByRole("link", { name: "Query" }).click();
  await expectUser(page, "ada");

  await page.getByRole("button", { name: "Log out" }).click();
  await expect(page.getByRole("heading", { name: "Log in to Graticule" })).toBeVisible();
  expect(await page.evaluate(() => Object.keys(sessionStorage).filter((key) => /signon|cred/.test(key)))).toEqual([]);
  expect(errors).toEqual([]);
});

test("refuses a code that it has not asked for, and takes an LDAP password", async ({ page }) => {
  await page.goto(`${CONSOLE}/?code=forged&state=forged`);
  await expect(page.getByRole("alert")).toContainText("not started here");
  await page.getByLabel("User").fill("grace");
  await page.getByLabel("Password").fill(process.env.SIGNON_LDAP_PASSWORD!);
  await page.keyboard.press("Enter");
  await expectUser(page, "grace");
});
