// A group that does well gets one sentence, except in the report of a failure.
import kafkajs from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { ShareClient } from '../../../support/clients/share-client.ts';
import { disconnect, records, start } from './replayed-consumer.ts';

const { MemberMetadata, MemberAssignment } = kafkajs.AssignerProtocol;
const WORKING = {
  cause: 'unknown',
  problem: false,
  message: expect.stringMatching(/^[^.]* is working[^.]*\.$/),
  remedy: '',
};
const DOUBTED = { cause: 'unknown', message: expect.stringContaining('shows no known cause') };

/** `join` starts a member that holds both partitions of "jobs", of which the first has five records. */
async function group(assignor = 'range') {
  const broker = await start({ partitions: 2 });
  const join = async () => {
    const { client, lookUp, fetch } = await broker.consumer();
    await client.send('ApiVersions', 3, { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '1' });
    const { memberId, generationId } = await client.send('JoinGroup', 3, {
      ...{ groupId: 'workers', sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 300_000, protocolType: 'consumer' },
      protocols: [{ name: assignor, metadata: MemberMetadata.encode({ version: 0, topics: ['jobs'] }) }],
    });
    const assignment = MemberAssignment.encode({ version: 0, assignment: { jobs: [0, 1] } });
    await client.send('SyncGroup', 2, {
      groupId: 'workers',
      memberId,
      generationId,
      assignments: [{ memberId, assignment }],
    });
    await lookUp();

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
    return { fetch, commit, close };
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
    ['range', 10_000],
    ['stream', 60_000],
  ])('with the assignor %s is working %i ms after its last commit, but not 3 s later', async (assignor, ms) => {
    const { idle, findings, causes } = await halfway(assignor);
    await idle(ms);
    expect(await findings()).toMatchObject([WORKING]);
    await idle(3000);
    expect(await causes()).toEqual(['not-committing']);
  });

  test('is working while the lag of an idle partition is new, but not once that is old', async () => {
    const { kafka, idle, commit, findings } = await halfway();
    await idle(100_000);
    await commit(3);
    await kafka.produce('jobs', records(1, 1));
    await idle(0);
    expect(await findings()).toMatchObject([WORKING]);

    await idle(13_000, [5, 1]);
    await commit(4);
    expect(await findings()).not.toContainEqual(expect.objectContaining({ remedy: '' }));
  });

  test('is not working if its member has advanced nowhere, and that finding omits the old join', async () => {
    const { kafka, idle, commit, findings } = await halfway();
    await commit(5);
    await idle(30_000);
    await kafka.produce('jobs', records(1));
    await idle(0);
    const [finding] = await findings();
    expect(finding).toMatchObject(DOUBTED);
    expect(finding.message).not.toContain('joined');
    expect((await kafka.explain({ relevant: true })).text).toContain('joined');
  });

  test('is not working if it has only committed the position at which it started', async () => {
    const { join, findings } = await group();
    const { fetch, commit } = await join();
    await fetch([0, 0]);
    await commit(0);
    await commit(0, 1);
    expect(await findings()).toMatchObject([DOUBTED]);
  });

  test('of Kafka Streams is not doubted before its first commit is due', async () => {
    const { join, pass, findings, causes } = await group('stream');
    const { fetch } = await join();
    await fetch([0, 0]);
    pass(29_000);
    await fetch([5, 0]);
    expect(await findings()).toMatchObject([
      { cause: 'unknown', message: expect.not.stringContaining('working'), remedy: '' },
    ]);
    pass(35_000);
    await fetch([5, 0]);
    expect(await causes()).toEqual(['not-committing']);
  });

  test('is not called working in a report, by a wait or by ottla wait', async () => {
    const { kafka } = await halfway();
    expect((await kafka.explain({ relevant: true })).findings).toMatchObject([DOUBTED]);
    for (const condition of [
      { group: 'workers', lag: 0 },
      { topic: 'jobs', atLeast: 9 },
    ]) {
      await expect(kafka.waitFor({ ...condition, timeoutMs: 50 })).rejects.toThrow('shows no known cause');
    }
    const cli = clientCli('-b', kafka.bootstrapServers);
    expect((await cli(['wait', '--group', 'workers', '--lag', '0', '--timeout', '0.2'])).stderr).toContain(
      'shows no known cause',
    );
    expect(await outputOf(cli(['explain', 'workers']))).toContain('is working');
  });
});

test('a group that has caught up gets advice only if an earlier run did the reading, or after a failure', async () => {
  const { kafka, commit, close, join, findings, pass } = await halfway();
  await commit(5);
  expect(await findings()).toMatchObject([
    { cause: 'caught-up', message: expect.stringContaining('caught up'), remedy: '' },
  ]);
  expect((await kafka.explain({ relevant: true })).findings).toMatchObject([{ command: expect.any(Array) }]);

  await close();
  pass(10);
  const next = await join();
  await next.fetch([5, 0]);
  await next.commit(5);
  expect(await findings()).toMatchObject([{ cause: 'caught-up', command: expect.any(Array) }]);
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
  expect((await readAfter('commit', 4)).message).toContain('has committed everything');
});
