// vite.config.ts turns a page of the manual into its tokens.
declare module "*.md" {
  const tokens: import("marked").MarkedToken[];
  export default tokens;
}
