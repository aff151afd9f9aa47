// A service starts once and survives the reset before each test. It must get the findings that it gets without a reset.
import kafkajs from 'kafkajs';
import { describe, expect, test, vi } from 'vitest';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { until } from '../../../support/until.ts';
import { CONFIG, clientOf, coordinatorOf, transactionalProducer } from '../reset/clients.ts';
import { disconnect, records, start, summary } from './replayed-consumer.ts';

const { MemberAssignment, MemberMetadata } = kafkajs.AssignerProtocol;
const groupId = 'workers';

async function join(client, { topics = ['jobs'], assignment = { jobs: [0] }, group = groupId } = {}) {
  const { memberId, generationId } = await client.send('JoinGroup', 3, {
    groupId: group,
    protocolType: 'consumer',
    sessionTimeoutMs: 600_000,
    rebalanceTimeoutMs: 10_000,
    protocols: [{ name: 'range', metadata: MemberMetadata.encode({ version: 0, topics }) }],
  });
  const assignments = [{ memberId, assignment: MemberAssignment.encode({ version: 0, assignment }) }];
  await client.send('SyncGroup', 2, { groupId: group, memberId, generationId, assignments });
  return { memberId, generationIdOrMemberEpoch: generationId };
}

/** The service has committed the five records of an earlier test. Its fetch for the next ones is waiting. */
async function service({ subscribed = ['jobs'], ...options } = {}) {
  const broker = await start(options);
  const { kafka, consumer } = broker;
  const [coordinator, fetcher] = [await consumer(), await consumer()];
  await coordinatorOf(kafka.bootstrapServers, groupId);
  // A client that has just looked for the coordinator counts as a consumer that is starting.
  broker.pass(20_000);
  const member = await join(coordinator.client, { topics: subscribed });
  await coordinator.lookUp();
  // The earlier test made it retry, which must not count in the next one.
  for (const _ of [1, 2, 3]) await fetcher.fetch([0]);
  for (const offset of [1, 5]) await coordinator.commit(offset, member);
  const topics = [{ topic: 'jobs', partitions: [{ partition: 0, fetchOffset: 5, partitionMaxBytes: 9999 }] }];
  const waiting = fetcher.client.send('Fetch', 11, { sessionEpoch: -1, maxWaitMs: 60_000, minBytes: 1, topics });
  waiting.catch(() => {});
  await until(
    () => kafka.explain({ group: groupId }),
    ({ positions }) => positions[0]?.offset === 5,
  );
  return {
    ...broker,
    waiting,
    fetch: fetcher.fetch,
    fetcher: fetcher.client,
    commit: (committedOffset, name = 'jobs') =>
      coordinator.client.send('OffsetCommit', 7, {
        groupId,
        ...member,
        topics: [{ name, partitions: [{ partitionIndex: 0, committedOffset }] }],
      }),
    async deliver() {
      broker.pass(2000);
      await kafka.produce('jobs', records(3));
      await waiting;
    },
    leave: () => coordinator.client.send('LeaveGroup', 2, { groupId, memberId: member.memberId }),
    async exit() {
      await disconnect(fetcher.client);
      await disconnect(coordinator.client);
    },
  };
}

type Step = (subject: Awaited<ReturnType<typeof service>>) => Promise<unknown>;

const CASES: [situation: string, causes: string[], step: Step, options?: object][] = [
  ['it commits everything', ['caught-up'], (s) => s.deliver().then(() => s.commit(8))],
  ['it is at work', ['unknown'], (s) => s.deliver().then(() => s.commit(6))],
  ['its handler throws', ['no-members!'], (s) => s.deliver().then(s.leave).then(s.exit)],
  [
    'it commits each record, and throws at the last',
    ['not-committing', 'no-members'],
    async ({ deliver, fetch, commit, leave, exit }) => {
      await deliver();
      await fetch([8]);
      for (const offset of [6, 7]) await commit(offset);
      await leave();
      await exit();
    },
  ],
  [
    'it overruns its poll interval',
    ['slow-handler!', 'no-members'],
    async ({ deliver, pass, leave, exit }) => {
      await deliver();
      pass(10_000);
      await leave();
      pass(2000);
      await exit();
    },
  ],
  [
    'it retries a record',
    ['stuck-at-record'],
    async ({ deliver, fetch }) => {
      await deliver();
      for (const _ of [1, 2]) await fetch([5]);
    },
  ],
  ['it hangs', ['not-fetching'], (s) => s.deliver().then(() => s.pass(20_000))],
  [
    'it stops committing',
    ['not-committing'],
    async ({ deliver, fetch, pass }) => {
      await deliver();
      pass(20_000);
      await fetch([8]);
    },
  ],
  ['it commits beyond the end', ['offset-out-of-range!'], (s) => s.deliver().then(() => s.commit(99))],
  [
    'its records are trimmed',
    ['deleted-unread!'],
    (s) => s.deliver().then(() => s.kafka.trimTopic('jobs', { to: { offset: 8 } })),
  ],
  [
    'a partition has no member',
    ['partitions-unassigned'],
    (s) => s.deliver().then(() => s.commit(8)),
    { partitions: 2 },
  ],
  [
    'a transaction holds back its records',
    ['open-transaction'],
    async ({ kafka, deliver, commit, consumer, fetcher }) => {
      await deliver();
      await commit(8);
      const producer = await transactionalProducer((await consumer()).client, 'pay', 'jobs');
      await producer.begin();
      await producer.write('x');
      await kafka.produce('jobs', records(1));
      await disconnect(fetcher);
      const topics = [{ topic: 'jobs', partitions: [{ partition: 0, fetchOffset: 8, partitionMaxBytes: 9999 }] }];
      await (await consumer()).client.send('Fetch', 11, { sessionEpoch: -1, isolationLevel: 1, topics });
    },
  ],
];

