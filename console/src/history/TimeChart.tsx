import { useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { canvasColors, canvasFont } from "../ui/colors";
import { clock } from "../ui/format";
import { useLatest } from "../ui/hooks";
import { Card } from "../ui/widgets";

const HEIGHT = 150;

export interface Line {
  label: string;
  color: string;
  values: (number | null)[];
}

interface Props {
  title: string;
  /** In seconds. */
  times: number[];
  lines: Line[];
  format: (value: number) => string;
}

/** All charts of a page share their cursor. Without one the legend shows the latest values. */
export function TimeChart(props: Props) {
  const { title, times, lines, format } = props;
  const element = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot>(null);
  const latest = useLatest(props);
  const data: uPlot.AlignedData = [times, ...lines.map((line) => line.values)];

  useLayoutEffect(() => {
    const parent = element.current!;
    const axis = {
      stroke: canvasColors.text,
      font: `11px ${canvasFont}`,
      grid: { stroke: canvasColors.grid, width: 1 },
      ticks: { show: false },
    };
    const options: uPlot.Options = {
      width: parent.clientWidth,
      height: HEIGHT,
      padding: [10, 28, 0, 0],
      cursor: { y: false, drag: { x: false }, sync: { key: "history" } },
      scales: { y: { range: (_, __, max) => [0, max * 1.15 || 1] } },
      axes: [
        { ...axis, size: 28, space: 90, values: (_, ticks) => ticks.map((t) => clock(t * 1000)) },
        { ...axis, size: 68, values: (_, ticks) => ticks.map(format) },
      ],
      series: [
        { value: (_, time) => (time ? clock(time * 1000) : "latest") },
        ...lines.map(({ label, color }, i): uPlot.Series => ({
          label,
          stroke: color,
          width: 1.5,
          points: { show: false, size: 4, fill: color, filter: (_, series) => isolated(chart.current?.data[series]) },
          value: (_, value, __, index) => {
            const shown = index == null ? latest.current.lines[i]?.values.findLast((v) => v !== null) : value;
            return shown == null ? "–" : format(shown);
          },
        })),
      ],
    };
    const plot = (chart.current = new uPlot(options, data, parent));
    const observer = new ResizeObserver(() =>
      requestAnimationFrame(() => plot.setSize({ width: parent.clientWidth, height: HEIGHT })),
    );
    observer.observe(parent);
    return () => {
      observer.disconnect();
      plot.destroy();
    };
  }, [JSON.stringify(lines.map((line) => line.label))]);
  useLayoutEffect(() => chart.current?.setData(data), [times]);

  return (
    <Card title={title}>
      <div class="chart" ref={element} />
    </Card>
  );
}

/** The points between two gaps, which no line would show. */
function isolated(values: ArrayLike<number | null | undefined> = []): number[] {
  return Array.from(values).flatMap((v, i) => (v != null && values[i - 1] == null && values[i + 1] == null ? i : []));
}
