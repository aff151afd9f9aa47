// The quick cases of the cost table. The two slow-cases files run the others.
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