/** Member IDs and durations differ between two runs, and a reset removes the events. */
const comparable = (text: string): string =>
  text
    .replace(/[\da-f-]{36}/g, 'ID')
    .replace(/[\d.]+ (ms|s)\b/g, 'TIME')
    .replace(/ Latest events: .*? ago\)\./, '');

describe.each([
  ['empties', {}],
  ['keeps', { keepTopics: ['jobs'] }],
])('after a reset that %s its topic, a consumer gets the same findings', (_, resetOptions) => {
  test.each(CASES)('if %s', async (_situation, causes, step, options) => {
    const texts = [];
    for (const isReset of [false, true]) {
      const subject = await service(options);
      if (isReset) await subject.kafka.reset(resetOptions);
      await step(subject);
      const { findings, text } = await subject.kafka.explain({ group: groupId });
      expect(summary(findings), text).toEqual(causes);
      texts.push(comparable(text));
      vi.restoreAllMocks();
    }
    expect(texts[1]).toBe(texts[0]);
  });
});

test('a restored record is named if the fetch that was waiting received it during the reset', async () => {
  const { kafka, waiting, leave, exit, findings } = await service();
  await kafka.reset(await kafka.snapshot());
  await waiting;
  await leave();
  await exit();
  expect(await findings()).toMatchObject([{ cause: 'no-members', offset: 5 }]);
});

test('a record is named if the reset deleted its topic, and the next test created it again', async () => {
  const { kafka, consumer, commit, leave, exit, findings } = await service({ subscribed: ['jobs', 'later'] });
  for (const _ of [1, 2]) {
    await kafka.createTopic('later');
    await commit(1, 'later');
    await kafka.reset({ deleteTopics: true });
  }
  await kafka.createTopic('later');
  await kafka.produce('later', records(1));
  const { client, fetch } = await consumer();
  await fetch([0], 'later');
  await leave();
  await disconnect(client);
  await exit();
  expect(await findings()).toMatchObject([{ cause: 'no-members', topic: 'later', offset: 0 }]);
});

test('retries count from the reset, also for a consumer that still asks for a removed offset', async () => {
  const { kafka, deliver, fetch, findings, causes } = await service();
  await deliver();
  for (const _ of [1, 2]) await fetch([5]);
  await kafka.reset();
  await kafka.produce('jobs', records(1));
  await fetch([5]);
  expect(await causes()).toEqual(['unknown']);
  for (const _ of [1, 2]) await fetch([5]);
  expect(await findings()).toMatchObject([{ cause: 'stuck-at-record', offset: 8 }]);
});

test('a missing topic is not blamed on a group that its connection used before a reset', async () => {
  const { kafka, consumer } = await start();
  const { client } = await consumer();
  const request = (name) => client.send('Metadata', 4, { topics: [{ name }], allowAutoTopicCreation: false });
  const causes = async () => (await kafka.explain()).findings.map(({ cause, group }) => `${group} ${cause}`);
  await client.send('FindCoordinator', 0, { key: groupId });
  await request('jobz');
  await kafka.reset();
  expect(await causes()).toEqual([]);
  await request('jobz');
  expect(await causes()).toEqual([]);
  expect((await kafka.report()).text).toContain('jobz (requested, but does not exist)');
});

test.each([
  ['DescribeGroups', 0, { groups: [groupId] }],
  ['DeleteGroups', 0, { groupsNames: [groupId] }],
  ['OffsetFetch', 5, { groupId, topics: null }],
])('the topic that an admin client keeps missing is not blamed on the group of its %s', async (api, version, body) => {
  const { kafka, consumer } = await start();
  const { client } = await consumer();
  const request = () => client.send('Metadata', 4, { topics: [{ name: 'out' }], allowAutoTopicCreation: false });
  await request();
  await client.send('FindCoordinator', 0, { key: groupId });
  await client.send(api, version, body);
  await request();
  await kafka.reset();
  await request();
  expect((await kafka.explain()).findings).toEqual([]);
});

test('a time-out calls records deleted only if no reset removed them', async () => {
  const { kafka, consumer } = await start();
  const timeout = () => kafka.records('jobs', { atLeast: 1, timeoutMs: 50 }).catch(({ message }) => message);
  // The marker of this transaction follows the reset, and is no deleted record either.
  const producer = await transactionalProducer((await consumer()).client, 'pay', 'jobs');
  await producer.begin();
  await producer.write('x');
  await kafka.reset();
  await producer.end(true);
  expect(await timeout()).toMatch(/but found none\.$/m);
  const [{ offset }] = await kafka.produce('jobs', records(1));
  await kafka.trimTopic('jobs', { to: { offset: offset + 1 } });
  expect(await timeout()).toContain('have been deleted');
});

test.each(['broker', 'cluster'])('the event of a reset names a group that has lost its members (%s)', async (kind) => {
  const kafka = await startTestkit(kind, { topics: [{ name: 'jobs' }], config: CONFIG });
  const clients = [];
  for (const group of ['dies', 'lives']) {
    clients.push(await clientOf(await coordinatorOf(kafka.bootstrapServers, group)));
    await join(clients.at(-1), { group });
  }
  const reset = async () => {
    await kafka.reset();
    return (await kafka.events({ kind: 'reset' })).map(({ message }) => message).join('\n');
  };
  expect(await reset()).toMatch(/removed\.$/);
  await disconnect(clients[0]);
  expect(await reset()).toMatch(/removed\. Group "dies" had members at the previous reset, and has none now\.$/);
  expect(await reset()).toMatch(/removed\.$/);
});
