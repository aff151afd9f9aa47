import { describe, expect, test } from 'vitest';
import type { Random } from '../../../src/base/random.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { type FetchResult, failedFetch, noRecords } from '../../../src/replication/fetch-records.ts';
import { nextSessionEpoch, type RequestedPartition } from '../../../src/replication/fetch-session.ts';
import {
  FetchSessionCache,
  type SessionRequest,
  SURPLUS_PARTITIONS_MAX,
} from '../../../src/replication/fetch-session-cache.ts';

const evictionMs = 120_000;

class Counter implements Random {
  #next = 0;
  nextInt(): number {
    return this.#next++;
  }
  bytes(count: number): Buffer {
    return Buffer.alloc(count);
  }
}

function newCache(sessionsMax = 10): FetchSessionCache {
  return new FetchSessionCache({ random: new Counter(), sessionsMax, evictionMs });
}

function newRequested(partition: number, fetchOffset = 0, topic = 't'): RequestedPartition {
  return {
    topic,
    topicId: ZERO_UUID,
    partition,
    fetchOffset,
    partitionMaxBytes: 1000,
    currentLeaderEpoch: -1,
    lastFetchedEpoch: -1,
    fetcherLogStartOffset: -1,
  };
}

function newRequest(changes: Partial<SessionRequest> = {}): SessionRequest {
  return {
    sessionId: 0,
    sessionEpoch: 0,
    fromFollower: false,
    usesTopicIds: false,
    partitions: [],
    forgotten: [],
    partitionCount: () => 1000,
    nowMs: 0,
    ...changes,
  };
}

function newResult(request: RequestedPartition, changes: Partial<FetchResult> = {}): FetchResult {
  const offsets = { error: 'NONE', highWatermark: 10, lastStableOffset: 10, logStartOffset: 0 } as const;
  return { ...failedFetch(request, 'NONE'), ...offsets, ...changes };
}

/** Opens a session over partitions 0 … count-1, and reports a high watermark of 10 for each. */
function open(cache: FetchSessionCache, count: number, changes: Partial<SessionRequest> = {}): number {
  const partitions = Array.from({ length: count }, (_, index) => newRequested(index));
  const context = cache.begin(newRequest({ partitions, ...changes }));
  return context.respond(
    context.partitions.map((partition) => newResult(partition)),
    changes.nowMs ?? 0,
  ).sessionId;
}

const numbers = (partitions: readonly { partition: number }[]) => partitions.map(({ partition }) => partition);
const told = (results: readonly FetchResult[]) => results.map((result) => result.request.partition);

describe('a full fetch', () => {
  test('opens a session and returns every partition', () => {
    const cache = newCache();
    const context = cache.begin(newRequest({ partitions: [newRequested(0), newRequested(1)] }));
    const answer = context.respond(
      context.partitions.map((partition) => newResult(partition)),
      0,
    );
    expect(answer).toMatchObject({ error: 'NONE', sessionId: 1 });
    expect(answer.results).toHaveLength(2);
    expect(cache.size).toBe(1);
  });

  test('with epoch -1 closes the session it names, and opens no new one', () => {
    const cache = newCache();
    const sessionId = open(cache, 1);
    const context = cache.begin(newRequest({ sessionId, sessionEpoch: -1, partitions: [newRequested(0)] }));
    expect(context.respond([newResult(newRequested(0))], 0)).toMatchObject({ sessionId: 0 });
    expect(cache.size).toBe(0);
  });

  test('with epoch 0 replaces the session it names', () => {
    const cache = newCache();
    const sessionId = open(cache, 1);
    expect(open(cache, 1, { sessionId })).not.toBe(sessionId);
    expect(cache.size).toBe(1);
  });
});

