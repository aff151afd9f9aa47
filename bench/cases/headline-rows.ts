/** The workloads of the headline benchmark, and the rows and tables that are made from their samples. */
import { type BenchRow, median } from '../harness/bench.ts';
import { markdownTable } from '../report/markdown-table.ts';

export const CONSUME = 'consume from the start';
export const CACHED = 'older data, in the page cache';
export const EVICTED = 'older data, from disk';
export const SINGLES = '100 producers, one record a request';
export const CODECS = ['uncompressed', 'lz4', 'zstd', 'snappy', 'gzip'] as const;
export const WORKLOADS = [...CODECS, CONSUME, CACHED, EVICTED, SINGLES] as const;
export type Workload = (typeof WORKLOADS)[number];

export const isOlder = (workload: Workload): workload is typeof CACHED | typeof EVICTED =>
  workload === CACHED || workload === EVICTED;

export const NAMES = { ottla: 'Ottla', apache: 'Apache Kafka', kfake: 'kfake', replay: 'Replay server' } as const;
export type Kind = keyof typeof NAMES;

export interface Sample {
  readonly kind: Kind;
  readonly workload: Workload;
  readonly records: number;
  readonly seconds: number;
  /** The server's CPU time. */
  readonly cpuSeconds: number;
  /** How much of the older data was in the page cache when the read began. */
  readonly cachedPercent: number | null;
}

/** The samples of each run. */
type Runs = readonly (readonly Sample[])[];
export type Figure = (sample: Sample) => number;

export const rateOf: Figure = ({ records, seconds }) => records / seconds;
const cpuOf: Figure = ({ records, cpuSeconds }) => (cpuSeconds * 1e9) / records;

/** Returns each run's median, or nothing if the server did not run the workload. */
function mediansOf(runs: Runs, workload: Workload, kind: Kind, figure: Figure): number[] {
  return runs.flatMap((run) => {
    const samples = run.filter((sample) => sample.kind === kind && sample.workload === workload);
    return samples.length === 0 ? [] : [median(samples.map(figure))];
  });
}

const workloadsOf = (runs: Runs): Workload[] => [...new Set(runs.flat().map(({ workload }) => workload))];

/** Returns the medians over the runs. */
export function headlineRows(runs: Runs, phase: 'warm' | 'cold'): BenchRow[] {
  const hasTargets = phase === 'warm' && runs.flat().some(({ kind }) => kind === 'apache');
  return workloadsOf(runs).flatMap((workload) => {
    const figures = (figure: Figure): Pick<BenchRow, 'value' | 'apache' | 'kfake' | 'replay'> => {
      const of = (kind: Kind): number[] => mediansOf(runs, workload, kind, figure);
      const others = (['apache', 'kfake', 'replay'] as const).filter((kind) => of(kind).length > 0);
      return { value: median(of('ottla')), ...Object.fromEntries(others.map((kind) => [kind, median(of(kind))])) };
    };
    const name = `${phase}, ${workload}`;
    return [
      { name, unit: 'records/s', ...figures(rateOf), ...(hasTargets ? { targetAtLeast: 1 } : {}) },
      {
        name: `${name}: CPU time per record`,
        unit: 'ns',
        ...figures(cpuOf),
        ...(hasTargets ? cpuTargetOf(workload) : {}),
      },
    ];
  });
}

/** The `backlog` benchmark judges the CPU time of reading. */
function cpuTargetOf(workload: Workload): Pick<BenchRow, 'target'> {
  if (workload === CONSUME || isOlder(workload)) return {};
  return { target: workload === 'uncompressed' ? 0.7 : 1 };
}

const HEAD = [
  'Workload',
  'Ottla, records/s',
  'Apache Kafka',
  'kfake',
  'Replay server',
  'Ottla ÷ Apache Kafka',
  'CPU time ÷ Apache Kafka',
  'Ottla ÷ kfake',
  'Ottla ÷ replay server',
];

/** Each cell is the range over the runs. A ratio compares figures of the same run. */
export function headlineTable(runs: Runs): string {
  const lines = workloadsOf(runs).map((workload) => {
    const rates = (kind: Kind): string =>
      rangeOf(mediansOf(runs, workload, kind, rateOf), (rate) => Number(rate.toPrecision(3)).toLocaleString('en'));
    const ratios = (kind: Kind, figure: Figure): string => {
      const ottla = mediansOf(runs, workload, 'ottla', figure);
      const values = mediansOf(runs, workload, kind, figure).map((other, run) => ottla[run]! / other);
      return rangeOf(values, (ratio) => ratio.toFixed(2));
    };
    return [
      workload,
      rates('ottla'),
      rates('apache'),
      rates('kfake'),
      rates('replay'),
      ratios('apache', rateOf),
      ratios('apache', cpuOf),
      ratios('kfake', rateOf),
      ratios('replay', rateOf),
    ];
  });
  return markdownTable(HEAD, lines);
}

export function rangeOf(values: readonly number[], format: (value: number) => string): string {
  if (values.length === 0) return 'n/a';
  return [...new Set([Math.min(...values), Math.max(...values)].map(format))].join('–');
}

/** Returns rows that fall short if any read of older data began with the page cache in the wrong state. */
export function pageCacheRows(samples: readonly Sample[]): BenchRow[] {
  const of = (workload: Workload): number[] =>
    samples.filter((sample) => sample.workload === workload).flatMap(({ cachedPercent }) => cachedPercent ?? []);
  return [
    { name: `${CACHED}: smallest cached share`, value: Math.min(...of(CACHED)), unit: '%', targetAtLeast: 99 },
    { name: `${EVICTED}: largest cached share`, value: Math.max(...of(EVICTED)), unit: '%', target: 1 },
  ];
}
