import { expect, test } from 'vitest';
import { eventList } from '../../../src/toolkit/control-api/events/event-list.ts';

const linesOf = (all) => eventList(all, { namesBrokers: false }).map((line) => line.replace(/^[\d:.]{12} /, ''));
const events = (length: number, kind: string, cause?: string) =>
  Array.from({ length }, (_, index) => ({
    kind,
    time: index,
    group: `g${index}`,
    message: `m${index}`,
    count: 1,
    details: { cause },
  }));

test('more than three warnings of one kind and cause share a line', () => {
  const all = [...events(5, 'member-timed-out', 'disconnected'), ...events(3, 'member-timed-out', 'session-timeout')];
  expect(linesOf(all)).toEqual([
    'member-timed-out: m4 (and 4 more like it, for "g3", "g2", "g1" and 1 more)',
    ...['m0', 'm1', 'm2'].map((message) => `member-timed-out: ${message}`),
  ]);
});

test('each refusal has its own line, and the limit drops warnings first', () => {
  const refusals = events(21, 'record-rejected');
  expect(linesOf([...refusals, ...events(4, 'lock-expired')])).toEqual([
    'This leaves out 5 events.',
    ...refusals.slice(1).map(({ message }) => `record-rejected: ${message}`),
  ]);
});

test('routine events never displace a problem', () => {
  const lines = linesOf([...events(1, 'record-rejected'), ...events(50, 'rebalance')]);
  expect(lines.slice(0, 3)).toEqual(['This leaves out 40 events.', 'record-rejected: m0', 'rebalance: m40']);
});