describe('an incremental fetch', () => {
  test('is accepted only with the next session epoch', () => {
    const cache = newCache();
    const sessionId = open(cache, 1);
    expect(cache.begin(newRequest({ sessionId, sessionEpoch: 2 })).error).toBe('INVALID_FETCH_SESSION_EPOCH');
    expect(cache.begin(newRequest({ sessionId, sessionEpoch: 1 })).error).toBe('NONE');
    expect(cache.begin(newRequest({ sessionId, sessionEpoch: 1 })).error).toBe('INVALID_FETCH_SESSION_EPOCH');
    expect(cache.begin(newRequest({ sessionId, sessionEpoch: 2 })).error).toBe('NONE');
    expect(nextSessionEpoch(0x7fffffff)).toBe(1);
  });

  test('for an unknown session fails with FETCH_SESSION_ID_NOT_FOUND and session id 0', () => {
    const context = newCache().begin(newRequest({ sessionId: 77, sessionEpoch: 1, partitions: [newRequested(0)] }));
    expect(context.respond([], 0)).toEqual({ error: 'FETCH_SESSION_ID_NOT_FOUND', sessionId: 0, results: [] });
    expect(context.partitions).toEqual([]);
  });

  test('by topic id in a name-based session fails with FETCH_SESSION_TOPIC_ID_ERROR', () => {
    const cache = newCache();
    const sessionId = open(cache, 1);
    const context = cache.begin(newRequest({ sessionId, sessionEpoch: 1, usesTopicIds: true }));
    expect(context.error).toBe('FETCH_SESSION_TOPIC_ID_ERROR');
  });

  test("reads every partition of the session, after applying the request's changes", () => {
    const cache = newCache();
    const sessionId = open(cache, 3);
    const context = cache.begin(
      newRequest({
        sessionId,
        sessionEpoch: 1,
        partitions: [newRequested(1, 42), newRequested(7)],
        forgotten: [newRequested(0)],
      }),
    );
    expect(numbers(context.partitions)).toEqual([1, 2, 7]);
    expect(context.partitions[0]!.fetchOffset).toBe(42);
  });

  test('that forgets the last partition closes the session', () => {
    const cache = newCache();
    const sessionId = open(cache, 1);
    const context = cache.begin(newRequest({ sessionId, sessionEpoch: 1, forgotten: [newRequested(0)] }));
    expect(context.respond([], 0)).toEqual({ error: 'NONE', sessionId: 0, results: [] });
    expect(cache.size).toBe(0);
  });

  test('returns only the partitions that changed', () => {
    const cache = newCache();
    const sessionId = open(cache, 5);
    const context = cache.begin(newRequest({ sessionId, sessionEpoch: 1 }));
    const changes: Partial<FetchResult>[] = [
      {},
      { highWatermark: 11 },
      { logStartOffset: 3 },
      { records: Buffer.alloc(10) },
      { error: 'NOT_LEADER_OR_FOLLOWER', highWatermark: -1, logStartOffset: -1 },
    ];
    const answer = context.respond(
      context.partitions.map((partition, index) => newResult(partition, changes[index])),
      0,
    );
    expect(told(answer.results)).toEqual([1, 2, 3, 4]);
  });

  test('returns a partition once after its error clears', () => {
    const cache = newCache();
    const sessionId = open(cache, 1);
    const failed = cache.begin(newRequest({ sessionId, sessionEpoch: 1 }));
    failed.respond([failedFetch(failed.partitions[0]!, 'KAFKA_STORAGE_ERROR')], 0);
    const well = cache.begin(newRequest({ sessionId, sessionEpoch: 2 }));
    expect(told(well.respond([newResult(well.partitions[0]!)], 0).results)).toEqual([0]);
    const again = cache.begin(newRequest({ sessionId, sessionEpoch: 3 }));
    expect(again.respond([newResult(again.partitions[0]!)], 0).results).toEqual([]);
  });

  // Found by simulation seed 26: after truncating its log, a follower never received the high watermark again.
  test('resends the high watermark after a diverging epoch', () => {
    const cache = newCache();
    const sessionId = open(cache, 1);
    const parted = cache.begin(newRequest({ sessionId, sessionEpoch: 1 }));
    parted.respond([newResult(parted.partitions[0]!, { divergingEpoch: { epoch: 1, endOffset: 5 } })], 0);
    const agreed = cache.begin(newRequest({ sessionId, sessionEpoch: 2 }));
    expect(told(agreed.respond([newResult(agreed.partitions[0]!)], 0).results)).toEqual([0]);
    const again = cache.begin(newRequest({ sessionId, sessionEpoch: 3 }));
    expect(again.respond([newResult(again.partitions[0]!)], 0).results).toEqual([]);
  });

  test('resends the high watermark in a new leader epoch, because a follower discards the previous one', () => {
    const cache = newCache();
    const sessionId = open(cache, 1);
    const partitions = [{ ...newRequested(0), currentLeaderEpoch: 1 }];
    const context = cache.begin(newRequest({ sessionId, sessionEpoch: 1, partitions }));
    expect(told(context.respond([newResult(context.partitions[0]!)], 0).results)).toEqual([0]);
  });

  test('moves partitions that returned data to the end of the session', () => {
    const cache = newCache();
    const sessionId = open(cache, 4);
    const context = cache.begin(newRequest({ sessionId, sessionEpoch: 1 }));
    const answer = context.respond(
      context.partitions.map((partition) =>
        newResult(partition, { records: partition.partition < 2 ? Buffer.alloc(1) : noRecords }),
      ),
      0,
    );
    expect(told(answer.results)).toEqual([0, 1]);
    expect(numbers(cache.begin(newRequest({ sessionId, sessionEpoch: 2 })).partitions)).toEqual([2, 3, 0, 1]);
  });

  test('that a later one in the same session overtakes fails with INVALID_FETCH_SESSION_EPOCH', () => {
    const cache = newCache();
    const sessionId = open(cache, 1);
    const slow = cache.begin(newRequest({ sessionId, sessionEpoch: 1 }));
    cache.begin(newRequest({ sessionId, sessionEpoch: 2 }));
    expect(slow.respond([], 0)).toEqual({ error: 'INVALID_FETCH_SESSION_EPOCH', sessionId, results: [] });
  });
});

