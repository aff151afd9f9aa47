// A group without a finding gets one sentence, which claims nothing but its members, lag and last commit.
import kafkajs from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { ShareClient } from '../../../support/clients/share-client.ts';
import { disconnect, records, start } from './replayed-consumer.ts';

const { MemberMetadata, MemberAssignment } = kafkajs.AssignerProtocol;
const calm = (lag: number) => ({
  cause: 'unknown',
  problem: false,
  message: expect.stringMatching(`^Group "workers" has 1 member .*, and has a lag of ${lag} in jobs-0`),
  remedy: '',
});

/** `join` starts a member that holds both partitions of "jobs", of which the first has five records. */
async function group(assignor = 'range', topic = 'jobs') {
  const broker = await start({ partitions: 2 });
  const join = async () => {
    const { client, lookUp, fetch } = await broker.consumer();
    await client.send('ApiVersions', 3, { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '1' });
    const { memberId, generationId } = await client.send('JoinGroup', 3, {
      ...{ groupId: 'workers', sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 300_000, protocolType: 'consumer' },
      protocols: [{ name: assignor, metadata: MemberMetadata.encode({ version: 0, topics: [topic] }) }],
    });
    const assignment = MemberAssignment.encode({ version: 0, assignment: { [topic]: [0, 1] } });
    await client.send('SyncGroup', 2, {
      groupId: 'workers',
      memberId,
      generationId,
      assignments: [{ memberId, assignment }],
    });
    await lookUp(topic);

    const commit = (committedOffset, partitionIndex = 0) => {
      broker.pass(2);
      const topics = [{ name: 'jobs', partitions: [{ partitionIndex, committedOffset }] }];
      return client.send('OffsetCommit', 7, {
        groupId: 'workers',
        memberId,
        generationIdOrMemberEpoch: generationId,
        topics,
      });
    };
    const close = async () => {
      await client.send('LeaveGroup', 2, { groupId: 'workers', memberId });
      await disconnect(client);
    };
    return { client, fetch, commit, close };
  };
  return { ...broker, join };
}

/** The member has committed two of the five records, and fetched them all. */
async function halfway(assignor?: string) {
  const scene = await group(assignor);
  const member = await scene.join();
  await member.fetch([0, 0]);
  await member.commit(2);
  /** Lets time pass while the member keeps fetching. */
  const idle = async (durationMs: number, offsets = [5, 0]) => {
    scene.pass(durationMs);
    await member.fetch(offsets);
  };
  await idle(0);
  return { ...scene, ...member, idle };
}

describe('a stable group with lag', () => {
  test.each([
    ['range', 9000],
    ['stream', 60_000],
  ])('with the assignor %s gets no finding %i ms after its last commit, but 4 s later', async (assignor, ms) => {
    const { idle, findings, causes } = await halfway(assignor);
    await idle(ms);
    expect(await findings()).toMatchObject([calm(3)]);
    await idle(4000);
    expect(await causes()).toEqual(['not-committing']);
  });

  test('is not called working if it keeps going back and committing', async () => {
    const { fetch, commit, findings } = await halfway();
    for (const offset of [5, 2, 5, 2]) await fetch([offset, 0]).then(() => commit(offset));
    expect(JSON.stringify(await findings())).not.toContain('working');
  });

  test('is not blamed for a member that an administrator has expired', async () => {
    const { kafka, causes } = await halfway();
    await kafka.expireMember('workers', (await kafka.group('workers')).members[0].memberId);
    expect(await causes()).not.toContainEqual(expect.stringContaining('slow-handler'));
    const [event] = await kafka.events({ kind: 'member-timed-out' });
    expect(event).toMatchObject({ message: expect.stringContaining('an administrator removed') });
    expect(event.setting).toBeUndefined();
  });

  test('of Kafka Streams is not doubted before its first commit is due', async () => {
    const { join, pass, findings, causes } = await group('stream');
    const { fetch } = await join();
    await fetch([0, 0]);
    pass(29_000);
    await fetch([5, 0]);
    expect(await findings()).toMatchObject([calm(5)]);
    pass(35_000);
    await fetch([5, 0]);
    expect(await causes()).toEqual(['not-committing']);
  });

  test('has its offsets in the timeout of a wait and of ottla wait', async () => {
    const { kafka } = await halfway();
    const facts = 'Group "workers": 1 member; jobs-0 committed 2, lag 3';
    expect((await kafka.explain({ relevant: true })).findings).toEqual([]);
    for (const condition of [
      { group: 'workers', lag: 0 },
      { topic: 'jobs', atLeast: 9 },
    ]) {
      await expect(kafka.waitFor({ ...condition, timeoutMs: 50 })).rejects.toThrow(facts);
    }
    const cli = clientCli('-b', kafka.bootstrapServers);
    expect((await cli(['wait', '--group', 'workers', '--lag', '0', '--timeout', '0.2'])).stderr).toContain(facts);
    expect(await outputOf(cli(['explain', 'workers']))).toMatch(
      /has a lag of 3 in jobs-0; it last committed \d+ s ago/,
    );
  });
});

