// An expiry pass over transactional ids runs in slices. transaction-decisions.test.ts covers which ids expire.
import { expect, test } from 'vitest';
import { SnapshotRegistry } from '../../../../src/base/timeline-map.ts';
import { newTransactionMetadata } from '../../../../src/coordinator/transaction/transaction-metadata.ts';
import { newTransactionRecord } from '../../../../src/coordinator/transaction/transaction-records.ts';
import { TransactionShard } from '../../../../src/coordinator/transaction/transaction-shard.ts';

const EXPIRATION_MS = 1000;
const INTERVAL_MS = 3_600_000;

function shardOf(ids: readonly string[]): TransactionShard {
  const shard = new TransactionShard(
    {
      abortTimedOutIntervalMs: 10_000,
      transactionalIdExpirationMs: EXPIRATION_MS,
      removeExpiredIntervalMs: INTERVAL_MS,
      transactionVersion: () => 2,
    },
    0,
    new SnapshotRegistry(),
  );
  for (const id of ids) use(shard, id, 0);
  return shard;
}

function use(shard: TransactionShard, id: string, nowMs: number): void {
  shard.replay(newTransactionRecord(id, newTransactionMetadata(1, 60_000, nowMs), 2));
}

/** Runs one slice. Returns the ids that it removed, and the delay until the next slice. */
function runSlice(shard: TransactionShard): { readonly removed: string[]; readonly delayMs: number } {
  const { records, effects } = shard.handle({ kind: 'removeExpired' }, EXPIRATION_MS);
  for (const record of records) shard.replay(record);
  const [next] = effects;
  if (next?.kind !== 'schedule') throw new Error('nothing more is scheduled');
  expect(next.longWork).toBe(true);
  return {
    removed: records.flatMap((record) => (record.kind === 'transaction' ? [record.transactionalId] : [])),
    delayMs: next.delayMs,
  };
}

function runPass(shard: TransactionShard, between: () => void = () => {}): string[][] {
  const slices: string[][] = [];
  for (;;) {
    const { removed, delayMs } = runSlice(shard);
    slices.push(removed);
    if (delayMs !== 0) {
      expect(delayMs).toBe(INTERVAL_MS);
      return slices;
    }
    between();
  }
}

const names = (count: number) => Array.from({ length: count }, (_, i) => `id${i}`);

test('a thousand unused ids expire in slices of a few hundred', () => {
  const shard = shardOf(names(1000));
  const slices = runPass(shard);
  expect(Math.max(...slices.map(({ length }) => length))).toBeLessThanOrEqual(200);
  expect(slices.flat()).toEqual(names(1000));
  expect(runPass(shard)).toEqual([[]]);
});

test('an id that is used between two slices stays', () => {
  const shard = shardOf(names(1000));
  const slices = runPass(shard, () => use(shard, 'id999', EXPIRATION_MS));
  expect(slices.flat()).toEqual(names(999));
});

test('ten thousand ids in use are checked in several slices', () => {
  const shard = shardOf([]);
  for (const id of names(10_000)) use(shard, id, 1);
  expect(runPass(shard)).toEqual([[], [], []]);
});
