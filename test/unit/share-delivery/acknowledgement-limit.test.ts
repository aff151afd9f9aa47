// One byte of a request can become one range in memory, so the ranges of a request are limited.

import { expect, test } from 'vitest';
import type { RequestContext } from '../../../src/apis/handler.ts';
import { acknowledgeAll, type ShareServices } from '../../../src/apis/shared/share-requests.ts';
import type { ShareSession } from '../../../src/share-delivery/share-sessions.ts';
import { topicId } from '../replication/fakes.ts';

const OFFSET_COUNT = 600_000;

/** Acknowledges the same offsets in two partitions, and returns the error of each. */
async function errorsOf(typeAt: (offset: number) => number): Promise<string[]> {
  const services = {
    shares: { acknowledge: async () => null },
    metadata: { image: { topicsById: new Map([[topicId, { name: 't', partitions: new Set([0, 1]) }]]) } },
  } as unknown as ShareServices;
  const context = { permissions: { allows: () => true } } as unknown as RequestContext;
  const acknowledgeTypes = Array.from({ length: OFFSET_COUNT }, (_, offset) => typeAt(offset));
  const acknowledgementBatches = [{ firstOffset: 0, lastOffset: OFFSET_COUNT - 1, acknowledgeTypes }];
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, acknowledgementBatches }));
  const request = { groupId: 'g', memberId: 'm', isRenewAck: false, topics: [{ topicId, partitions }] };
  const results = await acknowledgeAll(services, {} as ShareSession, request, context);
  return results.map(({ failure }) => failure?.error ?? 'NONE');
}

test('the partition that takes a request over 1,000,000 ranges fails', async () => {
  expect(await errorsOf((offset) => 1 + (offset % 2))).toEqual(['NONE', 'INVALID_REQUEST']);
});

test('adjacent offsets with the same type count as one range', async () => {
  expect(await errorsOf(() => 1)).toEqual(['NONE', 'NONE']);
});
