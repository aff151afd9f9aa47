// The benches that run beside Apache Kafka, with next to no data: that they work, not what they measure.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type BenchRow, isMet } from '../../../bench/harness/bench.ts';
import { goals } from '../../../bench/report/goals.ts';
import type { Result } from '../../../bench/report/results.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { prepareJava, suiteTitle } from '../../support/toolchain.ts';

const java = await prepareJava();

/** The bench at its smallest, and whether it has a row for each of its lines. */
async function smokeRows(name: string, ...options: string[]): Promise<readonly BenchRow[]> {
  const folder = temporaryFolder('bench');
  try {
    const file = join(folder.path, `${name}.json`);
    const main = join(repositoryPath, 'dist', 'bench', 'main.js');
    const args = [main, name, '--smoke', '--json', file, ...options];
    const printed = await runOrThrow(process.execPath, args, { timeoutMs: 580_000 });
    const { rows } = JSON.parse(readFileSync(file, 'utf8')) as Result; // written by the bench
    for (const row of rows) {
      expect(printed).toContain(row.name);
      expect(row.value, row.name).toSatisfy((value) => Number.isFinite(value) && Number(value) >= 0);
    }
    return rows;
  } finally {
    folder.remove();
  }
}

const goalsOf = (name: string) => goals.filter(({ bench }) => bench === name);

/** Each benchmark that is tried against both servers, with the number of its rows that must have Apache Kafka's figure. */
const allComparisons: [string, number][] = [
  ['headline', 14],
  ['produce', 4],
  ['consume', 4],
  ['share', 4],
  ['latency', 7],
  ['small-producers', 2],
  ['idle', 3],
  ['partitions', 4],
  ['recovery', 3],
  ['compaction', 2],
];
const QUICK_ALONE = ['headline', 'clients', 'cluster', 'groups', 'transactions', 'log'];
const SLOW_ALONE = [
  'start',
  'fsync',
  'replicas',
  'brokers',
  'connections',
  'wire',
  'failover',
  'cluster-partitions',
  'stalls',
  'security',
  'testkit',
  'console',
];
/** Only `npm run test:bench` runs the comparisons and the slow benchmarks, because together they take a quarter of an hour. */
const isFull = process.env['OTTLA_BENCH_TESTS'] === 'full';
const comparisons = isFull ? allComparisons : [];

describe.skipIf(java.kind === 'missing')(suiteTitle('benches beside Apache Kafka', java), () => {
  test.each(comparisons)('%s runs against both servers', { timeout: 600_000 }, async (name, count) => {
    const rows = await smokeRows(name);
    expect(rows.filter(({ apache }) => apache !== undefined && apache >= 0).length).toBeGreaterThanOrEqual(count);
    for (const goal of goalsOf(name)) {
      expect(
        rows.filter((row) => goal.row.test(row.name) && isMet(row) !== null),
        goal.line,
      ).not.toEqual([]);
    }
  });

  // The starts of Apache Kafka would be most of the time, and those above prove them: Ottla runs alone.
  test.each(isFull ? [...QUICK_ALONE, ...SLOW_ALONE] : QUICK_ALONE)('%s runs', { timeout: 600_000 }, async (name) => {
    const rows = await smokeRows(name, '--alone');
    expect(rows).not.toEqual([]);
    for (const goal of goalsOf(name)) {
      expect(
        rows.filter((row) => goal.row.test(row.name)),
        goal.line,
      ).toHaveLength(1);
    }
  });
});
