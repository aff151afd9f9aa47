import { expect, test, vi } from 'vitest';
import { RequestCoalescing } from '../../../src/net/request-coalescing.ts';
import type { ConnectionContext } from '../../../src/wire/connection-context.ts';

const TURNS = 6000;

interface Load {
  /** The clients, by number, whose requests come in this turn of the event loop. */
  readonly senders: (turn: number) => number[];
  readonly turnMs?: number;
  readonly requestBytes?: number;
  /** `turn`: in which it is asked. */
  readonly isBusy?: (turn: number) => boolean;
  /** Those from this number on send something else than Produce. */
  readonly producers?: number;
}

/** Gives each sleep of the thread, and the turns in which each request came and was served. */
function runUnder({ senders, turnMs = 0.5, requestBytes = 100, isBusy = () => true, producers = 200 }: Load) {
  let turn = 0;
  const sleeps: { turn: number; ms: number }[] = [];
  const atEnd: (() => void)[] = [];
  const coalescing = new RequestCoalescing({
    machine: { isBusy: () => isBusy(turn), sleep: (ms) => sleeps.push({ turn, ms }) },
    clock: { nowMs: () => turn * turnMs, monotonicMs: () => turn * turnMs },
    nextIteration: (action) => atEnd.push(action),
  });
  const dispatch = coalescing.before(() => null);
  const peers = Array.from({ length: 200 }, (_, i) => ({ connectionId: String(i) }) as ConnectionContext);
  const request = Buffer.alloc(requestBytes);
  const served: { came: number; turn: number }[] = [];
  for (; turn < TURNS || atEnd.length > 0; turn++) {
    const came = turn;
    for (const sender of turn < TURNS ? senders(turn) : []) {
      const serve = () => {
        served.push({ came, turn });
        dispatch(request, peers[sender]!);
      };
      if (sender < producers) coalescing.coalesce(request.length, serve);
      else serve();
    }
    for (const action of atEnd.splice(0)) action();
  }
  return { sleeps, served };
}

/** While the load lasts. */
const sleepsUnder = (load: Load) => runUnder(load).sleeps.filter(({ turn }) => turn < TURNS);

const oneAfterAnother = (clients: number, perTurn: number) => (turn: number) =>
  Array.from({ length: perTurn }, (_, i) => (turn * perTurn + i) % clients);

/** One client, with a request in every other turn, and now and then `depth` at once. */
const producer =
  (depth: number, burstEach = 12) =>
  (turn: number) =>
    Array<number>(turn % burstEach === 0 ? depth : 1 - (turn % 2)).fill(0);

test('requests of many clients gather while no core is idle', () => {
  const { sleeps, served } = runUnder({ senders: oneAfterAnother(200, 2) });
  expect(sleeps.length).toBeGreaterThan(TURNS / 3);
  expect(new Set(sleeps.map(({ ms }) => ms))).toEqual(new Set([1]));
  expect(served.map(({ came }) => came)).toEqual(Array.from({ length: 2 * TURNS }, (_, i) => i >> 1));
  expect(new Set(served.map(({ came, turn }) => turn - came))).toEqual(new Set([0, 1]));
});

test('a small crowd waits only until a quarter of it can have come', () => {
  // Ten requests take 0.5 ms to come, of which a turn has gone by.
  expect(sleepsUnder({ senders: oneAfterAnother(40, 2), turnMs: 0.1 }).at(-1)?.ms).toBeCloseTo(0.4);
});

test('who stays when the crowd has left is soon served at once again', () => {
  const { served } = runUnder({ senders: (turn) => oneAfterAnother(turn < 1000 ? 200 : 2, 2)(turn) });
  expect(served.findLast(({ came, turn }) => turn > came)?.turn).toBeLessThan(2000);
});

test('the last of a crowd waits for a few rounds only', () => {
  const { sleeps } = runUnder({ senders: (turn) => oneAfterAnother(200, turn < 1000 ? 8 : 1)(turn) });
  const afterCrowd = sleeps.filter(({ turn }) => turn > 1000 && turn < 1040);
  expect(afterCrowd.length).toBeGreaterThan(0);
  expect(afterCrowd.length).toBeLessThanOrEqual(5);
});

test('a crowd that comes to an idle machine has its rounds within 60 ms', () => {
  let looks = 0;
  const [first] = sleepsUnder({ senders: oneAfterAnother(200, 2), isBusy: () => looks++ > 0 });
  expect(first!.turn * 0.5).toBeLessThan(60);
});

test('a machine that only seems busy to a short look has one plan, and no more', () => {
  let askedTurn = 0;
  const isBusy = (turn: number) => {
    const isShort = turn - askedTurn < 100;
    askedTurn = turn;
    return isShort;
  };
  expect(sleepsUnder({ senders: oneAfterAnother(200, 2), isBusy }).at(-1)!.turn).toBeLessThan(600);
});

test('the rounds of producers are not thin because most of the crowd asks for something else', () => {
  const senders = (turn: number) => [turn % 40, ...oneAfterAnother(160, 9)(turn).map((other) => 40 + other)];
  expect(sleepsUnder({ senders, producers: 40 }).length).toBeGreaterThan(TURNS / 3);
});

test('a machine that keeps a core idle beside a crowd is seldom asked', () => {
  const isBusy = vi.fn(() => false);
  runUnder({ senders: oneAfterAnother(200, 2), isBusy });
  expect(isBusy.mock.calls.length).toBeLessThan(20);
});

test('nobody waits where a core is idle, where few ask, or where a turn is worth its wake-up', () => {
  expect(sleepsUnder({ senders: oneAfterAnother(200, 2), isBusy: () => false })).toEqual([]);
  expect(sleepsUnder({ senders: oneAfterAnother(10, 2) })).toEqual([]);
  expect(sleepsUnder({ senders: oneAfterAnother(200, 60) })).toEqual([]);
  expect(sleepsUnder({ senders: oneAfterAnother(200, 2), requestBytes: 32_768 })).toEqual([]);
});

test('requests of a producer that sends ahead gather for as long as two take to come, and half a millisecond at most', () => {
  const slow = sleepsUnder({ senders: producer(3) });
  expect(slow.length).toBeGreaterThan(TURNS / 3);
  expect(new Set(slow.map(({ ms }) => ms))).toEqual(new Set([0.5]));
  expect(sleepsUnder({ senders: producer(3), turnMs: 0.05 })[0]?.ms).toBeCloseTo(0.15);
});

test.each<[string, Load]>([
  ['waits for each answer', { senders: producer(1) }],
  ['has only two requests under way', { senders: producer(2, 2) }],
  ['leaves a core idle', { senders: producer(3), isBusy: () => false }],
  ['sends seldom', { senders: producer(3), turnMs: 5 }],
  ['sends large requests', { senders: producer(3), requestBytes: 131_072 }],
  ['has the next request there already', { senders: () => [0, 0, 0] }],
  ['is served together with a client that waits', { senders: (turn) => (turn % 2 === 0 ? [1, 0, 0, 0] : []) }],
])('there is no sleep for a producer that %s', (_, load) => {
  expect(sleepsUnder(load)).toEqual([]);
});

test('the sleeps soon end when a producer no longer sends ahead', () => {
  const sleeps = sleepsUnder({ senders: (turn) => producer(turn < 1200 ? 3 : 1)(turn) });
  expect(sleeps.at(-1)?.turn).toBeLessThan(1270);
});

test('who waits for its answers but for a rare burst meets few sleeps', () => {
  expect(sleepsUnder({ senders: producer(3, 400) }).length).toBeLessThanOrEqual((TURNS / 400) * 6);
});
