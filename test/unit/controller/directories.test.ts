// The controller's handling of log directories (KIP-858, KIP-1066). heartbeats.test.ts covers the directories in heartbeats.
import { expect, test } from 'vitest';
import { TestController, TOPIC_IDS } from './fixture.ts';

const topicId = TOPIC_IDS[0]!;
const [here, there] = ['aaaaaaaaaaaaaaaaaaaaaA', 'bbbbbbbbbbbbbbbbbbbbbA'] as const;

/** Broker 2 has two directories, broker 1 one. */
function withTwoDirectories() {
  const controller = TestController.withBroker();
  const self = { brokerId: 2, brokerEpoch: controller.addBroker(2, { logDirs: [here, there] }) };
  const heartbeat = (change: { offlineLogDirs?: readonly string[]; cordonedLogDirs?: readonly string[] }) =>
    controller.run('brokerHeartbeat', {
      ...self,
      currentMetadataOffset: controller.endOffset,
      wantFence: false,
      wantShutDown: false,
      offlineLogDirs: [],
      cordonedLogDirs: null,
      othersKnowOfShutdown: true,
      ...change,
    });
  return { controller, self, heartbeat };
}

test('a partition whose directory failed has no leader until its replica is assigned to another directory', () => {
  const { controller, self, heartbeat } = withTwoDirectories();
  controller.createTopic('t', {
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: [2] }],
  });
  const partition = () => controller.machine.topics.partition(topicId, 0);
  const assign = (id: string) =>
    controller.run('assignReplicasToDirs', {
      ...self,
      directories: [{ id, topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }] }],
    });
  assign(there);
  heartbeat({ offlineLogDirs: [there] });
  controller.run('fenceBroker', self);
  controller.run('unfenceBroker', { ...self, cordonedLogDirs: [] });
  expect(partition()?.leader).toBe(-1);
  assign(here);
  expect(partition()).toMatchObject({ leader: 2, isr: [2], directories: [here] });
});

test('a replica whose directory was removed from log.dirs starts empty, and may not lead without its records', () => {
  const { controller, self } = withTwoDirectories();
  controller.createTopic('t', {
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: [2, 1] }],
    configs: [{ name: 'min.insync.replicas', value: '2' }],
  });
  const partition = () => controller.machine.topics.partition(topicId, 0);
  const assign = (brokerId: number, brokerEpoch: number, id: string) =>
    controller.run('assignReplicasToDirs', {
      ...{ brokerId, brokerEpoch },
      directories: [{ id, topics: [{ topicId, partitions: [{ partitionIndex: 0 }] }] }],
    });
  assign(2, self.brokerEpoch, there);
  // The whole cluster stops cleanly.
  const first = controller.machine.brokers.broker(1)!;
  controller.run('controlledShutdown', self);
  controller.run('controlledShutdown', first);
  expect(partition()).toMatchObject({ leader: -1, isr: [], elr: [1, 2] });

  const brokerEpoch = controller.addBroker(2, {
    ...{ incarnationId: 'cccccccccccccccccccccA', previousBrokerEpoch: self.brokerEpoch, logDirs: [here] },
  });
  assign(2, brokerEpoch, here);
  expect(partition()).toMatchObject({ leader: -1, isr: [], elr: [1] });
});

test('a broker whose directories are all cordoned gets no new replicas', () => {
  const { controller, heartbeat } = withTwoDirectories();
  const place = (name: string, index: number) => controller.createTopic(name, { replicationFactor: 2 }, index).response;
  heartbeat({ cordonedLogDirs: [here] });
  expect(place('one', 0)).toMatchObject([{ errorCode: 0 }]);
  heartbeat({ cordonedLogDirs: [here, there] });
  expect(place('two', 1)).toMatchObject([{ errorCode: 38 }]);
  expect(controller.machine.topics.assignmentProblem([2], null)?.message).toContain('are all cordoned');
  heartbeat({ cordonedLogDirs: [] });
  expect(place('three', 2)).toMatchObject([{ errorCode: 0 }]);
});
