import { useLayoutEffect, useRef } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import type { StageLatency } from "../api/console";
import { canvasColors, canvasFont, regionColor } from "../ui/colors";
import { clock, distinct, duration, regionName } from "../ui/format";
import { useLatest } from "../ui/hooks";

export const INTERVAL_SECONDS = 10;
const HEIGHT = 190;

/** Each reduces the sums of several servers or intervals to milliseconds. */
export const STATISTICS = {
  Mean: (points: StageLatency[]) =>
    points.reduce((sum, p) => sum + p.sumMicros, 0) / points.reduce((sum, p) => sum + p.count, 0) / 1000,
  Max: (points: StageLatency[]) => Math.max(...points.map((p) => p.maxMicros)) / 1000,
};

interface Props {
  points: StageLatency[];
  statistic: keyof typeof STATISTICS;
  onPick: (time: number) => void;
}

function seriesOf({ points, statistic }: Props, regions: string[]): uPlot.AlignedData {
  const last = Math.max(...points.map((p) => p.time));
  const first = Math.min(last - 60, ...points.map((p) => p.time));
  const times = Array.from({ length: (last - first) / INTERVAL_SECONDS + 1 }, (_, i) => first + i * INTERVAL_SECONDS);
  const cells = Map.groupBy(points, (p) => `${p.time} ${p.region}`);
  const value = (cell?: StageLatency[]) => (cell ? STATISTICS[statistic](cell) : null);
  return [times, ...regions.map((region) => times.map((time) => value(cells.get(`${time} ${region}`))))];
}

export function LatencyChart(props: Props) {
  const element = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot>(null);
  const latest = useLatest(props);
  const regions = distinct(props.points.map((p) => p.region));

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
      cursor: { y: false, drag: { x: false } },
      scales: { y: { range: (_, __, max) => [0, max * 1.15 || 1] } },
      axes: [
        { ...axis, size: 28, space: 110, values: (_, times) => times.map((t) => clock(t * 1000)) },
        { ...axis, size: 60, values: (_, values) => values.map(duration) },
      ],
      series: [
        { value: (_, time) => (time ? clock(time * 1000) : "–") },
        ...regions.map((region): uPlot.Series => ({
          label: regionName(region),
          stroke: regionColor(region),
          width: 2,
          points: { show: true, size: 5, fill: regionColor(region) },
          value: (_, ms) => (ms == null ? "–" : duration(ms)),
        })),
      ],
    };
    const plot = (chart.current = new uPlot(options, seriesOf(props, regions), parent));
    plot.over.addEventListener("click", () => {
      const time = plot.data[0][plot.cursor.idx ?? -1];
      if (time) latest.current.onPick(time);
    });
    const observer = new ResizeObserver(() =>
      requestAnimationFrame(() => plot.setSize({ width: parent.clientWidth, height: HEIGHT })),
    );
    observer.observe(parent);
    return () => {
      observer.disconnect();
      plot.destroy();
    };
  }, [regions.join()]);
  useLayoutEffect(() => chart.current?.setData(seriesOf(props, regions)), [props.points, props.statistic]);

  return <div class="chart" ref={element} />;
}
