// TxnOffsetCommit of producers from before Apache Kafka 4.0, over real logs and with both coordinators.
import { expect, test } from 'vitest';
import { txnOffsetCommitHandler } from '../../../src/apis/txn-offset-commit.ts';
import { GROUP_METADATA_TOPIC } from '../../../src/coordinator/group/group-coordinator.ts';
import { errorName } from '../../../src/wire/errors.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { broker, contextOf, topic, view } from '../apis/api-fakes.ts';
import { FakeTime } from '../replication/fakes.ts';
import { settle, topicIds, World } from './transaction-world.ts';

test.each([
  { comes: 'in time', error: 'NONE', committed: 5 },
  { comes: 'after its transaction has ended', error: 'INVALID_TXN_STATE', committed: -1 },
])('a commit that arrives $comes: $error', async ({ comes, error, committed }) => {
  const world = await World.open(new SimulatedDisk(), new FakeTime(), 1);
  const { transactions, groups } = world;
  const { producerId, producerEpoch } = await world.init('x');
  const producer = { transactionalId: 'x', producerId, producerEpoch };
  const partitions = [{ topic: GROUP_METADATA_TOPIC, partitions: [0] }];
  await transactions.addPartitions({ ...producer, partitions, clientTransactionVersion: 0 });
  const end = async () => {
    expect((await world.end({ ...producer, version: 1 }, comes === 'in time')).error).toBe('NONE');
    await settle();
  };
  const handler = txnOffsetCommitHandler({
    groups,
    transactionsAnywhere: {
      addPartitions: () => Promise.reject(new Error('only newer producers add by the way')),
      verifyPartitions: async (asked) => {
        const verified = await transactions.verifyPartitions(asked);
        // The verification result has not reached the group coordinator yet.
        if (comes !== 'in time') await end();
        return verified;
      },
    },
    transactionSettings: { verificationEnabled: () => true },
    metadata: view([broker(1)], [topic('t', topicIds.t)]),
  });
  const offset = { partitionIndex: 0, committedOffset: 5, committedLeaderEpoch: -1, committedMetadata: '' };
  const consumer = { groupId: 'g', generationIdOrMemberEpoch: -1, memberId: '', groupInstanceId: null };
  const request = { ...producer, ...consumer, topics: [{ name: 't', partitions: [offset] }] };
  const answer = await handler.handle(request, contextOf(4));
  expect(errorName(answer!.topics![0]!.partitions![0]!.errorCode!)).toBe(error);
  if (comes === 'in time') await end();
  // An offset in a transaction that never ends would return UNSTABLE_OFFSET_COMMIT forever.
  expect(await world.committedOffset('g')).toBe(committed);
});