describe('a full cache', () => {
  test('admits no new session while its sessions are in use', () => {
    const cache = newCache(2);
    open(cache, 5);
    open(cache, 5);
    expect(open(cache, 500, { nowMs: 1000 })).toBe(0);
    expect(cache.size).toBe(2);
  });

  test('evicts the session that has been idle longest', () => {
    const cache = newCache(2);
    const first = open(cache, 5);
    const second = open(cache, 5);
    cache.begin(newRequest({ sessionId: first, sessionEpoch: 1, nowMs: 60_000 }));
    expect(open(cache, 1, { nowMs: evictionMs + 1 })).not.toBe(0);
    expect(cache.begin(newRequest({ sessionId: second, sessionEpoch: 1 })).error).toBe('FETCH_SESSION_ID_NOT_FOUND');
    expect(cache.begin(newRequest({ sessionId: first, sessionEpoch: 2 })).error).toBe('NONE');
  });

  test('evicts an old session for a larger one, but not for a smaller one', () => {
    const cache = newCache(2);
    const small = open(cache, 2);
    const large = open(cache, 9);
    const later = evictionMs + 1;
    for (const sessionId of [small, large]) cache.begin(newRequest({ sessionId, sessionEpoch: 1, nowMs: later }));
    expect(open(cache, 1, { nowMs: later })).toBe(0);
    expect(open(cache, 3, { nowMs: later })).not.toBe(0);
    expect(cache.begin(newRequest({ sessionId: small, sessionEpoch: 2 })).error).toBe('FETCH_SESSION_ID_NOT_FOUND');
  });

  test("evicts a consumer's session for a follower immediately, but never the reverse", () => {
    const cache = newCache(1);
    open(cache, 100);
    const follower = open(cache, 1, { fromFollower: true, nowMs: 1 });
    expect(follower).not.toBe(0);
    cache.begin(newRequest({ sessionId: follower, sessionEpoch: 1, nowMs: evictionMs + 2, fromFollower: true }));
    expect(open(cache, 1000, { nowMs: evictionMs + 3 })).toBe(0);
  });

  test('with zero slots opens no sessions', () => {
    expect(open(newCache(0), 3)).toBe(0);
  });
});

describe('the size of sessions', () => {
  const many = (count: number, from = 0) => Array.from({ length: count }, (_, index) => newRequested(from + index));
  function open(cache: FetchSessionCache, changes: Partial<SessionRequest>): number {
    const context = cache.begin(newRequest(changes));
    return context.respond(
      context.partitions.map((partition) => newResult(partition)),
      changes.nowMs ?? 0,
    ).sessionId;
  }

  test('a fetch of far more partitions than exist, or with an overlong topic name, gets no session', () => {
    const cache = newCache();
    expect(open(cache, { partitions: many(1001 + SURPLUS_PARTITIONS_MAX) })).toBe(0);
    expect(open(cache, { partitions: [newRequested(0, 0, 'x'.repeat(250))] })).toBe(0);
    expect(open(cache, { partitions: many(1000 + SURPLUS_PARTITIONS_MAX) })).not.toBe(0);
  });

  test('a session that grows beyond the partitions that exist is closed', () => {
    const cache = newCache();
    const sessionId = open(cache, { partitions: many(1000) });
    const grown = cache.begin(newRequest({ sessionId, sessionEpoch: 1, partitions: many(1000, 1000) }));
    expect([grown.error, cache.size]).toEqual(['FETCH_SESSION_ID_NOT_FOUND', 0]);
  });

  test('a full cache still admits followers, and drops idle sessions for consumers', () => {
    const cache = new FetchSessionCache({ random: new Counter(), sessionsMax: 10, evictionMs, partitionsMax: 100 });
    expect(open(cache, { partitions: many(100) })).not.toBe(0);
    expect(open(cache, { partitions: many(1) })).toBe(0);
    expect(open(cache, { partitions: many(1), fromFollower: true })).not.toBe(0);
    expect(open(cache, { partitions: many(1), nowMs: evictionMs + 1 })).not.toBe(0);
    expect(cache.size).toBe(2);
  });
});
