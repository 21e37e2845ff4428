import { useEffect, useRef, useState } from "preact/hooks";
import uPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { rate, span } from "../format";
import { theme } from "./theme";

export interface Line {
  title: string;
  /** In the order of `times`, null where unknown. */
  values: (number | null)[];
  /** 1 to 4, the colour of the line. */
  series: 1 | 2 | 3 | 4;
  dashed?: boolean;
}

interface Props {
  title: string;
  unit: string;
  /** Seconds since the epoch. */
  times: number[];
  lines: Line[];
  height?: number;
  format?: (value: number | undefined) => string;
}

/** The shortest time on the axis, so that the first samples do not fill the chart. */
const WINDOW_S = 60;

/** Lines over time. The legend has the values at the pointer, otherwise the latest ones. */
export function Chart({ title, unit, times, lines, height = 180, format = rate }: Props) {
  const frame = useRef<HTMLDivElement>(null);
  const legend = useRef<HTMLUListElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const [pointed, setPointed] = useState<number | null>(null);
  const shape = lines.map((line) => line.title).join() + height;

  useEffect(() => {
    const element = frame.current!;
    // Colours are read when drawing, so that they follow the theme.
    const colour = (of: Element | null | undefined) => getComputedStyle(of ?? element).color;
    const swatch = (i: number) => legend.current?.querySelectorAll(".swatch")[i];
    const axis: uPlot.Axis = {
      stroke: () => colour(element),
      grid: { stroke: () => getComputedStyle(element).borderTopColor, width: 1 },
      ticks: { show: false },
      font: '12px "Atkinson Hyperlegible Next Variable", sans-serif',
    };
    const chart = new uPlot(
      {
        width: element.clientWidth,
        height,
        legend: { show: false },
        cursor: { y: false, drag: { x: false, y: false }, points: { size: 7 } },
        padding: [8, 22, 0, 0],
        scales: {
          x: { range: ({ data: [seconds] }) => timeRange(seconds) },
          y: { range: (_, __, most) => [0, Math.max(most * 1.1, 1)] },
        },
        axes: [
          { ...axis, space: 70, size: 26, values: (_, splits) => splits.map((split) => clock(split)) },
          { ...axis, space: 34, size: 52, values: (_, splits) => labels(splits, format) },
        ],
        series: [
          {},
          ...lines.map((line, i) => ({ label: line.title, stroke: () => colour(swatch(i)), width: 2, dash: line.dashed ? [5, 4] : undefined, points: { show: false } })),
        ],
        hooks: { setCursor: [(self) => setPointed(self.cursor.idx ?? null)] },
      },
      dataOf(times, lines),
      element,
    );
    plot.current = chart;
    const observer = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height }));
    observer.observe(element);
    const redraw = () => chart.redraw(false);
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    scheme.addEventListener("change", redraw);
    const stopTheme = theme.subscribe(redraw);
    return () => {
      scheme.removeEventListener("change", redraw);
      stopTheme();
      observer.disconnect();
      chart.destroy();
    };
  }, [shape]);

  useEffect(() => plot.current?.setData(dataOf(times, lines)));

  const at = pointed ?? times.length - 1;
  const recorded = span(times.length < 2 ? 0 : (times.at(-1)! - times[0]!) * 1000);
  return (
    <figure class="chart">
      <figcaption>
        <span class="title">
          {title} <span class="unit">{unit}</span>
        </span>
        <span class="hint when">{pointed === null || times[at] === undefined ? `last ${recorded}` : `at ${clock(times[at], true)}`}</span>
        <ul ref={legend} class="legend">
          {lines.map((line) => (
            <li key={line.title}>
              <span class={`swatch series-${line.series} ${line.dashed ? "dashed" : ""}`} aria-hidden="true" />
              {line.title} <b>{format(line.values[at] ?? undefined)}</b>
            </li>
          ))}
        </ul>
      </figcaption>
      <div ref={frame} class="plot" role="img" aria-label={`${title} (${unit}) over the last ${recorded}; the legend has the latest values`} />
    </figure>
  );
}

/** From the samples, because uPlot widens the range around a single one to years. */
function timeRange(seconds: ArrayLike<number>): [number, number] {
  const last = seconds[seconds.length - 1] ?? Date.now() / 1000;
  return [Math.min(seconds[0] ?? last, last - WINDOW_S), last];
}

/** Labels of the axis; what rounds to the label before is left out. */
function labels(splits: number[], format: (value: number) => string): string[] {
  const all = splits.map((split) => format(split).replace(/\.0$/, ""));
  return all.map((label, i) => (label === all[i - 1] ? "" : label));
}

function dataOf(times: number[], lines: Line[]): uPlot.AlignedData {
  return [times, ...lines.map((line) => line.values)];
}

function clock(seconds: number, exact = false): string {
  return new Date(seconds * 1000).toTimeString().slice(0, exact || seconds % 60 !== 0 ? 8 : 5);
}
