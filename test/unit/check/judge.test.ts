import { expect, test } from 'vitest';
import { judge } from '../../../src/toolkit/check/judge.ts';
import { Progress } from '../../../src/toolkit/check/progress.ts';

const RULES = { wasKilled: false, mayStop: false, stallMs: 10_000, quietMs: 3000, parkedMs: 0 };

/**
 * Every second, one more input arrives. The first is committed, and arrives only when `world` says so. A wait times out
 * after a minute. Returns the kills and the ruling, with their times in seconds.
 */
function story(rules, world: (seconds: number) => { hasArrived?: boolean; retryLag?: number; open?: string[] }) {
  let seconds = 0;
  const observe = () => {
    const { hasArrived = false, retryLag } = world(seconds);
    const cases = Array.from({ length: seconds + 1 }, (_, offset) => ({
      input: { topic: 'orders', partition: 0, offset },
      times: Number(offset > 0 || hasArrived),
      copies: new Map([['paid', 1]]),
    }));
    const retry = { topic: 'retry', partition: 0, endOffset: 1, committedOffset: 1 - retryLag, lag: retryLag };
    const groups = [{ members: [], partitions: retryLag === undefined ? [] : [retry] }];
    const progress = new Progress({ from: ['orders'], to: ['paid'] }, groups, { cases, promiseOf: () => 'committed' });
    return { nowMs: 1000 * seconds, progress, endOffsets: new Map([['orders-0', seconds + 1]]), exitCount: 0 };
  };
  const lines: string[] = [];
  const judging = judge({ ...RULES, ...rules }, observe());
  for (let next = judging.next(); ;) {
    if (next.done) return [...lines, `${next.value.loss?.kind ?? 'delivered'} at ${seconds}`];
    const { action, until } = next.value;
    if (action === 'kill' || action === 'give-up') lines.push(`${action} at ${seconds}`);
    if (action === 'give-up') return lines;
    const isDone = () => until?.(observe(), world(seconds).open ?? []) ?? false;
    let hasSucceeded = isDone();
    for (const end = seconds + 60; until && !hasSucceeded && seconds < end; hasSucceeded = isDone()) seconds++;
    next = judging.next({ seen: observe(), hasSucceeded });
  }
}

test.for([
  ['a record that trails later ones a little', {}, (at) => ({ hasArrived: at >= 3 }), ['delivered at 3']],
  ['a missing record, only after a kill', {}, () => ({}), ['kill at 6', 'lost at 12']],
  ['a missing record, without a second kill', { wasKilled: true }, () => ({}), ['lost at 6']],
  ['a parked record', { parkedMs: 30_000 }, (at) => ({ hasArrived: at >= 30 }), ['kill at 6', 'delivered at 30']],
  ['a record in a retry topic', {}, (at) => ({ retryLag: Number(at < 40), hasArrived: at >= 40 }), ['delivered at 40']],
  ['a record in a transaction', {}, (at) => ({ open: ['paid-0 5'], hasArrived: at >= 40 }), ['delivered at 40']],
  ['a retry topic that never drains', {}, () => ({ retryLag: 1 }), ['give-up at 61']],
])('judges %s', ([, rules, world, expected]) => {
  expect(story(rules, world)).toEqual(expected);
});
