import { lexer } from "marked";
import { defineConfig, type Plugin } from "vite";

/** force-graph adds style elements on import, which the content security policy forbids. query.css has its rules. */
const withoutInjectedStyles: Plugin = {
  name: "without-injected-styles",
  transform: (code, id) =>
    /node_modules\/(force-graph|float-tooltip)\//.test(id) ? code.replace(/^styleInject\(\w+\);$/m, "") : null,
};

/** Parses pages of the manual at build time, so that the bundle needs neither a parser nor innerHTML. */
const markdownTokens: Plugin = {
  name: "markdown-tokens",
  transform: (text, id) =>
    id.endsWith(".md")
      ? `export default ${JSON.stringify(lexer(text), (key, value: unknown) => (key === "raw" ? undefined : value))}`
      : null,
};

export default defineConfig({
  base: "/console/",
  plugins: [withoutInjectedStyles, markdownTokens],
  build: {
    outDir: "dist/app",
    // Older targets compile light-dark() away.
    cssTarget: ["chrome123", "firefox120", "safari17.5"],
    license: { fileName: "assets/licenses.txt" },
    // One bundle: an open page needs no further files when its server is upgraded.
    chunkSizeWarningLimit: 1000,
  },
});
