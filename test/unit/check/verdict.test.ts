import { expect, test } from 'vitest';
import { Rows } from '../../../src/toolkit/check/rows.ts';
import { isDeadLetterName } from '../../../src/toolkit/client/delivery/expectation.ts';

test('recognizes the usual names of dead-letter topics', () => {
  const names = ['orders.DLT', 'orders_dlq', 'ordersDeadLetter', 'dead-letters', 'orders-errors'];
  expect([...names, 'paid', 'deadlines', 'terrors', 'orders-retry'].filter(isDeadLetterName)).toEqual(names);
});

test('does not count the rows of an earlier run', async () => {
  const lines = ['1', '2'];
  const rows = new Rows(async () => lines);
  await rows.beforeInput();
  lines.push('2', '3');
  expect(await rows.list()).toEqual(['2', '3']);
});
