import { expect, test, vi } from 'vitest';
import { awaitMarkers } from '../../../../src/toolkit/client/records/pending-markers.ts';

vi.mock('../../../../src/toolkit/client/records/partition-requests.ts', () => ({
  partitionOffsets: async (_client, _topic, { isolation }) => new Map([[0, isolation === 'read_committed' ? 0 : 1]]),
}));

/** Each poll takes a second, and gets the next list of transactions that are being ended. Returns the number of polls. */
async function pollsUntilOver(endingAt: (poll: number) => string[]): Promise<number> {
  let polls = 0;
  const client = {
    topic: async () => ({ partitions: [{ partitionIndex: 0 }] }),
    metadata: async () => ({ brokers: [{ nodeId: 1 }] }),
    send: async () => ({
      body: { transactionStates: endingAt(polls++).map((transactionalId) => ({ transactionalId })) },
    }),
  };
  const timer = {
    schedule: (_delayMs, run) => {
      queueMicrotask(run);
      return { cancel() {} };
    },
  };
  await awaitMarkers(
    { client, timer, clock: { monotonicMs: () => polls * 1000 }, signal: new AbortController().signal },
    't',
  );
  return polls;
}

test('a read waits for markers that an overloaded broker writes late', async () => {
  expect(await pollsUntilOver((poll) => (poll < 4 ? ['slow'] : []))).toBe(5);
});

test('a read does not wait for transactions that began to end after it', async () => {
  expect(await pollsUntilOver((poll) => [`id-${poll}`])).toBe(2);
});
