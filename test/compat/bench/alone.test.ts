import { describe, expect, test } from 'vitest';
import { prepareJava, suiteTitle } from '../../support/toolchain.ts';
import { ALONE, goalsOf, smokeRows } from './smoke-runs.ts';

const java = await prepareJava();

describe.skipIf(java.kind === 'missing')(suiteTitle('benchmarks without Apache Kafka', java), () => {
  test.concurrent.each(ALONE)('%s runs', { timeout: 600_000 }, async (name) => {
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
