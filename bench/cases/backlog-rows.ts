/** The rows and the table of the backlog benchmark. */
import { type BenchRow, median } from '../harness/bench.ts';
import { markdownTable } from '../report/markdown-table.ts';
import { type Figure, type Kind, rangeOf, rateOf, type Sample } from './headline-rows.ts';

/** The passes of one new Ottla, in order. Each has Ottla's sample, and Apache Kafka's unless Ottla ran alone. */
export type Run = readonly (readonly Sample[])[];

export const PASSES = 5;
const RATE_AIM = 0.95;
const CPU_AIM = 1.4;
const STAGES = [
  { name: 'pass 1', first: 1, last: 1, hasAims: false },
  { name: 'pass 2', first: 2, last: 2, hasAims: false },
  { name: 'passes 3 to 5', first: 3, last: PASSES, hasAims: true },
] as const;
type Stage = (typeof STAGES)[number];

const cpuMsOf: Figure = ({ cpuSeconds }) => 1000 * cpuSeconds;

/** Returns each run's median, or nothing if the server did not run. */
function mediansOf(runs: readonly Run[], { first, last }: Stage, kind: Kind, figure: Figure): number[] {
  return runs.flatMap((run) => {
    const samples = run.slice(first - 1, last).flatMap((pair) => pair.filter((sample) => sample.kind === kind));
    return samples.length === 0 ? [] : [median(samples.map(figure))];
  });
}

/** Returns the medians over the runs. The aims are ratios, so they apply only if Apache Kafka ran. */
export function backlogRows(runs: readonly Run[]): BenchRow[] {
  return STAGES.flatMap((stage) => {
    const figures = (figure: Figure, aim: Pick<BenchRow, 'target' | 'targetAtLeast'>) => {
      const value = median(mediansOf(runs, stage, 'ottla', figure));
      const apache = mediansOf(runs, stage, 'apache', figure);
      return apache.length === 0 ? { value } : { value, apache: median(apache), ...(stage.hasAims ? aim : {}) };
    };
    return [
      { name: `${stage.name}: rate`, unit: 'records/s', ...figures(rateOf, { targetAtLeast: RATE_AIM }) },
      { name: `${stage.name}: CPU time`, unit: 'ms', ...figures(cpuMsOf, { target: CPU_AIM }) },
    ];
  });
}

const HEAD = ['Passes', 'Rate ÷ Apache Kafka', 'CPU time of Ottla, ms', 'Apache Kafka', 'CPU time ÷ Apache Kafka'];

/** Each cell is the range over the runs. A ratio compares figures of the same run. */
export function backlogTable(runs: readonly Run[]): string {
  const lines = STAGES.map((stage) => {
    const cpuMs = (kind: Kind): string => rangeOf(mediansOf(runs, stage, kind, cpuMsOf), (ms) => ms.toFixed(0));
    const ratios = (figure: Figure): string => {
      const ottla = mediansOf(runs, stage, 'ottla', figure);
      const values = mediansOf(runs, stage, 'apache', figure).map((apache, run) => ottla[run]! / apache);
      return rangeOf(values, (ratio) => ratio.toFixed(2));
    };
    return [stage.name, ratios(rateOf), cpuMs('ottla'), cpuMs('apache'), ratios(cpuMsOf)];
  });
  return markdownTable(HEAD, lines);
}
