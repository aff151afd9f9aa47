import { Consumer } from '@platformatic/kafka';
import { expect, onTestFinished, test } from 'vitest';
import { FetchNotes, READS_MAX } from '../../../../src/apis/evidence/fetch-notes.ts';
import { CLAIMS_MAX, GroupNotes } from '../../../../src/apis/evidence/group-notes.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { ShareClient } from '../../../support/clients/share-client.ts';
import { ShareMember } from '../../../support/clients/share-member.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { CONFIG, clientOf, coordinatorOf } from '../reset/clients.ts';

async function start(settings = {}) {
  const config = { ...CONFIG, 'share.coordinator.state.topic.num.partitions': 1, ...settings };
  const kafka = await startTestkit('broker', { topics: [{ name: 'jobs' }, { name: 'other' }], config });
  await kafka.produce('jobs', [{ value: 'a' }, { value: 'b' }]);
  const client = await clientOf(await coordinatorOf(kafka.bootstrapServers, 'workers'));
  const findings = async () => (await kafka.explain({ group: 'workers' })).findings;
  return { kafka, client, findings, eventually: () => expect.poll(findings, { timeout: 20_000 }) };
}

test('a share group starts at the end by default', async () => {
  const { kafka, client, eventually } = await start();
  const identity = { groupId: 'workers', memberId: 'm' };
  await new ShareMember(client, { ...identity, subscribedTopicNames: ['jobs'] }).untilAssigned(1);
  const session = await ShareClient.open(kafka.bootstrapServers, { ...identity, topic: 'jobs' });
  onTestFinished(() => session.close());
  await session.fetch({ fields: { maxWaitMs: 50 } });
  await eventually().toMatchObject([
    { cause: 'started-at-latest', offset: 2, remedy: expect.stringContaining('share.auto.offset.reset') },
  ]);
});

test('ottla consume counts as a consumer', async () => {
  const { kafka, eventually } = await start();
  const consuming = clientCli('-b', kafka.bootstrapServers)('consume jobs --group workers --max 1 --timeout 30');
  await eventually().toMatchObject([
    { cause: 'started-at-latest', remedy: expect.stringContaining('--from-beginning') },
  ]);
  await kafka.produce('jobs', [{ value: 'c' }]);
  await consuming;
  await eventually().toMatchObject([{ cause: 'started-at-latest' }]);
});

test('recognizes a library that reports its name on another connection', async () => {
  const { kafka, eventually } = await start();
  const consumer = new Consumer({ clientId: 'app', groupId: 'workers', bootstrapBrokers: [kafka.bootstrapServers] });
  onTestFinished(() => consumer.close(true));
  (await consumer.consume({ topics: ['jobs'], maxWaitTime: 100 })).resume();
  await eventually().toMatchObject([{ cause: 'started-at-latest', remedy: expect.stringContaining('fallbackMode') }]);
});

test('a streams group waits for its source topic', async () => {
  const { client, findings } = await start();
  await client.send('StreamsGroupHeartbeat', 0, {
    groupId: 'workers',
    memberId: 'm',
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    processId: 'p',
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    topology: { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: ['job'] }] },
  });
  expect((await findings())[0]).toMatchObject({ cause: 'streams-group-blocked', problem: true });
});

test('a consumer that assigns its own partitions needs no members, even in a fetch session', async () => {
  const { kafka, client, findings } = await start();
  await client.send('OffsetFetch', 5, { groupId: 'workers', topics: [{ name: 'jobs', partitionIndexes: [0] }] });
  await client.send('ListOffsets', 2, {
    replicaId: -1,
    topics: [{ name: 'jobs', partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
  });
  const topics = [{ topic: 'jobs', partitions: [{ partition: 0, fetchOffset: 2, partitionMaxBytes: 1000 }] }];
  const { sessionId } = await client.send('Fetch', 11, { sessionEpoch: 0, topics });
  expect(await findings()).toMatchObject([{ cause: 'started-at-latest', problem: false }]);
  await kafka.produce('jobs', [{ value: 'c' }]);
  for (const sessionEpoch of [1, 2, 3]) await client.send('Fetch', 11, { sessionId, sessionEpoch, topics: [] });
  expect(await findings()).toMatchObject([{ cause: 'stuck-at-record', offset: 2 }, { cause: 'started-at-latest' }]);
});

test('the notes are bounded, and say from when they are complete', () => {
  const [fetches, groups] = [new FetchNotes(), new GroupNotes()];
  fetches.image = () => ({ topicsByName: new Map([['t', { topicId: 'id' }]]), topicsById: new Map([['id', {}]]) });
  const contextAt = (receivedAtMs) => ({
    receivedAtMs,
    connection: { fate: { closedBy: null }, clientSoftwareName: 'x', principal: 'User:x' },
  });
  const context = contextAt(5000);
  const partitions = Array.from({ length: READS_MAX + CLAIMS_MAX }, (_, partition) => ({
    topic: 't',
    partition,
    fetchOffset: 0,
  }));
  fetches.begin({}, context, partitions);
  for (const { partition } of partitions) groups.claimOf(context, 'g', { name: 't', topicId: 'id' }, partition);
  expect([fetches.reads.length, fetches.completeFromMs, groups.claims.size]).toEqual([READS_MAX, 5000, CLAIMS_MAX]);
  context.connection.fate.closedBy = 'client';
  fetches.begin({}, contextAt(9000), partitions.slice(0, 1));
  expect(fetches.reads).toHaveLength(1);
});

test('a commit beyond the end of the log is out of range until the command moves it', async () => {
  const { kafka, client, findings } = await start();
  const topics = [{ name: 'jobs', partitions: [{ partitionIndex: 0, committedOffset: 9 }] }];
  await client.send('OffsetCommit', 7, { groupId: 'workers', generationIdOrMemberEpoch: -1, topics });
  const [finding] = await findings();
  expect(finding).toMatchObject({ cause: 'offset-out-of-range', problem: true, offset: 9 });
  await clientCli('-b', kafka.bootstrapServers)(finding.remedy.split('run: ottla ')[1]);
  expect(await findings()).toMatchObject([{ cause: 'no-members', message: expect.stringContaining('2 records') }]);
});

test('a rebalance names the dead member that it waits for', async () => {
  const { kafka, client, eventually } = await start({ 'ottla.fast.rejoin.enable': false });
  const request = {
    groupId: 'workers',
    sessionTimeoutMs: 120_000,
    rebalanceTimeoutMs: 120_000,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.from('\0\0\0\0\0\x01\0\x04jobs\0\0\0\0') }],
  };
  const { memberId, generationId } = await client.send('JoinGroup', 3, request);
  await client.send('SyncGroup', 2, { groupId: 'workers', memberId, generationId });
  client.close();
  const joining = (await clientOf(kafka.bootstrapServers)).send('JoinGroup', 3, request);
  await eventually().toMatchObject([
    { cause: 'rebalancing', problem: false, message: expect.stringContaining('disconnected without leaving') },
  ]);
  await (await clientOf(kafka.bootstrapServers)).send('LeaveGroup', 2, { groupId: 'workers', memberId });
  expect(await joining).toMatchObject({ errorCode: 0 });
});
