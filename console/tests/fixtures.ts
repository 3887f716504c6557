import { test as base, expect, type Page } from "@playwright/test";
import { Demo, PASSWORD } from "./demo";

export { expect };

/** The console as a user operates it. */
class Console {
  /** Chromium logs every failed request. A test that provokes some names them here. */
  expectedErrors?: RegExp;

  constructor(private readonly page: Page) {}

  async submitLogin(user: string, password: string) {
    await this.page.getByLabel("User").fill(user);
    await this.page.getByLabel("Password").fill(password);
    await this.page.keyboard.press("Enter");
  }

  async logIn(user = "neo4j") {
    await this.submitLogin(user, PASSWORD);
    await expect(this.editor).toBeVisible();
  }

  get editor() {
    return this.page.getByRole("textbox", { name: "Cypher" });
  }

  async type(text: string) {
    await this.editor.press("ControlOrMeta+a");
    await this.page.keyboard.insertText(text);
  }

  /** Starts a script and returns the newest result frame. */
  async run(script: string) {
    const frames = this.page.getByRole("article");
    const before = await frames.count();
    await this.type(script);
    await this.editor.press("ControlOrMeta+Enter");
    await expect(frames).not.toHaveCount(before);
    return frames.first();
  }

  open(view: string) {
    return this.page.getByRole("navigation").getByRole("link", { name: view }).click();
  }

  section(name: string) {
    return this.page.getByRole("region", { name, exact: true });
  }

  group(name: string) {
    return this.page.getByRole("group", { name, exact: true });
  }
}

export const test = base.extend<{ app: Console }, { demo: Demo }>({
  demo: [
    // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern.
    async ({}, use) => {
      const demo = new Demo();
      try {
        await demo.healthy();
        await use(demo);
      } finally {
        await demo.stop();
      }
    },
    { scope: "worker", timeout: 180_000 },
  ],
  // Fails the test on any browser error, policy violation, dialog or request to another origin.
  app: async ({ page, demo }, use) => {
    const app = new Console(page);
    const errors: string[] = [];
    page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
    page.on("pageerror", (error) => errors.push(error.stack ?? error.message));
    page.on("dialog", (dialog) => errors.push(`dialog: ${dialog.message()}`));
    page.on(
      "request",
      (r) => r.isNavigationRequest() || r.url().includes(new URL(page.url()).origin) || errors.push(r.url()),
    );
    await page.goto(demo.url);
    await use(app);
    expect(errors.filter((error) => !app.expectedErrors?.test(error))).toEqual([]);
  },
});

/** Runs until it is ended, at no cost in CPU. */
export const ENDLESS = "CALL apoc.util.sleep(600000)";