test('a stopped group that an administrator has moved has not stopped at its new offset', async () => {
  const { kafka, join, findings, pass } = await group();
  const { fetch, close } = await join();
  await fetch([0, 0]);
  await close();
  expect(await findings()).toMatchObject([{ message: expect.stringContaining('stopped at offset 0') }]);
  pass(10);
  await kafka.seek('workers', { topic: 'jobs', partition: 0, to: { offset: 3 } });
  expect(JSON.stringify(await findings())).not.toMatch(/stopped at|failed at/);
  expect((await kafka.overview()).groups).toMatchObject([{ seekTime: expect.any(Number) }]);
});

test.each(['jobs', 'jbos'])('a deleted group that read %s is gone everywhere', async (topic) => {
  const { kafka, join, pass } = await group('range', topic);
  const { fetch, close } = await join();
  await fetch([0], topic);
  await close();
  pass(10);
  expect((await kafka.explain()).findings).not.toEqual([]);
  await kafka.deleteGroup('workers');
  expect((await kafka.explain()).findings).toEqual([]);
  expect(await kafka.overview()).toMatchObject({ groups: [], problems: [], readers: [] });
  expect((await kafka.explain({ group: 'workers' })).findings).toMatchObject([
    { message: 'Group "workers" does not exist.' },
  ]);
});

test('a start at the end is worded for the only partition without a commit', async () => {
  const { kafka, join, pass, findings } = await group();
  const first = await join();
  await first.fetch([0, 0]);
  await first.commit(5);
  await first.close();
  await kafka.produce('jobs', records(1, 1));
  pass(1000);
  const { client, fetch } = await join();
  const partitions = [{ partitionIndex: 1, timestamp: -1 }];
  await client.send('ListOffsets', 2, { replicaId: -1, topics: [{ name: 'jobs', partitions }] });
  await fetch([5, 1]);
  const [{ message }] = await findings();
  expect(message).toBe(
    'Group "workers" started at the end of jobs-1 because it had no committed offset there, so it skipped 1 earlier record.',
  );
});

test('a group that has caught up gets advice only if an earlier run did the reading', async () => {
  const { commit, close, join, findings, pass } = await halfway();
  await commit(5);
  expect(await findings()).toMatchObject([
    { cause: 'caught-up', message: expect.stringContaining('a lag of 0'), remedy: '' },
  ]);

  await close();
  pass(10);
  const next = await join();
  await next.fetch([5, 0]);
  await next.commit(5);
  expect(await findings()).toMatchObject([{ cause: 'caught-up', command: expect.any(Array) }]);
});

test.each([
  ['moved back', (kafka) => kafka.seek('workers', { topic: 'jobs', partition: 0, to: 'earliest' })],
  ['deleted', (kafka) => kafka.deleteGroup('workers')],
])('a group that has read its records again after it was %s gets no advice', async (_, change) => {
  const { kafka, commit, close, join, findings, pass } = await halfway();
  await commit(5);
  await close();
  pass(10);
  await change(kafka);
  pass(10);
  const next = await join();
  await next.fetch([0, 0]);
  await next.commit(5);
  expect(await findings()).toMatchObject([{ cause: 'caught-up', remedy: '' }]);
});

