import { expect, it } from 'vitest';
import { startAfter } from '../../../src/toolkit/control-api/group-starts.ts';

const reader = { name: 'orders-0', clientId: 'kafkajs' };
const lookup = (group: string, firstMs: number, lastMs = firstMs) => ({
  ...reader,
  group,
  timesMs: [firstMs, lastMs] as const,
});

it.for([
  ['follows its lookup', [lookup('own', 20)], { 10: 0, 21: 100 }, 100],
  ['is unknown before any fetch', [lookup('own', 20)], { 10: 0 }, undefined],
  ['is not that of an earlier group', [lookup('own', 20), lookup('other', 5)], { 6: 0, 21: 100 }, 100],
  ['is not that of a later group', [lookup('own', 5), lookup('other', 20)], { 6: 0, 21: 100 }, 0],
  ['is shared by groups that agree', [lookup('own', 5), lookup('other', 6)], { 7: 100, 8: 100 }, 100],
  ['is unknown if simultaneous groups differ', [lookup('own', 5), lookup('other', 6)], { 7: 0, 8: 100 }, undefined],
  ['survives a rebalance without a new reader', [lookup('own', 5, 50)], { 6: 100 }, 100],
  ['moves with a member that starts again', [lookup('own', 5, 50)], { 6: 100, 51: 130 }, 130],
  ["follows another group's rebalance", [lookup('own', 60), lookup('other', 5, 50)], { 6: 100, 61: 0 }, 0],
  [
    'is not that of two groups that start after its rebalance',
    [lookup('own', 5, 50), lookup('second', 60), lookup('third', 70)],
    { 6: 100, 61: 0, 71: 0 },
    100,
  ],
] as const)("a group's start %s", ([, lookups, offsetsByTime, expected]) => {
  const fetches = Object.entries(offsetsByTime).map(([time, offset]) => ({ ...reader, timeMs: Number(time), offset }));
  expect(startAfter(lookups[0], lookups, fetches)).toBe(expected);
});
