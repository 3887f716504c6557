/** Hands colours out in order of first use, so that a name has the same colour in every view. */
function palette(colors: string[]) {
  const assigned = new Map<string, string>();
  return (name: string): string => {
    const color = assigned.get(name) ?? colors[assigned.size % colors.length]!;
    assigned.set(name, color);
    return color;
  };
}

export const lineColors = ["#5b6cf0", "#e08a1e", "#d6569b", "#14a697", "#8f62e0", "#3b9fdc", "#86a324", "#a9744f"];

export const serverColor = palette(lineColors);

export const regionColor = palette([
  "#e08a1e",
  "#5b6cf0",
  "#14a697",
  "#d6569b",
  "#8f62e0",
  "#3b9fdc",
  "#86a324",
  "#a9744f",
]);

/** Light enough for dark captions in both themes. */
export const labelColor = palette([
  "#a5b4fc",
  "#fcc66d",
  "#6edcc4",
  "#f9a8d4",
  "#8fd3fb",
  "#bfe07a",
  "#fdab8f",
  "#d3b4fc",
]);

/** For canvases, which cannot read CSS variables. Legible on light and dark backgrounds. */
export const canvasColors = {
  text: "#7d8699",
  line: "#8a93a699",
  grid: "#8a93a626",
  caption: "#171b2b",
  selected: "#6474f5",
};

export const canvasFont = "Inter, system-ui, sans-serif";
