import { expect, test } from 'vitest';
import { errorCode } from '../../../src/wire/errors.ts';
import { TestController, TOPIC_IDS } from './fixture.ts';

const topicId = TOPIC_IDS[0]!;

function withTopic(...replicas: number[]): TestController {
  return withConfiguredTopic(replicas, []);
}

function withConfiguredTopic(replicas: number[], configs: { name: string; value: string }[]): TestController {
  const controller = TestController.withBroker();
  for (const brokerId of [2, 3, 4]) controller.addBroker(brokerId);
  controller.createTopic('t', {
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: replicas }],
    configs,
  });
  return controller;
}

function reassign(controller: TestController, replicas: number[] | null, allowReplicationFactorChange = true) {
  const { records, response } = controller.run('alterPartitionReassignments', {
    topics: [{ name: 't', partitions: [{ partitionIndex: 0, replicas }] }],
    allowReplicationFactorChange,
  });
  return { records, result: response[0]!.partitions[0]! };
}

/** Reports a new ISR, as the leader does when followers have caught up. */
function alterIsr(controller: TestController, ...newIsr: number[]) {
  const { leader, leaderEpoch, partitionEpoch } = controller.machine.topics.partition(topicId, 0)!;
  const { brokerEpoch } = controller.machine.brokers.broker(leader)!;
  const { records, response } = controller.run('alterPartition', {
    brokerId: leader,
    brokerEpoch,
    topics: [
      {
        topicId,
        partitions: [
          {
            partitionIndex: 0,
            leaderEpoch,
            partitionEpoch,
            newIsr: [],
            newIsrWithEpochs: newIsr.map((brokerId) => ({ brokerId, brokerEpoch: -1 })),
            leaderRecoveryState: 0,
          },
        ],
      },
    ],
  });
  if ('error' in response) throw new Error(response.error);
  return { records, partition: response[0]!.partitions![0]! };
}

test('a reassignment removes the old replica only after the new one has caught up', () => {
  const controller = withTopic(1, 2, 3);
  expect(reassign(controller, [1, 2, 4])).toMatchObject({
    result: { error: 'NONE' },
    records: [
      ['PartitionChangeRecord', 2, { replicas: [1, 2, 4, 3], removingReplicas: [3], addingReplicas: [4], leader: -2 }],
    ],
  });
  expect(controller.run('listPartitionReassignments', { topics: null }).response).toEqual([
    {
      name: 't',
      partitions: [{ partitionIndex: 0, replicas: [1, 2, 4, 3], addingReplicas: [4], removingReplicas: [3] }],
    },
  ]);
  const { records, partition } = alterIsr(controller, 1, 2, 3, 4);
  expect(records).toMatchObject([
    // The leader stays, but its epoch is bumped because broker 3 is no longer a replica.
    ['PartitionChangeRecord', 2, { replicas: [1, 2, 4], isr: [1, 2, 4], removingReplicas: [], leader: 1 }],
  ]);
  expect(partition).toMatchObject({ leaderId: 1, leaderEpoch: 1, isr: [1, 2, 4] });
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject({ addingReplicas: [], removingReplicas: [] });
  expect(controller.run('listPartitionReassignments', { topics: null }).response).toEqual([]);
});

test('when the leader is reassigned away, the change that completes the reassignment elects a new leader', () => {
  const controller = withTopic(1, 2);
  reassign(controller, [2, 3]);
  const { records, partition } = alterIsr(controller, 1, 2, 3);
  expect(records).toMatchObject([['PartitionChangeRecord', 2, { replicas: [2, 3], isr: [2, 3], leader: 2 }]]);
  expect(partition).toMatchObject({ partitionIndex: 0, errorCode: errorCode('NEW_LEADER_ELECTED') });
});

test('reordering the same replicas completes at once', () => {
  const controller = withTopic(1, 2, 3);
  expect(reassign(controller, [3, 2, 1]).records).toMatchObject([
    ['PartitionChangeRecord', 2, { replicas: [3, 2, 1], leader: -2 }],
  ]);
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject({ leader: 1, leaderEpoch: 0 });
});

// Simulation seed 13 found this. The replica deletes its log, so it could lead without data if it returned before the ISR was large enough.
test('a replica that is reassigned away leaves the ELR (KIP-966)', () => {
  const controller = withConfiguredTopic([2, 3], [{ name: 'min.insync.replicas', value: '2' }]);
  const partition = () => controller.machine.topics.partition(topicId, 0);
  controller.run('fenceBroker', { brokerId: 3, brokerEpoch: controller.machine.brokers.broker(3)!.brokerEpoch });
  expect(partition()).toMatchObject({ isr: [2], elr: [3] });
  reassign(controller, [4, 3]);
  alterIsr(controller, 2, 4);
  expect(partition()).toMatchObject({ replicas: [4, 3], isr: [4], elr: [3], leader: 4 });
});

test('a cancelled reassignment leaves the partition where it was', () => {
  const controller = withTopic(1, 2);
  reassign(controller, [3, 4]);
  expect(reassign(controller, null)).toMatchObject({
    result: { error: 'NONE' },
    records: [['PartitionChangeRecord', 2, { replicas: [1, 2], addingReplicas: [], removingReplicas: [], leader: 1 }]],
  });
  expect(reassign(controller, null).result).toMatchObject({ error: 'NO_REASSIGNMENT_IN_PROGRESS' });
});