test('a new group with the ID of a deleted one has none of its commits and fetches', async () => {
  const { kafka, close, join, findings, pass } = await halfway();
  await close();
  pass(10);
  await kafka.deleteGroup('workers');
  pass(10);
  const { client, fetch } = await join();
  expect(JSON.stringify(await findings())).not.toContain('last committed');
  const partitions = [{ partitionIndex: 0, timestamp: -1 }];
  await client.send('ListOffsets', 2, { replicaId: -1, topics: [{ name: 'jobs', partitions }] });
  await fetch([5, 0]);
  expect(await findings()).toMatchObject([{ message: expect.stringContaining('skipped 5 earlier records') }]);
});

test('a share group that has caught up gets advice only if it has had another member', async () => {
  const { kafka, findings } = await start();
  const join = async (memberId: string) => {
    const member = await ShareClient.open(kafka.bootstrapServers, { groupId: 'workers', memberId, topic: 'jobs' });
    onTestFinished(() => member.close());
    await member.join();
    return member;
  };

  const first = await join('first');
  await first.plain.setConfigs('group', 'workers', { 'share.auto.offset.reset': 'earliest' });
  await first.fetch();
  expect(await first.acknowledge([[0, 4, 'accept']])).toBe('NONE');
  expect(await findings()).toMatchObject([{ cause: 'caught-up', remedy: '' }]);

  await first.leave();
  await join('second');
  expect(await findings()).toMatchObject([{ cause: 'caught-up', command: expect.any(Array) }]);
});

describe('a consumer that ends one short of its last fetch', () => {
  async function findingAfter(commits: number[], lifeMs = 0) {
    const { join, pass, findings } = await group();
    const { fetch, commit, close } = await join();
    await fetch([0, 0]);
    for (const offset of commits) await commit(offset);
    await fetch([5, 0]);
    pass(lifeMs);
    await close();
    return (await findings())[0];
  }

  test('has stopped at that record if it committed the others correctly', async () => {
    const finding = await findingAfter([1, 2, 3, 4]);
    expect(finding).toMatchObject({ cause: 'not-committing', problem: false, offset: 4 });
    expect(finding.message).toContain('stopped at offset 4');
    expect(finding.remedy).not.toContain('plus one');
  });

  test.each([
    ["commits each record's own offset", [0, 1, 2, 3, 4], 0],
    ["commits the last record's own offset after a batch of two and one of three", [1, 4], 0],
    ['ends much later', [1, 2, 3, 4], 5000],
  ])('is reminded of the added 1 if it %s', async (_, commits, lifeMs) => {
    expect((await findingAfter(commits, lifeMs)).remedy).toContain('plus one');
  });
});

test('a read_committed group that has committed past aborted records is told that there are no others', async () => {
  const { kafka, consumer, findings } = await start();
  const client = new kafkajs.Kafka({ brokers: [kafka.bootstrapServers], logLevel: kafkajs.logLevel.NOTHING });
  const producer = client.producer({
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
    transactionalId: 'tx',
  });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  const { client: raw } = await consumer();
  const readAfter = async (end: 'abort' | 'commit', committedOffset: number) => {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'jbos', messages: records(1) });
    await transaction[end]();
    await expect.poll(async () => (await kafka.topic('jbos')).partitions[0].endOffset).toBe(committedOffset);
    await raw.send('OffsetFetch', 5, { groupId: 'workers', topics: [{ name: 'jbos', partitionIndexes: [0] }] });
    const partitions = [{ partition: 0, fetchOffset: committedOffset - 2, partitionMaxBytes: 9999 }];
    await raw.send('Fetch', 11, { sessionEpoch: -1, isolationLevel: 1, topics: [{ topic: 'jbos', partitions }] });
    const topics = [{ name: 'jbos', partitions: [{ partitionIndex: 0, committedOffset }] }];
    await raw.send('OffsetCommit', 7, { groupId: 'workers', generationIdOrMemberEpoch: -1, topics });
    return (await findings())[0];
  };

  const aborted = await readAfter('abort', 2);
  expect(aborted).toMatchObject({ cause: 'caught-up', message: expect.stringContaining('only aborted records') });
  expect(aborted.command).toBeUndefined();
  expect((await readAfter('commit', 4)).message).toContain('a lag of 0');
});
