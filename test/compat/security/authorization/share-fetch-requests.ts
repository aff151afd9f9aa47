// The requests of a share consumer. The group has no state for the topic, so nothing is delivered or changed.

import { acknowledgementBatches } from '../../../support/clients/share-client.ts';
import { ask, type RequestStep } from '../../differential/script.ts';

const member = { groupId: '@shared', memberId: 'member' };
const about = (partitionIndex: number, batches: readonly object[] = []) => ({
  topics: [{ topicId: '$tId', partitions: [{ partitionIndex, acknowledgementBatches: batches }] }],
});
const accepting = acknowledgementBatches([[0, 0, 'accept']]);
/** The topic has no partition 7, so the response shows the outcome of the authorization without a wait. */
const limits = { maxWaitMs: 0, minBytes: 1, maxBytes: 1000, maxRecords: 10, batchSize: 10 };

export const shareFetchCases: readonly RequestStep[] = [
  ask('opening', 'ShareFetch', { ...member, ...limits, shareSessionEpoch: 0, ...about(7) }),
  ask('acknowledging', 'ShareFetch', { ...member, ...limits, shareSessionEpoch: 1, ...about(7, accepting) }),
  ask('closing', 'ShareAcknowledge', { ...member, shareSessionEpoch: -1, ...about(0, accepting) }),
];
