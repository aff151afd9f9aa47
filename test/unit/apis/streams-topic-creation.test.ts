import { expect, test } from 'vitest';
import { StreamsTopicCreation } from '../../../src/apis/admin/streams-topic-creation.ts';
import type { CreatableTopic, CreatableTopicResult } from '../../../src/apis/admin/topic-controller.ts';
import type { RequestContext } from '../../../src/apis/handler.ts';
import type { Clock } from '../../../src/base/clock.ts';
import type { BrokerEvent } from '../../../src/base/event-log.ts';
import { streamsStatus } from '../../../src/coordinator/group/streams/topology/topology-status.ts';
import { errorCode, KafkaError } from '../../../src/wire/errors.ts';
import { internalTopic } from '../coordinator/group/streams/topologies.ts';

interface Call {
  readonly command: { readonly topics: readonly CreatableTopic[] };
  readonly resolve: (results: CreatableTopicResult[]) => void;
  readonly reject: (error: Error) => void;
}

const settled = () => new Promise(setImmediate);

/** `creatable` lists the resources on which the client has the Create permission. */
function world(creatable = ['kafka-cluster']) {
  const calls: Call[] = [];
  const events: BrokerEvent[] = [];
  const time = { nowMs: 0 };
  const quota = { name: 'quota' };
  const creation = new StreamsTopicCreation({
    changes: { createTopics: (command) => new Promise((resolve, reject) => calls.push({ command, resolve, reject })) },
    quotas: { mutations: () => quota as never },
    clock: { monotonicMs: () => time.nowMs } as Clock,
    events: { report: (event) => events.push(event) },
  });
  const allows = (_operation: string, _type: string, name: string) => creatable.includes(name);
  const context = { permissions: { isEnforced: true, allows, allowsSilently: allows } } as unknown as RequestContext;
  const topics = [
    internalTopic('words', { partitions: 2 }),
    internalTopic('counts', { partitions: 3, replicationFactor: 2, topicConfigs: [{ key: 'k', value: 'v' }] }),
  ];
  const status = [
    streamsStatus('ASSIGNMENT_DELAYED', 'Delayed.'),
    streamsStatus('MISSING_INTERNAL_TOPICS', 'Missing.'),
  ];
  const heartbeat = () =>
    creation
      .create({ groupId: 'g', topics, status, heartbeatIntervalMs: 100 }, context)
      .map((each) => each.statusDetail);
  return { calls, events, time, quota, context, heartbeat };
}

test("the topics are created once, with the topology's settings and the client's identity and quota", () => {
  const { calls, quota, context, heartbeat } = world();
  expect([heartbeat(), heartbeat()]).toEqual(Array(2).fill(['Delayed.', 'Missing.']));
  expect(calls).toHaveLength(1);
  expect(calls[0]!.command).toMatchObject({
    client: context,
    mutationQuota: quota,
    topics: [
      { name: 'words', numPartitions: 2, replicationFactor: -1, configs: [] },
      { name: 'counts', numPartitions: 3, replicationFactor: 2, configs: [{ name: 'k', value: 'v' }] },
    ],
  });
});

test('nothing is created unless the client may create every topic', () => {
  const denied = world(['words']);
  expect(denied.heartbeat()).toEqual(['Delayed.', 'Missing. The client needs an ACL that allows CREATE on counts.']);
  expect(denied.calls).toEqual([]);
  expect(denied.events).toMatchObject([
    { fields: { group: 'g', topic: 'counts', error: 'TOPIC_AUTHORIZATION_FAILED' } },
  ]);
  const allowed = world(['words', 'counts']);
  allowed.heartbeat();
  expect(allowed.calls).toHaveLength(1);
});

test('a rejection is reported for two heartbeat intervals, and the creation is then retried', async () => {
  const { calls, events, time, heartbeat } = world();
  const requested = () => calls.at(-1)!.command.topics.map(({ name }) => name);
  heartbeat();
  calls[0]!.resolve([
    { name: 'words', errorCode: errorCode('TOPIC_ALREADY_EXISTS') },
    { name: 'counts', errorCode: errorCode('INVALID_REPLICATION_FACTOR'), errorMessage: 'Too few brokers.' },
  ]);
  await settled();
  expect(events).toMatchObject([{ kind: 'internal-topic-unavailable', fields: { topic: 'counts' } }]);
  time.nowMs = 199;
  expect(heartbeat()).toEqual(['Delayed.', 'Missing. Could not create counts (Too few brokers.).']);
  expect(requested()).toEqual(['words']);
  time.nowMs = 200;
  expect(heartbeat()).toEqual(['Delayed.', 'Missing.']);
  expect(requested()).toEqual(['counts']);
});

test('a reason that quotes a long config value still fits into the status', async () => {
  const { calls, heartbeat } = world();
  heartbeat();
  calls[0]!.reject(new KafkaError('INVALID_CONFIG', 'v'.repeat(20_000)));
  await settled();
  expect(heartbeat()[1]!.length).toBeLessThan(2000);
});

test('a request that no controller responds to fails every topic', async () => {
  const { calls, heartbeat } = world();
  heartbeat();
  calls[0]!.reject(new KafkaError('REQUEST_TIMED_OUT', 'No controller'));
  await settled();
  expect(heartbeat()[1]).toBe('Missing. Could not create words (No controller), counts (No controller).');
  expect(calls).toHaveLength(1);
});
