// Tests how benchmark results are judged against their targets, compared and formatted.
import { describe, expect, test } from 'vitest';
import { cpuRowName, headlineTable, rateRowName, WORKLOADS } from '../../bench/cases/headline-rows.ts';
import { type BenchRow, median } from '../../bench/harness/bench.ts';
import { goals, judge, lossesOf, wordsOf } from '../../bench/report/goals.ts';
import { markdownTable } from '../../bench/report/markdown-table.ts';
import { isWorse, type Result } from '../../bench/report/results.ts';

function result(bench: string, ...rows: BenchRow[]): Result {
  return { bench, title: bench, machine: 'a machine', size: 'quick', seconds: 1, rows, raw: [] };
}

const judged = (line: string, ...results: Result[]) => judge(results).find((each) => each.line === line)!;

describe('the performance targets', () => {
  test('a target uses the last matching row that has a bound', () => {
    const rows = [
      { name: '1,000 partitions: create', value: 1, apache: 1, unit: 'ms' },
      { name: '10,000 partitions: create', value: 30, apache: 100, unit: 'ms', target: 0.5 },
      { name: '99 partitions: create', value: 1, apache: 1, unit: 'ms' },
    ];
    const line = judged('10,000 partitions: creation time', result('partitions', ...rows));
    expect(line.row).toBe(rows[1]);
    expect(wordsOf(line)).toEqual({ measured: '0.30 ×', wanted: '≤ 0.5 ×', verdict: 'pass' });
  });

  test('a row without an Apache Kafka figure is judged by its absolute value', () => {
    const row = { name: 'start to serving, empty directory', value: 240, unit: 'ms', target: 200 };
    const line = judged('Start time on an empty directory', result('start', row));
    expect(wordsOf(line)).toEqual({ measured: '240 ms', wanted: '≤ 200 ms', verdict: 'falls short' });
  });

  test('the event-loop delay target uses the worst benchmark', () => {
    const row = (value: number): BenchRow => ({
      ...{ name: 'x: event-loop delay p99.9 while serving', value, unit: 'ms', target: 50 },
    });
    const line = judged(goals.find(({ bench }) => bench === null)!.line, result('a', row(60)), result('b', row(7)));
    expect(line.row?.value).toBe(60);
  });

  test('a benchmark with its own event-loop delay target does not count toward the general one', () => {
    const row = (value: number): BenchRow => ({ name: 'x: event-loop delay p99.9', value, unit: 'ms', target: 50 });
    const lines = judge([result('a', row(7)), result('cluster-partitions', row(60))]).filter(({ row }) => row !== null);
    expect(lines.map((line) => wordsOf(line).verdict)).toEqual(['pass', 'falls short']);
  });

  test('a target whose benchmark did not run is reported as not measured', () => {
    expect(wordsOf(judged('CPU time when idle', result('produce'))).verdict).toBe('not measured');
  });
});

test('lists every row in which Apache Kafka is ahead, even if the row meets its target', () => {
  const slower = { name: 'a group joins', value: 3, apache: 2, unit: 'ms', target: 2 };
  const fewer = { name: 'consumed', value: 5, apache: 9, unit: 'records/s' };
  const better = { name: 'produced', value: 9, apache: 5, unit: 'records/s' };
  const alone = { name: 'start', value: 5, unit: 'ms' };
  expect(lossesOf([result('x', slower, fewer, better, alone)])).toEqual([slower, fewer]);
});

test('the median of an even number of samples is the mean of the middle two', () => {
  expect(median([4, 1, 3, 2])).toBe(2.5);
  expect(median([9, 1, 5])).toBe(5);
});

test('a lower rate, a longer time or a worse ratio counts as a regression', () => {
  const row = (value: number, unit: string, apache?: number): BenchRow => ({
    ...{ name: 'x', value, unit },
    ...(apache === undefined ? {} : { apache }),
  });
  expect(isWorse(row(100, 'records/s'), row(200, 'records/s'))).toBe(true);
  expect(isWorse(row(200, 'records/s'), row(100, 'records/s'))).toBe(false);
  expect(isWorse(row(200, 'ms'), row(100, 'ms'))).toBe(true);
  expect(isWorse(row(110, 'ms'), row(100, 'ms'))).toBe(false);
  expect(isWorse(row(50, '%'), row(100, '%'))).toBe(true);
  // Both servers are slower by the same factor, so the machine is the cause.
  expect(isWorse(row(200, 'ms', 400), row(100, 'ms', 200))).toBe(false);
  // If only one run has a ratio, the absolute values are compared.
  expect(isWorse(row(100, 'ms'), row(100, 'ms', 200))).toBe(false);
});

describe('the headline table', () => {
  const rows: BenchRow[] = WORKLOADS.flatMap((workload) => [
    { name: rateRowName('warm', workload), unit: 'records/s', value: 300_400, apache: 200_000, kfake: 400_000 },
    { name: cpuRowName('warm', workload), unit: 'ns', value: 500, apache: 2000, kfake: 100 },
  ]);

  test('shows rounded rates and their ratios', () => {
    expect(headlineTable(rows, 'warm')?.replace(/ +/g, ' ')).toContain(
      '| lz4 | 300,000 | 200,000 | 400,000 | 1.50 | 0.25 | 0.75 |',
    );
  });

  test('is omitted for a phase that was not measured', () => {
    expect(headlineTable(rows, 'cold')).toBeNull();
  });
});

test('a Markdown table pads its columns and escapes pipes', () => {
  expect(markdownTable(['Name'], [['a | b']])).toBe('| Name   |\n| ---    |\n| a \\| b |');
});
