import { expect, test } from 'vitest';
import { SampledRate } from '../../../src/metrics/sampled-rate.ts';
import { UsageTable } from '../../../src/metrics/usage-table.ts';

const newTable = () => new UsageTable(() => new SampledRate({ sampleCount: 11, sampleMs: 1000 }));

test('an entry that is idle for an hour is removed', () => {
  const table = newTable();
  const [idle, busy] = [table.of('idle', 1), table.of('busy', 1)];
  idle.record(1, 1);
  busy.record(1, 3_600_000);
  expect(table.of('busy', 3_600_002)).toBe(busy);
  expect(table.of('idle', 3_600_002)).not.toBe(idle);
});

test('a client that keeps changing its id does not exhaust memory', () => {
  const table = newTable();
  const first = table.of('first', 1);
  const second = table.of('second', 1);
  for (let index = 3; index <= 100_000; index++) table.of(`client-${index}`, 1);
  expect(table.of('first', 1)).toBe(first);
  table.of('one more', 1);
  expect(table.of('second', 1)).toBe(second);
  expect(table.of('first', 1)).not.toBe(first);
});
