import { expect } from 'vitest';

/**
 * Checks the output of the failing test that each framework has a copy of. With the topics "orders" and "payments", it
 * writes a record to "orders" and to "orders.dlq", moves the group "billing" to the start, and adds a fault for "payments".
 */
export function expectSameReport(output: string): void {
  const lines = /Written since.*?topic-created: topic orders\.dlq/s.exec(output)?.[0].split('\n') ?? [];
  // A fixture whose broker is new, or that creates its topics after the reset, begins with a mark and not with a reset.
  const shown = lines.map((line) => line.replace(/^\s*([\d:.]{12} )?/, '')).filter((line) => !/^reset: /.test(line));
  expect(shown, output).toEqual([
    'Written since this test began: orders +1, orders.dlq +1, payments +0',
    expect.stringMatching(/^Problem: Group "billing" has 1 record to read, but no members\. Start a .* polling\.$/),
    'Fault {"api":"Produce","topic":"payments","error":"NOT_ENOUGH_REPLICAS"} was never hit.',
    'Events:',
    'topic-created: topic orders.dlq',
  ]);
}
