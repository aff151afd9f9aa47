import { describe, expect, test } from 'vitest';
import { firstMissing, prepareJava, suiteTitle } from '../../support/toolchain.ts';
import { ALONE, goalsOf, smokeRows } from './smoke-runs.ts';

const java = await prepareJava();
const missingCounter = await firstMissing([{ what: 'valgrind', command: 'valgrind', args: ['--version'] }]);

describe.skipIf(java.kind === 'missing')(suiteTitle('benchmarks without Apache Kafka', java), () => {
  test.concurrent.for(ALONE)('%s runs', { timeout: 600_000 }, async (name, { skip }) => {
    skip(name === 'instructions' && missingCounter !== null, 'valgrind missing');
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
