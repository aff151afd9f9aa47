/** A line chart over the last minutes. */
import type { JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import { formatCompact, formatTime } from './format.ts';
import { Text } from './text.tsx';

export interface Sample {
  readonly timeMs: number;
  /** One value per series. Null leaves a gap. */
  readonly values: readonly (number | null)[];
}

export interface ChartProps {
  readonly title: string;
  /** The names of the series. There are six colours, and later series repeat them with dashed lines. */
  readonly series: readonly string[];
  readonly samples: readonly Sample[];
  readonly format?: (value: number) => string;
  /** Places the grid lines at round numbers of KiB and MiB. */
  readonly isBytes?: boolean;
}

const HEIGHT = 150;
const WINDOW_MIN_S = 60;
const WINDOW_MAX_MS = 15 * 60_000;
const COLOURS = 6;
const AXIS_FONT = '11px system-ui, "Liberation Sans", sans-serif';
const AXIS_GAP = 6;
const CHARACTER_WIDTH = 7;

/** Returns the samples with one more, and without those that are too old to be shown. */
export function withSample<Timed extends { readonly timeMs: number } = Sample>(
  samples: readonly Timed[],
  sample: Timed,
): Timed[] {
  return [...samples.filter(({ timeMs }) => timeMs > sample.timeMs - WINDOW_MAX_MS && timeMs < sample.timeMs), sample];
}

export function Chart({ title, series, samples, format = formatCompact, isBytes = false }: ChartProps): JSX.Element {
  const area = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | null>(null);
  const [pointedIndex, setPointedIndex] = useState<number | null>(null);

  useEffect(() => {
    const element = area.current!;
    const options = optionsOf(element, { seriesCount: series.length, format, isBytes, onPoint: setPointedIndex });
    const created = new uPlot(options, [[], ...series.map(() => [])], element);
    plot.current = created;
    // The element has a fixed height, so resizing the plot does not trigger the observer again.
    const resizes = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height: HEIGHT }));
    resizes.observe(element);
    const unwatchTheme = watchTheme(() => created.redraw(false));
    return () => {
      resizes.disconnect();
      unwatchTheme();
      created.destroy();
    };
  }, [series.length]);

  useEffect(() => {
    const lines = series.map((_, index) => samples.map(({ values }) => values[index] ?? null));
    plot.current?.setData([samples.map(({ timeMs }) => timeMs / 1000), ...lines]);
  }, [series.length, samples]);

  const pointed = pointedIndex === null ? undefined : samples[pointedIndex];
  const values = (pointed ?? samples.at(-1))?.values ?? [];
  return (
    <figure class="card chart" aria-label={title}>
      <figcaption>
        {title}
        <span class="muted">{pointed && formatTime(pointed.timeMs)}</span>
      </figcaption>
      <div class="plot" ref={area} style={{ height: `${HEIGHT}px` }} />
      <ul class="legend">
        {series.map((name, index) => {
          const value = values[index] ?? null;
          return (
            <li key={name}>
              <i class={index < COLOURS ? '' : 'dashed'} style={{ color: `var(${colourOf(index)})` }} />
              <span class="muted">
                <Text value={name} />
              </span>
              {value === null ? '–' : format(value)}
            </li>
          );
        })}
      </ul>
    </figure>
  );
}

function colourOf(seriesIndex: number): string {
  return `--series-${seriesIndex % COLOURS}`;
}

/** Returns the function that ends the watch. */
function watchTheme(onChange: () => void): () => void {
  const system = matchMedia('(prefers-color-scheme: dark)');
  const choice = new MutationObserver(onChange);
  system.addEventListener('change', onChange);
  choice.observe(document.documentElement, { attributeFilter: ['data-theme'] });
  return () => {
    system.removeEventListener('change', onChange);
    choice.disconnect();
  };
}

interface PlotOptions extends Required<Pick<ChartProps, 'format' | 'isBytes'>> {
  readonly seriesCount: number;
  /** Receives the index of the sample under the pointer. */
  readonly onPoint: (index: number | null) => void;
}

function optionsOf(element: HTMLElement, { seriesCount, format, isBytes, onPoint }: PlotOptions): uPlot.Options {
  // A canvas cannot use `light-dark()`, so the browser resolves each colour when the chart is drawn.
  const colour = (name: string) => (): string => {
    element.style.outlineColor = `var(${name})`;
    return getComputedStyle(element).outlineColor;
  };

  const axis: uPlot.Axis = { stroke: colour('--muted'), font: AXIS_FONT, gap: AXIS_GAP, ticks: { show: false } };
  const line = (index: number): uPlot.Series => ({
    stroke: colour(colourOf(index)),
    width: 1.5,
    dash: index < COLOURS ? [] : [4, 4],
    points: { show: false, filter: isolatedPoints, size: 5, fill: colour(colourOf(index)) },
  });

  return {
    width: element.clientWidth,
    height: HEIGHT,
    padding: [10, 24, 0, 0],
    legend: { show: false },
    cursor: {
      y: false,
      drag: { x: false, y: false },
      points: { size: 6, fill: (_, at) => `var(${colourOf(at - 1)})` },
    },
    hooks: { setCursor: [({ cursor }) => onPoint(cursor.idx ?? null)] },
    scales: {
      x: {
        // The data is used, because uPlot widens the limits of a single sample to a day.
        range: ({ data: [times] }) => {
          const end = times[times.length - 1] ?? Date.now() / 1000;
          return [Math.min(times[0] ?? end, end - WINDOW_MIN_S), end];
        },
      },
      y: { range: (_, _min, max) => [0, 4 * stepAbove((max ?? 0) / 4, isBytes)] },
    },
    axes: [
      {
        ...axis,
        size: 24,
        space: 90,
        grid: { show: false },
        values: (_, ticks) => ticks.map((tick) => formatTime(tick * 1000).slice(-'00:00:00'.length)),
      },
      {
        ...axis,
        grid: { stroke: colour('--line'), width: 1 },
        splits: (_, _axis, _min, max) => [0, 1, 2, 3, 4].map((step) => (max * step) / 4),
        values: (_, ticks) => ticks.map((tick) => format(tick)),
        size: (_, labels) => AXIS_GAP + CHARACTER_WIDTH * Math.max(4, ...(labels ?? []).map((label) => label.length)),
      },
    ],
    series: [{}, ...Array.from({ length: seriesCount }, (_, index) => line(index))],
  };
}

/** Returns the smallest round whole number that is at least `value`. */
function stepAbove(value: number, isBytes: boolean): number {
  if (value <= 1) return 1;
  if (isBytes) return 2 ** Math.ceil(Math.log2(value));
  const power = 10 ** Math.floor(Math.log10(value));
  return [1, 2, 3, 5, 10].find((factor) => factor * power >= value)! * power;
}

/** A value without neighbours has no line, so it is drawn as a point. */
function isolatedPoints({ data }: uPlot, seriesIndex: number): number[] {
  const values = data[seriesIndex] as readonly (number | null)[];
  const has = (index: number): boolean => typeof values[index] === 'number';
  return values.flatMap((_, index) => (has(index) && !has(index - 1) && !has(index + 1) ? [index] : []));
}
