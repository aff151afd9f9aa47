/** A line chart over the last minutes. */
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { formatCompact, formatTime } from './format.ts';

export interface Sample {
  readonly timeMs: number;
  /** One value per series. Null leaves a gap. */
  readonly values: readonly (number | null)[];
}

export interface ChartProps {
  readonly title: string;
  /** The names of the series. There are six colours. */
  readonly series: readonly string[];
  readonly samples: readonly Sample[];
  readonly format?: (value: number) => string;
}

const HEIGHT = 150;
const WINDOW_MIN_S = 60;
const WINDOW_MAX_MS = 15 * 60_000;
const COLOURS = 6;

/** Returns the samples with one more, and without those that are too old to be shown. */
export function withSample(samples: readonly Sample[], sample: Sample): Sample[] {
  return [...samples.filter(({ timeMs }) => timeMs > sample.timeMs - WINDOW_MAX_MS && timeMs < sample.timeMs), sample];
}

export function Chart({ title, series, samples, format = formatCompact }: ChartProps): JSX.Element {
  const area = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const names = JSON.stringify(series);
  useEffect(() => {
    const element = area.current!;
    const created = new uPlot(optionsOf(element, series, format), [[], ...series.map(() => [])], element);
    plot.current = created;
    const resizes = new ResizeObserver(() =>
      requestAnimationFrame(() => created.setSize({ width: element.clientWidth, height: HEIGHT })),
    );
    resizes.observe(element);
    return () => {
      resizes.disconnect();
      created.destroy();
    };
  }, [names]);
  useEffect(() => {
    const lines = series.map((_, index) => samples.map(({ values }) => values[index] ?? null));
    plot.current?.setData([samples.map(({ timeMs }) => timeMs / 1000), ...lines]);
    if ((plot.current?.cursor.left ?? -1) < 0 && samples.length > 0)
      plot.current?.setLegend({ idx: samples.length - 1 });
  }, [names, samples]);
  return (
    <figure class="card chart" aria-label={title}>
      <figcaption>{title}</figcaption>
      <div ref={area} />
    </figure>
  );
}

function optionsOf(element: HTMLElement, series: readonly string[], format: (value: number) => string): uPlot.Options {
  // A canvas cannot use `light-dark()`, so the browser resolves each colour when the chart is drawn.
  const colour = (name: string) => (): string => {
    element.style.outlineColor = `var(${name})`;
    return getComputedStyle(element).outlineColor;
  };
  const axis: uPlot.Axis = {
    stroke: colour('--muted'),
    font: '11px system-ui, sans-serif',
    grid: { stroke: colour('--line'), width: 1 },
    ticks: { show: false },
  };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    cursor: { y: false, drag: { x: false, y: false } },
    scales: {
      x: { range: (_, min, max) => (max === null ? [null, null] : [Math.min(min, max - WINDOW_MIN_S), max]) },
      y: { range: (_, _min, max) => [0, Math.max(4, (max ?? 0) * 1.1)] },
    },
    axes: [
      {
        ...axis,
        size: 28,
        space: 90,
        grid: { show: false },
        values: (_, ticks) => ticks.map((tick) => formatTime(tick * 1000)),
      },
      { ...axis, size: 70, values: (_, ticks) => ticks.map(format) },
    ],
    series: [
      { label: 'Time', value: (_, seconds) => (seconds === null ? '' : formatTime(seconds * 1000)) },
      ...series.map((label, index) => ({
        label,
        stroke: colour(`--series-${index % COLOURS}`),
        width: 1.5,
        points: { show: false },
        value: (_: uPlot, value: number | null) => (value === null ? '' : format(value)),
      })),
    ],
  };
}