test('a replica that stays need not be in sync for the new ones to take over', () => {
  const controller = withTopic(1, 2, 3);
  alterIsr(controller, 1, 3);
  reassign(controller, [1, 2, 4]);
  expect(alterIsr(controller, 1, 3, 4).records).toMatchObject([
    ['PartitionChangeRecord', 2, { replicas: [1, 2, 4], isr: [1, 4], removingReplicas: [], addingReplicas: [] }],
  ]);
});

test('reducing the replication factor waits until all remaining replicas are in the ISR', () => {
  const controller = withTopic(1, 2, 3);
  alterIsr(controller, 1, 3);
  reassign(controller, [1, 2]);
  const partition = () => controller.machine.topics.partition(topicId, 0);
  expect(partition()).toMatchObject({ replicas: [1, 2, 3], isr: [1, 3], removingReplicas: [3] });
  alterIsr(controller, 1, 2, 3);
  expect(partition()).toMatchObject({ replicas: [1, 2], isr: [1, 2], removingReplicas: [] });
});

test.each([
  { target: [3, 1], becomes: { replicas: [3, 1, 2, 4], addingReplicas: [3], removingReplicas: [2, 4] } },
  { target: [1, 2, 3], becomes: { replicas: [1, 2, 3, 4], addingReplicas: [3], removingReplicas: [4] } },
  { target: [2, 1], becomes: { replicas: [2, 1], addingReplicas: [], removingReplicas: [] } },
])('a reassignment that replaces another keeps adding the replicas that both want: $target', ({ target, becomes }) => {
  const controller = withTopic(1, 2);
  reassign(controller, [3, 4]);
  expect(reassign(controller, target).result.error).toBe('NONE');
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject({ ...becomes, isr: [1, 2], leader: 1 });
});

test('a reassignment whose old replicas are all out of sync is not cancelled without an unclean election', () => {
  const controller = withTopic(1, 2);
  reassign(controller, [3, 4]);
  alterIsr(controller, 1, 2, 3);
  for (const brokerId of [1, 2]) {
    const { brokerEpoch } = controller.machine.brokers.broker(brokerId)!;
    controller.run('fenceBroker', { brokerId, brokerEpoch });
  }
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject({ isr: [3], leader: 3 });
  expect(reassign(controller, null).result).toMatchObject({ error: 'INVALID_REPLICA_ASSIGNMENT' });
});

test('a reassignment away from a broker that failed before its data was replicated can be cancelled (KIP-966)', () => {
  const controller = withTopic(1);
  reassign(controller, [3]);
  const { brokerEpoch } = controller.machine.brokers.broker(1)!;
  controller.run('fenceBroker', { brokerId: 1, brokerEpoch });
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject({ leader: -1, isr: [], elr: [1] });
  expect(reassign(controller, null).result.error).toBe('NONE');
  controller.run('unfenceBroker', { brokerId: 1, brokerEpoch, cordonedLogDirs: [] });
  const after = { replicas: [1], leader: 1, isr: [1], leaderRecoveryState: 'RECOVERED' };
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject(after);
});

test('cancelling a reassignment removes the leader if it is no longer a replica', () => {
  const controller = withConfiguredTopic([1, 2], [{ name: 'unclean.leader.election.enable', value: 'true' }]);
  reassign(controller, [3, 4]);
  alterIsr(controller, 1, 2, 3);
  for (const brokerId of [1, 2]) {
    const { brokerEpoch } = controller.machine.brokers.broker(brokerId)!;
    controller.run('fenceBroker', { brokerId, brokerEpoch });
  }
  expect(reassign(controller, null).result.error).toBe('NONE');
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject({ replicas: [1, 2], leader: -1 });
  controller.addBroker(1, { incarnationId: 'hloYyovRSj-Y0Z7LtQuJ3A' });
  expect(controller.machine.topics.partition(topicId, 0)).toMatchObject({ leader: 1, isr: [1] });
});

test('a request can forbid changing the replication factor, which is that of the target during a reassignment (KIP-860)', () => {
  const controller = withTopic(1, 2);
  expect(reassign(controller, [1], false).result).toMatchObject({
    error: 'INVALID_REPLICATION_FACTOR',
    message:
      'The partition has a replication factor of 2, and the request does not allow changing it to 1. ' +
      'Keep the number of replicas, or allow the change.',
  });
  expect(reassign(controller, [3, 4], false).result.error).toBe('NONE');
  expect(reassign(controller, [2, 4], false).result.error).toBe('NONE');
});

test.each([
  [[], 'The replica assignment must give each partition at least one broker.'],
  [[1, 1], 'The replica assignment repeats broker 1 within one partition.'],
  [[9], 'The replica assignment names broker 9, which is not registered.'],
])('a reassignment to %j is refused', (replicas, message) => {
  expect(reassign(withTopic(1, 2), replicas).result).toMatchObject({ error: 'INVALID_REPLICA_ASSIGNMENT', message });
});
