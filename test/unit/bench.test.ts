// What the benches make of their figures: which rows a line of the goals takes, what counts as worse, the page.
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { type BenchRow, median } from '../../bench/harness/bench.ts';
import { goals, judge, lossesOf, wordsOf } from '../../bench/report/goals.ts';
import {
  pagePath,
  readLastRun,
  renderResults,
  resultsPagePath,
  withEarlier,
  withTables,
} from '../../bench/report/report.ts';
import { isWorse, type Result } from '../../bench/report/results.ts';

function result(bench: string, ...rows: BenchRow[]): Result {
  return { bench, title: bench, machine: 'a machine', size: 'quick', seconds: 1, rows, raw: [] };
}

const judged = (line: string, ...results: Result[]) => judge(results).find((each) => each.line === line)!;

describe('the performance targets', () => {
  test('a line takes the row with a bound, and of several the last one', () => {
    const rows = [
      { name: '1,000 partitions: create', value: 1, apache: 1, unit: 'ms' },
      { name: '10,000 partitions: create', value: 30, apache: 100, unit: 'ms', target: 0.5 },
      { name: '99 partitions: create', value: 1, apache: 1, unit: 'ms' },
    ];
    const line = judged('10,000 partitions: creation time', result('partitions', ...rows));
    expect(line.row).toBe(rows[1]);
    expect(wordsOf(line)).toEqual({ measured: '0.30 ×', wanted: '≤ 0.5 ×', verdict: 'pass' });
  });

  test('a line without Apache Kafka is judged by its value', () => {
    const row = { name: 'start to serving, empty directory', value: 240, unit: 'ms', target: 200 };
    const line = judged('Start time on an empty directory', result('start', row));
    expect(wordsOf(line)).toEqual({ measured: '240 ms', wanted: '≤ 200 ms', verdict: 'falls short' });
  });

  test('the delay of the event loop is that of the worst bench', () => {
    const row = (value: number): BenchRow => ({
      ...{ name: 'x: event-loop delay p99.9 while serving', value, unit: 'ms', target: 50 },
    });
    const line = judged(goals.find(({ bench }) => bench === null)!.line, result('a', row(60)), result('b', row(7)));
    expect(line.row?.value).toBe(60);
  });

  test('a bench with a line of its own for that delay is told there', () => {
    const row = (value: number): BenchRow => ({ name: 'x: event-loop delay p99.9', value, unit: 'ms', target: 50 });
    const lines = judge([result('a', row(7)), result('cluster-partitions', row(60))]).filter(({ row }) => row !== null);
    expect(lines.map((line) => wordsOf(line).verdict)).toEqual(['pass', 'falls short']);
  });

  test('a line whose bench did not run is not measured', () => {
    expect(wordsOf(judged('CPU time when idle', result('produce'))).verdict).toBe('not measured');
  });
});

test('what Apache Kafka does better is told, whatever the line demands', () => {
  const slower = { name: 'a group joins', value: 3, apache: 2, unit: 'ms', target: 2 };
  const fewer = { name: 'consumed', value: 5, apache: 9, unit: 'records/s' };
  const better = { name: 'produced', value: 9, apache: 5, unit: 'records/s' };
  const alone = { name: 'start', value: 5, unit: 'ms' };
  expect(lossesOf([result('x', slower, fewer, better, alone)])).toEqual([slower, fewer]);
});

test('the median of an even number of samples is between the two in the middle', () => {
  expect(median([4, 1, 3, 2])).toBe(2.5);
  expect(median([9, 1, 5])).toBe(5);
});

test('worse is a lower rate, a longer time, a worse ratio', () => {
  const row = (value: number, unit: string, apache?: number): BenchRow => ({
    ...{ name: 'x', value, unit },
    ...(apache === undefined ? {} : { apache }),
  });
  expect(isWorse(row(100, 'records/s'), row(200, 'records/s'))).toBe(true);
  expect(isWorse(row(200, 'records/s'), row(100, 'records/s'))).toBe(false);
  expect(isWorse(row(200, 'ms'), row(100, 'ms'))).toBe(true);
  expect(isWorse(row(110, 'ms'), row(100, 'ms'))).toBe(false);
  expect(isWorse(row(50, '%'), row(100, '%'))).toBe(true);
  // Slower than then, but so was Apache Kafka: the machine is.
  expect(isWorse(row(200, 'ms', 400), row(100, 'ms', 200))).toBe(false);
  // A ratio and a time cannot be compared, two times can.
  expect(isWorse(row(100, 'ms'), row(100, 'ms', 200))).toBe(false);
});

describe('docs/benchmarks.md', () => {
  const page = readFileSync(pagePath, 'utf8');

  test('its tables are those of bench/last-run.json (npm run bench -- report)', () => {
    expect(withTables(page, readLastRun())).toBe(page);
  });

  test('a bench that was not run again stays in it', () => {
    const [idle, soak] = [{ ...result('idle'), seconds: 2 }, result('soak')];
    expect(withEarlier([idle], [soak, result('idle')])).toEqual([idle, soak]);
  });

  test('its tables are replaced, and nothing else', () => {
    const headline = readLastRun().find(({ bench }) => bench === 'headline')!;
    const figures = { 'warm, lz4': [300_400, 200_000, 400_000], 'warm, lz4: CPU time per record': [500, 2000, 100] };
    const rows = headline.rows.map((row) => {
      const [value, apache, kfake] = figures[row.name] ?? [row.value, row.apache, row.kfake];
      return { ...row, value, apache, kfake };
    });
    const renewed = withTables(page, [{ ...headline, rows }]);
    expect(renewed.replace(/ +/g, ' ')).toContain('| lz4 | 300,000 | 200,000 | 400,000 | 1.50 | 0.25 | 0.75 |');
    expect(withTables(renewed, readLastRun())).toBe(page);
    expect(() => withTables('a page without them', [])).toThrow('markers');
  });

  test('a headline run without the cold table is refused', () => {
    const headline = readLastRun().find(({ bench }) => bench === 'headline')!;
    const rows = headline.rows.filter(({ name }) => !name.startsWith('cold'));
    expect(() => withTables(page, [{ ...headline, rows }])).toThrow('a full run');
  });
});

describe('bench/last-run.md', () => {
  test('it is made from bench/last-run.json (npm run bench -- report)', () => {
    expect(readFileSync(resultsPagePath, 'utf8')).toBe(renderResults(readLastRun()));
  });

  test('a row shows its ratio and whether it meets its target', () => {
    const row = { name: 'idle | busy', value: 1234, apache: 2468, unit: 'ms', target: 0.4 };
    expect(renderResults([result('idle', row)]).replace(/ +/g, ' ')).toContain(
      '| idle \\| busy | 1,234 ms | 2,468 | 0.50 | ≤ 0.4: **falls short** |',
    );
  });
});
