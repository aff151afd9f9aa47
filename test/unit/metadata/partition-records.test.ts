import { expect, test } from 'vitest';
import type { PartitionImage } from '../../../src/metadata/metadata-image.ts';
import { changedPartition, NO_LEADER_CHANGE } from '../../../src/metadata/partition-records.ts';
import type { PartitionChangeRecord } from '../../../src/wire/schema/partition-change-record.ts';

const fromSnapshot: PartitionImage = {
  replicas: [1, 2, 3],
  directories: [],
  isr: [1, 2],
  elr: [],
  lastKnownElr: [],
  addingReplicas: [],
  removingReplicas: [],
  leader: 1,
  leaderRecoveryState: 'RECOVERED',
  leaderEpoch: 5,
  partitionEpoch: 9,
};
const noChange: PartitionChangeRecord = {
  topicId: 'hloYyovRSj-Y0Z7LtQuJ3A',
  partitionId: 0,
  leader: NO_LEADER_CHANGE,
  leaderRecoveryState: -1,
  isr: null,
  replicas: null,
  directories: null,
  addingReplicas: null,
  removingReplicas: null,
  eligibleLeaderReplicas: null,
  lastKnownElr: null,
};

test.each<[string, number, Partial<PartitionChangeRecord>[]]>([
  ['failovers within the ISR', 5, [{ leader: 2 }, { isr: [2, 3] }, { leader: 3 }]],
  [
    'an unclean election and a failover',
    6,
    [{ leader: 2, leaderRecoveryState: 1 }, { leaderRecoveryState: 0 }, { leader: 1 }],
  ],
  ['an election from outside the ISR', 6, [{ leader: 3, isr: [3] }]],
  ['a leaderless period', 7, [{ leader: -1 }, { leader: 1 }]],
])('after %s, elections are ordinary since epoch %i', (_name, epoch, changes) => {
  let partition = fromSnapshot;
  for (const change of changes) partition = changedPartition(partition, { ...noChange, ...change });
  expect(partition.ordinarySinceEpoch).toBe(epoch);
});
