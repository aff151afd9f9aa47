import { expect, test } from 'vitest';
import { errorName } from '../../../src/wire/errors.ts';
import { DIRECTORY_ID, noQuota, TestController, TOPIC_IDS } from './fixture.ts';

function refusal(result: ReturnType<TestController['createTopic']>): [string, string | null | undefined] {
  expect(result.records).toEqual([]);
  const [topic] = result.response;
  return [errorName(topic!.errorCode!), topic!.errorMessage];
}

test('creating a topic writes a topic record, its configs and its partitions', () => {
  const controller = TestController.withBroker();
  const { records, response } = controller.createTopic('codec-none', {
    numPartitions: 1,
    configs: [
      { name: 'retention.ms', value: '-1' },
      { name: 'min.insync.replicas', value: '1' },
    ],
  });
  const topicId = TOPIC_IDS[0];
  expect(records).toEqual([
    ['TopicRecord', 0, { name: 'codec-none', topicId }],
    ['ConfigRecord', 0, { resourceType: 2, resourceName: 'codec-none', name: 'retention.ms', value: '-1' }],
    ['ConfigRecord', 0, { resourceType: 2, resourceName: 'codec-none', name: 'min.insync.replicas', value: '1' }],
    ['ClearElrRecord', 0, { topicName: 'codec-none' }],
    [
      'PartitionRecord',
      2,
      {
        partitionId: 0,
        topicId,
        replicas: [1],
        isr: [1],
        removingReplicas: [],
        addingReplicas: [],
        leader: 1,
        leaderRecoveryState: 0,
        leaderEpoch: 0,
        partitionEpoch: 0,
        directories: [DIRECTORY_ID],
      },
    ],
  ]);
  expect(response).toMatchObject([
    { name: 'codec-none', topicId, errorCode: 0, numPartitions: 1, replicationFactor: 1 },
  ]);
});

test("-1 selects the broker's defaults", () => {
  const controller = TestController.withBroker({ settings: { numPartitions: 3 } });
  const { records } = controller.createTopic('t', { numPartitions: -1, replicationFactor: -1 });
  expect(records).toHaveLength(1 + 3);
});

test('a request for more than 10,000 partitions fails for all its topics', () => {
  const topic = (name: string, numPartitions: number) => {
    return { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] };
  };
  const { records, response } = TestController.withBroker().run('createTopics', {
    topics: [topic('a', 1), topic('b', 10_000)],
    validateOnly: false,
    randomValues: { topicIds: TOPIC_IDS, placementStart: 0 },
    mutationQuota: noQuota,
  });
  expect(records).toEqual([]);
  expect(response.map(({ name, errorCode }) => [name, errorName(errorCode!)])).toEqual([
    ['a', 'POLICY_VIOLATION'],
    ['b', 'POLICY_VIOLATION'],
  ]);
});

test('validateOnly returns the usual response and writes nothing', () => {
  const controller = TestController.withBroker();
  const { records, response } = controller.run('createTopics', {
    topics: [{ name: 't', numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] }],
    validateOnly: true,
    randomValues: { topicIds: [TOPIC_IDS[0]!], placementStart: 0 },
    mutationQuota: noQuota,
  });
  expect(records).toEqual([]);
  expect(response).toMatchObject([{ errorCode: 0, numPartitions: 2 }]);
});

test('topics whose records exceed one metadata batch are refused without examining the rest, also with validateOnly', () => {
  const controller = TestController.withBroker();
  const topics = Array.from({ length: 9000 }, (_, index) => ({
    name: `t${index}`,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }));
  let looks = 0;
  const take = (): boolean => {
    looks++;
    return true;
  };
  const randomValues = { topicIds: topics.map(() => TOPIC_IDS[0]!), placementStart: 0 };
  const create = () =>
    controller.run('createTopics', { topics, validateOnly: true, randomValues, mutationQuota: { take } });
  expect(create).toThrow(
    'The request makes too many metadata changes at once: the limit is 10000. Split it into smaller requests.',
  );
  // Each topic needs one topic record and one partition record.
  expect(looks).toBe(5001);
});

test.each([
  ['', {}, 'INVALID_TOPIC_EXCEPTION', 'Cannot use this topic name: it is empty.'],
  ['..', {}, 'INVALID_TOPIC_EXCEPTION', "Cannot use this topic name: '..' is reserved. Choose another name."],
  [
    'ä',
    {},
    'INVALID_TOPIC_EXCEPTION',
    "Cannot use this topic name: 'ä' has an illegal character. Use only ASCII letters, digits, '.', '_' and '-'.",
  ],
  ['here', {}, 'TOPIC_ALREADY_EXISTS', "Topic 'here' already exists."],
  [
    'a_b',
    {},
    'INVALID_TOPIC_EXCEPTION',
    "Topic 'a_b' would share its metric names with the topic 'a.b', because '.' and '_' count as the same " +
      'character. Choose another name.',
  ],
  ['t', { numPartitions: 0 }, 'INVALID_PARTITIONS', 'A topic needs at least one partition.'],
  [
    't',
    { replicationFactor: 0 },
    'INVALID_REPLICATION_FACTOR',
    "Use a replication factor above 0, or -1 for the broker's default.",
  ],
  [
    't',
    { replicationFactor: 2 },
    'INVALID_REPLICATION_FACTOR',
    "Topic 't' needs 2 replicas of each partition, but only 1 broker can take new replicas. " +
      'Add brokers (--brokers 2 for a local cluster), lower the replication factor, or check cordoned.log.dirs.',
  ],
  ['t', { configs: [{ name: 'x', value: 'bad' }] }, 'INVALID_CONFIG', 'bad is bad'],
  [
    't',
    { configs: [{ name: 'x', value: null }] },
    'INVALID_CONFIG',
    'These topic configs are null: x. Give each a value, or leave it out.',
  ],
  [
    't',
    { assignments: [{ partitionIndex: 0, brokerIds: [1] }] },
    'INVALID_REQUEST',
    'Pass -1 as the replication factor when the request assigns the replicas itself.',
  ],
] as const)('topic %j with %j is refused', (name, topic, error, message) => {
  const controller = TestController.withBroker();
  controller.createTopic('here');
  controller.createTopic('a.b', {}, 1);
  expect(refusal(controller.createTopic(name, topic, 2))).toEqual([error, message]);
});

