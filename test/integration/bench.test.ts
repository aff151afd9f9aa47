// Tests how benchmark results are judged against their targets, compared and formatted.
import { describe, expect, test } from 'vitest';
import {
  CACHED,
  EVICTED,
  headlineRows,
  headlineTable,
  type Kind,
  pageCacheRows,
  type Sample,
} from '../../bench/cases/headline-rows.ts';
import { type BenchRow, isMet, median } from '../../bench/harness/bench.ts';
import { hasSettled } from '../../bench/harness/settling.ts';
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

  test('a target whose benchmark did not run is reported as not measured', () => {
    expect(wordsOf(judged('Spring Boot test: CPU time', result('latency'))).verdict).toBe('not measured');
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

describe('the headline results', () => {
  const sample = (kind: Kind, seconds: number, cpuSeconds: number): Sample => ({
    kind,
    workload: 'uncompressed',
    records: 600_400,
    seconds,
    cpuSeconds,
    cachedPercent: null,
  });
  const runs = [
    [
      sample('ottla', 1, 4),
      sample('ottla', 2, 4),
      sample('ottla', 9, 4),
      sample('apache', 3, 5),
      sample('replay', 1, 1),
    ],
    [sample('ottla', 1, 8), sample('apache', 1, 10), sample('replay', 0.8, 1)],
  ];

  test('show the ranges of the medians, and of the ratios within each run', () => {
    expect(headlineTable(runs).replace(/ +/g, ' ')).toContain(
      '| uncompressed | 300,000–600,000 | 200,000–600,000 | n/a | 600,000–751,000 | 1.00–1.50 | 0.80 | n/a | 0.50–0.80 |',
    );
  });

  test('have targets only for warm servers', () => {
    expect(headlineRows(runs, 'warm').map(isMet)).toEqual([true, false]);
    expect(headlineRows(runs, 'cold').map(isMet)).toEqual([null, null]);
  });

  test('fall short if one read found the page cache in the wrong state', () => {
    const reads = (cached: number, evicted: number): Sample[] => [
      { ...sample('ottla', 1, 1), workload: CACHED, cachedPercent: cached },
      { ...sample('ottla', 1, 1), workload: EVICTED, cachedPercent: evicted },
    ];
    expect(pageCacheRows(reads(100, 0)).map(isMet)).toEqual([true, true]);
    expect(pageCacheRows([...reads(100, 0), ...reads(90, 10)]).map(isMet)).toEqual([false, false]);
  });
});

test.each([
  ['too few rounds', [5, 5, 5], false],
  ['a plateau', [20, 9, 5, 5.1, 4.9, 5], true],
  ['a slow, steady fall', [100, 97, 94, 91], false],
  ['a fall within the tolerance', [100, 100, 96, 96], true],
  ['a fall after a plateau', [5, 5, 5, 5, 4], false],
  ['one flat step in a fall', [9, 7, 5, 5], false],
  ['a rise', [5, 5, 6, 6], true],
])('the settling rule judges %s', (_, rounds, expected) => {
  expect(hasSettled(rounds)).toBe(expected);
});

test('a Markdown table pads its columns and escapes pipes', () => {
  expect(markdownTable(['Name'], [['a | b']])).toBe('| Name   |\n| ---    |\n| a \\| b |');
});
