// Smoke runs use almost no data. They show that a benchmark works, and their figures mean nothing.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { BenchRow } from '../../../bench/harness/bench.ts';
import { goals } from '../../../bench/report/goals.ts';
import type { Result } from '../../../bench/report/results.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';

/** The benchmarks that compare two servers, each with the least number of rows that have the second server's figure. */
export const COMPARED: readonly [string, number][] = [
  ['headline', 14],
  ['latency', 7],
  ['partitions', 4],
  ['recovery', 3],
];

/** Of those, these start Apache Kafka, and one restarts it on data that it wrote. The others get a second Ottla in its place. */
export const WITH_APACHE_KAFKA: readonly string[] = ['headline', 'recovery'];

/** These run without Apache Kafka, whose starts would take most of the time. */
export const ALONE: readonly string[] = [
  'instructions',
  'stalls',
  'idle-partitions',
  'failover',
  'replicas',
  'start',
  'headline',
  'backlog',
  'cost',
  'soak',
  'tools',
];

/** These need the built packages, so the tests in test/compat/packages run them. */
export const WITH_PACKAGES: readonly string[] = ['spring'];

export const benchMain: string = join(repositoryPath, 'bench', 'main.ts');

export const goalsOf = (name: string): typeof goals => goals.filter(({ bench }) => bench === name);

/** Runs a benchmark, checks that it printed a number for each row, and returns the rows. */
export async function smokeRows(name: string, ...options: string[]): Promise<readonly BenchRow[]> {
  const folder = temporaryFolder('bench');
  try {
    const file = join(folder.path, `${name}.json`);
    const args = [benchMain, name, '--smoke', '--json', file, ...options];
    const printed = await runOrThrow(process.execPath, args, { timeoutMs: 580_000 });
    const { rows } = JSON.parse(readFileSync(file, 'utf8')) as Result;
    for (const row of rows) {
      expect(printed).toContain(row.name);
      expect(row.value, row.name).toSatisfy((value) => Number.isFinite(value) && Number(value) >= 0);
    }
    return rows;
  } finally {
    folder.remove();
  }
}