test.each([
  [
    [
      [0, [1]],
      [0, [1]],
    ],
    'The replica assignment lists partition 0 more than once.',
  ],
  [[[0, []]], 'The replica assignment must give each partition at least one broker.'],
  [[[0, [1, 1]]], 'The replica assignment repeats broker 1 within one partition.'],
  [[[0, [9]]], 'The replica assignment names broker 9, which is not registered.'],
  [[[1, [1]]], 'The replica assignment must use 0-based partition numbers without gaps.'],
  [
    [
      [0, [1, 2]],
      [1, [1]],
    ],
    'All partitions of a topic need the same replication factor, but the replica assignment has 1 ' +
      'where earlier partitions have 2.',
  ],
] as [[number, number[]][], string][])('the assignment %j is refused', (partitions, message) => {
  const controller = TestController.withBroker();
  controller.addBroker(2);
  const assignments = partitions.map(([partitionIndex, brokerIds]) => ({ partitionIndex, brokerIds }));
  const result = controller.createTopic('t', { numPartitions: -1, replicationFactor: -1, assignments });
  expect(refusal(result)).toEqual(['INVALID_REPLICA_ASSIGNMENT', message]);
});

test('deleting a topic deletes its configs and frees its name', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t.x', { configs: [{ name: 'retention.ms', value: '1' }] });
  const { records, response } = controller.run('deleteTopics', {
    topicIds: [TOPIC_IDS[0]!, TOPIC_IDS[1]!],
    mutationQuota: noQuota,
  });
  expect(records).toEqual([['RemoveTopicRecord', 0, { topicId: TOPIC_IDS[0] }]]);
  expect(response.get(TOPIC_IDS[1]!)?.error).toBe('UNKNOWN_TOPIC_ID');
  expect(controller.machine.configs.resource(2, 't.x').size).toBe(0);
  expect(controller.createTopic('t_x', {}, 1).response[0]?.errorCode).toBe(0);
});

test('new partitions are added after the existing ones', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t');
  const grow = (count: number) =>
    controller.run('createPartitions', {
      topics: [{ name: 't', count, assignments: null }],
      validateOnly: false,
      placementStart: 0,
      mutationQuota: noQuota,
    });
  expect(grow(3).records).toMatchObject([
    ['PartitionRecord', 2, { partitionId: 1, leader: 1 }],
    ['PartitionRecord', 2, { partitionId: 2, leader: 1 }],
  ]);
  expect(grow(3).response.get('t')).toEqual({
    error: 'INVALID_PARTITIONS',
    message: 'Topic already has a partition count of 3. Request a higher total.',
  });
  expect(grow(2).response.get('t')?.message).toBe(
    "Cannot reduce the partition count of topic 't' from 3 to 2. Partitions can only be added.",
  );
});

test('a topic cannot be created without an unfenced broker', () => {
  const controller = TestController.withBroker();
  const { brokerEpoch } = controller.machine.brokers.broker(1)!;
  controller.run('fenceBroker', { brokerId: 1, brokerEpoch });
  expect(refusal(controller.createTopic('t'))).toEqual([
    'INVALID_REPLICATION_FACTOR',
    "Topic 't' needs 1 replica of each partition, but every broker is fenced, shutting down or cordoned. " +
      'Start a broker, or check cordoned.log.dirs.',
  ]);
});

test('a broker in controlled shutdown gets no new replica, but a stopped broker may', () => {
  const controller = TestController.withBroker();
  const brokerEpoch = controller.addBroker(2);
  controller.run('controlledShutdown', { brokerId: 2, brokerEpoch });
  expect(refusal(controller.createTopic('early', { replicationFactor: 2 }))).toEqual([
    'INVALID_REPLICATION_FACTOR',
    "Topic 'early' needs 2 replicas of each partition, but only 1 broker can take new replicas. " +
      'Add brokers (--brokers 2 for a local cluster), lower the replication factor, or check cordoned.log.dirs.',
  ]);
  controller.run('fenceBroker', { brokerId: 2, brokerEpoch });
  const { records } = controller.createTopic('late', { replicationFactor: 2 });
  expect(records).toContainEqual(['PartitionRecord', 2, expect.objectContaining({ replicas: [1, 2], isr: [1] })]);
});
