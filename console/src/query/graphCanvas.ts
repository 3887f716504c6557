import { forceLink, forceManyBody, forceX, forceY } from "d3-force";
import ForceGraph from "force-graph";
import { canvasColors, canvasFont, labelColor } from "../ui/colors";
import { shorten } from "../ui/format";
import type { Entity, GraphModel, Link, Vertex } from "./graphModel";

const RADIUS = 25;
/** Below this zoom text is unreadable, so captions and arrows are not drawn. */
const DETAIL_ZOOM = 0.45;
const DOUBLE_CLICK_MS = 400;

interface Handlers {
  onSelect: (entity?: Vertex | Link) => void;
  onExpand: (node: Vertex) => void;
}

/** Draws a model with a force layout. The view follows the layout until the user takes over. */
export class GraphCanvas {
  private readonly graph: ForceGraph<Vertex, Link>;
  private readonly observers: (ResizeObserver | IntersectionObserver)[];
  private selected?: Entity;
  private following = true;
  private viewport = new DOMRect();
  private lastClick = { id: "", time: 0 };

  constructor(
    element: HTMLElement,
    private readonly model: GraphModel,
    private readonly handlers: Handlers,
  ) {
    const graph = (this.graph = new ForceGraph<Vertex, Link>(element));
    const small = model.nodes.size < 200;
    graph
      .width(element.clientWidth)
      .height(element.clientHeight)
      .nodeRelSize(RADIUS)
      .nodeLabel(() => "") // tooltips would be parsed as HTML
      .linkLabel(() => "")
      .nodeCanvasObject((node, context, zoom) => this.drawNode(node, context, zoom))
      .linkColor((link) => (link === this.selected ? canvasColors.selected : canvasColors.line))
      .linkCurvature("curvature")
      .linkDirectionalArrowLength((link) => (this.showsDetail(link.target) ? 8 : 0))
      .linkDirectionalArrowRelPos(1)
      .linkCanvasObjectMode(() => "after")
      .linkCanvasObject((link, context) => this.drawType(link, context))
      .d3Force("center", null)
      .d3Force("link", forceLink().distance(100))
      .d3Force(
        "charge",
        forceManyBody()
          .strength(-900)
          .theta(small ? 0.7 : 1.3),
      )
      .d3Force("x", forceX().strength(element.clientWidth > element.clientHeight ? 0.035 : 0.12))
      .d3Force("y", forceY().strength(0.12))
      .d3AlphaDecay(small ? 0.02 : 0.04)
      .d3VelocityDecay(0.3)
      .d3AlphaMin(0.01)
      .warmupTicks(small ? 150 : 0)
      .maxZoom(5)
      .enableZoomInteraction(() => element === document.activeElement) // otherwise the wheel scrolls the page
      .onRenderFramePre(() => this.measureViewport())
      .onEngineTick(() => this.following && this.fit())
      .onNodeClick((node, event) => this.click(node, event.timeStamp))
      .onNodeDragEnd((node) => Object.assign(node, { fx: node.x, fy: node.y }))
      .onLinkClick((link) => handlers.onSelect(link))
      .onBackgroundClick(() => handlers.onSelect());
    element.addEventListener("pointerdown", () => {
      this.following = false;
      element.focus({ preventScroll: true });
    });
    this.observers = [
      new ResizeObserver(() => {
        if (!element.clientWidth) return;
        graph.width(element.clientWidth).height(element.clientHeight);
        if (this.following) this.fit();
      }),
      new IntersectionObserver((entries) =>
        entries.at(-1)?.isIntersecting ? graph.resumeAnimation() : graph.pauseAnimation(),
      ),
    ];
    this.observers.forEach((observer) => observer.observe(element));
    this.update();
  }

  update() {
    this.following = true;
    this.graph.graphData({ nodes: [...this.model.nodes.values()], links: [...this.model.links.values()] });
  }

  select(entity?: Entity) {
    this.selected = entity;
    this.graph.nodeRelSize(RADIUS); // setting a property requests a redraw
  }

  center(node: Vertex) {
    this.following = false;
    this.graph.centerAt(node.x, node.y, 150);
  }

  zoom(factor: number) {
    this.following = false;
    this.graph.zoom(this.graph.zoom() * factor, 150);
  }

  fit() {
    const box = this.graph.getGraphBbox();
    if (!Number.isFinite(box?.x[0])) return; // not laid out yet
    const [left, right] = box.x,
      [top, bottom] = box.y;
    this.graph.centerAt((left + right) / 2, (top + bottom) / 2);
    this.graph.zoom(
      Math.min(1.4, (this.graph.width() - 40) / (right - left), (this.graph.height() - 40) / (bottom - top)),
    );
  }

  destroy() {
    this.observers.forEach((observer) => observer.disconnect());
    this.graph._destructor();
  }

  private click(node: Vertex, time: number) {
    this.handlers.onSelect(node);
    if (node.id === this.lastClick.id && time - this.lastClick.time < DOUBLE_CLICK_MS) this.handlers.onExpand(node);
    this.lastClick = { id: node.id, time };
  }

  /** Notes the area in which details are drawn in this frame. */
  private measureViewport() {
    const { graph } = this;
    const from = graph.screen2GraphCoords(-100, -100),
      to = graph.screen2GraphCoords(graph.width() + 100, graph.height() + 100);
    this.viewport =
      graph.zoom() < DETAIL_ZOOM ? new DOMRect() : new DOMRect(from.x, from.y, to.x - from.x, to.y - from.y);
  }

  private showsDetail({ x = 0, y = 0 }: { x?: number; y?: number }) {
    return x > this.viewport.left && x < this.viewport.right && y > this.viewport.top && y < this.viewport.bottom;
  }

  private drawNode(node: Vertex, context: CanvasRenderingContext2D, zoom: number) {
    const { x = 0, y = 0 } = node;
    context.beginPath();
    context.arc(x, y, Math.max(RADIUS, 2 / zoom), 0, 2 * Math.PI);
    context.fillStyle = labelColor(node.names[0] ?? "");
    context.fill();
    if (node === this.selected) {
      context.strokeStyle = canvasColors.selected;
      context.lineWidth = 3 / zoom;
      context.stroke();
    }
    if (!this.showsDetail(node)) return;
    const [first = "", ...rest] = node.caption.slice(0, 40).split(" ");
    const lines = rest.length ? [first, rest.join(" ")] : [first];
    setText(context, 10, canvasColors.caption);
    lines.forEach((line, i) =>
      context.fillText(shorten(line, 10), x, y + 11 * (i - (lines.length - 1) / 2), 2 * RADIUS - 5),
    );
  }

  private drawType({ source, target, curvature, names }: Link, context: CanvasRenderingContext2D) {
    const { x = 0, y = 0 } = source;
    const dx = (target.x ?? 0) - x,
      dy = (target.y ?? 0) - y;
    const middle =
      source === target
        ? { x: x + 27 * curvature, y: y - 27 * curvature }
        : { x: x + (dx + dy * curvature) / 2, y: y + (dy - dx * curvature) / 2 };
    if (!this.showsDetail(middle)) return;
    context.save();
    context.translate(middle.x, middle.y);
    context.rotate(source === target ? Math.PI / 4 : Math.atan(dy / dx));
    setText(context, 8, canvasColors.text);
    context.fillText(shorten(names[0] ?? "", 18), 0, -6);
    context.restore();
  }
}

function setText(context: CanvasRenderingContext2D, size: number, color: string) {
  context.font = `500 ${size}px ${canvasFont}`;
  context.fillStyle = color;
  context.textAlign = "center";
  context.textBaseline = "middle";
}
