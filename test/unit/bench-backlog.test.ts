// Tests how the passes of the backlog benchmark become rows and a table.
import { expect, test } from 'vitest';
import { backlogRows, backlogTable, type Run } from '../../bench/cases/backlog-rows.ts';
import { CACHED, type Kind, type Sample } from '../../bench/cases/headline-rows.ts';
import { isMet } from '../../bench/harness/bench.ts';

const sample = (kind: Kind, seconds: number): Sample => ({
  kind,
  workload: CACHED,
  records: 1000,
  seconds,
  cpuSeconds: seconds / 10,
  cachedPercent: 100,
});
const runOf = (ottlaSeconds: number[], apacheSeconds: number): Run =>
  ottlaSeconds.map((seconds) => [sample('ottla', seconds), sample('apache', apacheSeconds)]);

test('only the median of passes 3 to 5 is judged', () => {
  expect(backlogRows([runOf([9, 9, 1, 1.25, 9], 1)]).map((row) => [row.name, isMet(row)])).toEqual([
    ['pass 1: rate', null],
    ['pass 1: CPU time', null],
    ['pass 2: rate', null],
    ['pass 2: CPU time', null],
    ['passes 3 to 5: rate', false],
    ['passes 3 to 5: CPU time', true],
  ]);
});

test('nothing is judged without Apache Kafka', () => {
  const alone = runOf([1, 1, 1, 1, 1], 1).map(([ottla]) => [ottla!]);
  expect(new Set(backlogRows([alone]).map(isMet))).toEqual(new Set([null]));
});

test('a ratio in the table compares figures of the same run', () => {
  const table = backlogTable([runOf([4, 2, 1, 1, 1], 1), runOf([8, 4, 4, 4, 4], 2)]).replace(/ +/g, ' ');
  expect(table).toContain('| pass 1 | 0.25 | 400–800 | 100–200 | 4.00 |');
  expect(table).toContain('| passes 3 to 5 | 0.50–1.00 | 100–400 | 100–200 | 1.00–2.00 |');
});
