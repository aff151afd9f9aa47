import { describe, expect, test } from 'vitest';
import { isMet } from '../../../bench/harness/bench.ts';
import { prepareJava, suiteTitle } from '../../support/toolchain.ts';
import { COMPARED, goalsOf, smokeRows, WITH_APACHE_KAFKA } from './smoke-runs.ts';

const java = await prepareJava();

describe.skipIf(java.kind === 'missing')(suiteTitle('benchmarks with Apache Kafka', java), () => {
  test.concurrent.each(COMPARED)('%s runs against both servers', { timeout: 600_000 }, async (name, count) => {
    const rows = await smokeRows(name, ...(WITH_APACHE_KAFKA.includes(name) ? [] : ['--stand-in']));
    expect(rows.filter(({ apache }) => apache !== undefined && apache >= 0).length).toBeGreaterThanOrEqual(count);
    if (name === 'headline') {
      const rates = rows.filter(({ unit }) => unit === 'records/s');
      for (const { name, replay } of rates) expect(replay, name).toBeGreaterThan(0);
    }
    for (const goal of goalsOf(name)) {
      expect(
        rows.filter((row) => goal.row.test(row.name) && isMet(row) !== null),
        goal.line,
      ).not.toEqual([]);
    }
  });
});
