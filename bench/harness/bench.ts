/** One figure of a benchmark. A target applies to the ratio if Apache Kafka was also measured, and otherwise to the value. */
export interface BenchRow {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
  /** Apache Kafka's figure in the same run. */
  readonly apache?: number;
  /** kfake's figure in the same run. */
  readonly kfake?: number;
  /** The replay server's figure in the same run. */
  readonly replay?: number;
  /** The upper bound, if the figure has one. */
  readonly target?: number;
  /** The lower bound, if the figure has one. */
  readonly targetAtLeast?: number;
}

/** `smoke` only checks that a benchmark works. `quick` has less data and fewer rounds. */
export type BenchSize = 'smoke' | 'quick' | 'full';

/** The command-line options that a benchmark receives. */
export interface BenchOptions {
  readonly size: BenchSize;
  /** Selects rows of the `cost` and `start` benchmarks by name. */
  readonly only?: RegExp | undefined;
  /** Overrides the number of runs of the benchmarks that accept `--runs`. */
  readonly runs?: number | undefined;
}

/** A mistake on the command line, which is printed without a stack trace. */
export class BenchUsageError extends Error {}

/** Returns the median. For an even count, that is the mean of the middle two samples. */
export function median(samples: readonly number[]): number {
  const sorted = [...samples].sort((a, b) => a - b);
  const upper = sorted[sorted.length >> 1];
  const lower = sorted[(sorted.length - 1) >> 1];
  if (upper === undefined || lower === undefined) throw new Error('cannot compute the median of zero samples');
  return (lower + upper) / 2;
}

/** Returns Ottla's figure divided by Apache Kafka's, or null if only Ottla was measured. */
export function ratioOf(row: BenchRow): number | null {
  return row.apache === undefined ? null : row.value / row.apache;
}

const UNITS_OF_MORE = new Set(['records/s', 'transactions/s', 'topics/s', 'MB/s', 'MiB/s', '%', '']);

/** The row's bound decides the direction. Without one, higher is better only for rates, percentages and counts. */
export function isMoreBetter({ unit, target, targetAtLeast }: BenchRow): boolean {
  return targetAtLeast !== undefined || (target === undefined && UNITS_OF_MORE.has(unit));
}

/** Returns whether the row meets its target, or null if it has none. */
export function isMet(row: BenchRow): boolean | null {
  const judged = ratioOf(row) ?? row.value;
  if (row.target !== undefined) return judged <= row.target;
  if (row.targetAtLeast !== undefined) return judged >= row.targetAtLeast;
  return null;
}

export function printRows(title: string, rows: readonly BenchRow[]): void {
  console.log(`\n${title}`);
  for (const row of rows) console.log(`  ${lineOf(row)}`);
}

function lineOf(row: BenchRow): string {
  const { name, value, unit, apache, target, targetAtLeast } = row;
  const ratio = ratioOf(row);
  const beside = apache === undefined ? '' : `  Apache ${figure(apache)}  ratio ${ratio!.toFixed(2)}`;
  const met = isMet(row);
  const bound = target !== undefined ? `at most ${target}` : `at least ${targetAtLeast}`;
  const verdict = met === null ? '' : `  (${bound}: ${met ? 'pass' : 'falls short'})`;
  return `${name.padEnd(64)} ${figure(value).padStart(9)} ${unit}${beside}${verdict}`;
}

function figure(value: number): string {
  return value.toFixed(value < 10 ? 2 : 0);
}
