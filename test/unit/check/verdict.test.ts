import { expect, test } from 'vitest';
import { isDeadLetterName } from '../../../src/toolkit/check/outputs.ts';
import { Rows } from '../../../src/toolkit/check/rows.ts';
import { conclude } from '../../../src/toolkit/check/verdict.ts';

const PASS = { claim: 'it lost none', gaps: [], remarks: [], excused: ['write-rejected'], isStrict: false };

test.for([
  ['write-outage', 'met', { isStrict: true }, 'PASS'],
  ['write-outage', 'not-tried', { isStrict: true }, 'PASS'],
  ['write-outage', 'missed', {}, 'experiment-missed'],
  ['write-rejected', 'missed', {}, 'partial PASS'],
  ['write-rejected', 'missed', { excused: [] }, 'experiment-missed'],
  ['write-outage', 'met', { gaps: ['A gap.'] }, 'partial PASS'],
  ['write-outage', 'met', { gaps: ['A gap.'], isStrict: true }, 'partial'],
] as const)('%s (%s) with %j gives %s', ([name, state, options, expected]) => {
  const decide = () => conclude([{ name, state, description: '' }], { ...PASS, ...options });
  if (expected.endsWith('PASS')) expect(decide()).toMatchObject({ verdict: 'PASS', partial: expected !== 'PASS' });
  else expect(decide).toThrow(expect.objectContaining({ missing: expected }));
});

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
