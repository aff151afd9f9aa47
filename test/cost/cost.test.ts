// The quick cases of the cost table. The two slow-cases files run the others.
// Each input is wide, deep, repetitive or just past a limit, and goes to a broker or a command with a heap of 512 MiB. A case fails if the
// process aborts, if the result is UNKNOWN_SERVER_ERROR or a 500, or if a refusal does not name its limit.
import { expect, it } from 'vitest';
import { casesOf, isQuick, nameOf } from '../../bench/cost/row.ts';
import { costTable } from '../../bench/cost/table.ts';
import { testCostCases } from './cost-cases.ts';

it.each(Object.entries(costTable))('the rows of %s have distinct names and at least one size each', (_, rows) => {
  const names = rows.map(nameOf);
  expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  expect(rows.filter((row) => casesOf(row).length === 0).map(nameOf)).toEqual([]);
});

testCostCases(isQuick);
