/**
 * The performance targets, in display order, and the benchmark row that measures each one. The row itself carries the bound
 * (`target` or `targetAtLeast`).
 */
import { type BenchRow, isMet, isMoreBetter, ratioOf } from '../harness/bench.ts';
import type { Result } from './results.ts';

interface Goal {
  readonly line: string;
  /** Null selects the worst matching row of all benchmarks. */
  readonly bench: string | null;
  readonly row: RegExp;
}

export const goals: readonly Goal[] = [
  { line: 'End-to-end latency without load, p50', bench: 'latency', row: /unloaded: p50$/ },
  { line: 'End-to-end latency without load, p99', bench: 'latency', row: /unloaded: p99$/ },
  { line: 'Start time on an empty directory', bench: 'start', row: /empty directory$/ },
  { line: '10,000 partitions: creation time', bench: 'partitions', row: /partitions: create$/ },
  { line: '10,000 partitions: restart time', bench: 'partitions', row: /partitions: start until all have leaders$/ },
  { line: 'Three replicas, acks=all: throughput', bench: 'replicas', row: /acks=all$/ },
  { line: 'Three replicas, acks=all: p99 latency', bench: 'replicas', row: /acks=all: p99$/ },
  { line: 'Three replicas, acks=all: CPU time of all brokers', bench: 'replicas', row: /CPU of all brokers$/ },
  { line: 'Failover time of a partition leader', bench: 'failover', row: /to the next acknowledged record$/ },
  { line: 'Failover time of the active controller', bench: 'failover', row: /to the next created topic$/ },
  { line: 'Event-loop delay p99.9, worst benchmark', bench: null, row: /event-loop delay p99.9/ },
  {
    line: 'CPU time per event-loop iteration, p99.9, worst benchmark',
    bench: null,
    row: /CPU time per event-loop iteration/,
  },
  {
    line: 'Memory over 30 minutes: last third relative to the middle third',
    bench: 'soak',
    row: /^resident memory over/,
  },
  { line: 'Spring Boot test: time to ready', bench: 'spring', row: /^time to ready$/ },
  { line: 'Spring Boot test: CPU time', bench: 'spring', row: /^CPU time of the whole test$/ },
];

export interface Judged {
  readonly line: string;
  /** Null: this run has no such row. */
  readonly row: BenchRow | null;
}

/** Pairs each target with its row. If several rows match, the last one with a bound is used. */
export function judge(results: readonly Result[]): Judged[] {
  return goals.map(({ line, bench, row: pattern }) => {
    const rows = results
      .filter((result) => bench === null || result.bench === bench)
      .flatMap((result) => result.rows.filter((row) => pattern.test(row.name)));
    if (bench === null) rows.sort((a, b) => a.value - b.value);
    return { line, row: rows.findLast((row) => isMet(row) !== null) ?? null };
  });
}

/** Formats the measured value, the bound and the verdict of a target. */
export function wordsOf({ row }: Judged): { measured: string; wanted: string; verdict: string } {
  if (row === null) return { measured: '', wanted: '', verdict: 'not measured' };
  const ratio = ratioOf(row);
  const unit = ratio === null && row.unit !== '×' ? ` ${row.unit}` : ' ×';
  const bound = row.target === undefined ? `≥ ${row.targetAtLeast}` : `≤ ${row.target}`;
  return {
    measured: `${(ratio ?? row.value).toFixed(ratio === null && row.value >= 10 ? 0 : 2)}${unit}`,
    wanted: `${bound}${unit}`,
    verdict: isMet(row) === true ? 'pass' : 'falls short',
  };
}

/** The rows in which Apache Kafka is better, whether or not they have a target. */
export function lossesOf(results: readonly Result[]): BenchRow[] {
  return results
    .flatMap(({ rows }) => rows)
    .filter((row) => {
      const ratio = ratioOf(row);
      return ratio !== null && (isMoreBetter(row) ? ratio < 1 : ratio > 1);
    });
}

export function printGoals(results: readonly Result[]): void {
  console.log('\nTargets (× is the ratio of Ottla to Apache Kafka)');
  for (const judged of judge(results)) {
    const { measured, wanted, verdict } = wordsOf(judged);
    console.log(`  ${judged.line.padEnd(68)} ${measured.padStart(10)}  ${wanted.padEnd(10)} ${verdict}`);
  }
  console.log('\nWhere Apache Kafka is ahead');
  for (const row of lossesOf(results))
    console.log(`  ${row.name.padEnd(68)} ${ratioOf(row)!.toFixed(2).padStart(8)} ×`);
}
