// A wait for a group passes only while its condition is true. The members are raw clients, so that nothing happens by itself.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import type { WaitCondition } from '../../../../src/toolkit/public/groups.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { errorOf, PlainClient } from '../../../support/clients/plain-client.ts';
import type { Body } from '../../../support/clients/raw-client.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { until } from '../../../support/until.ts';
import { ONCE, PATIENT, subscription } from './scenarios.ts';

type Kafka = Awaited<ReturnType<typeof startTestkit>> | Broker;

interface Member {
  subscribe(topics: string[]): Promise<unknown>;
  leave(): Promise<unknown>;
}

const topics = [{ name: 'orders', partitions: 2 }, { name: 'refunds' }];
const config = { 'offsets.topic.num.partitions': '1', 'share.coordinator.state.topic.num.partitions': '1' };
const groupId = 'billing';

/** Checks the condition once, with `waitFor` and with `ottla wait`, which must agree. */
async function expectWait(kafka: Kafka, condition: WaitCondition, failure: string | null): Promise<void> {
  const waiting = kafka.waitFor({ ...condition, ...ONCE });
  await (failure === null ? waiting : expect(waiting).rejects.toThrow(failure));
  const flags = Object.entries(condition).map(([name, value]) => `--${name} ${value}`);
  const result = await clientCli('--bootstrap', kafka.bootstrapServers)(`wait ${flags.join(' ')} --timeout 0.001`);
  expect(result).toMatchObject({ exitCode: failure === null ? 0 : 4, stderr: expect.stringContaining(failure ?? '') });
}

const expectCaughtUp = (kafka: Kafka): Promise<void> => expectWait(kafka, { group: groupId, lag: 0 }, null);
const expectBehind = (kafka: Kafka, text: string): Promise<void> => expectWait(kafka, { group: groupId, lag: 0 }, text);

async function connected(kafka: Kafka): Promise<PlainClient> {
  const client = await PlainClient.open(kafka.bootstrapServers);
  onTestFinished(() => client.close());
  await client.findCoordinator('group', groupId);
  return client;
}

function application(kafka: Kafka): kafkajs.Kafka {
  return new kafkajs.Kafka({ brokers: kafka.bootstrapServers.split(','), logLevel: kafkajs.logLevel.NOTHING });
}

/** Returns a function that adds a member to the group. Each change resolves once the rebalance is complete. */
function membersOf(kafka: Kafka, type: 'classic' | 'consumer' | 'share'): (topics: string[]) => Promise<Member> {
  const live = new Set<{ client: PlainClient; memberId: string; memberEpoch: number; topics: string[] }>();
  type State = typeof live extends Set<infer Each> ? Each : never;
  const heartbeat = async (member: State, fields: Body = {}): Promise<void> => {
    const { client, memberId, memberEpoch, topics: subscribedTopicNames } = member;
    const owning = type === 'consumer' && { topicPartitions: [], rebalanceTimeoutMs: 300_000 };
    const api = type === 'share' ? 'ShareGroupHeartbeat' : 'ConsumerGroupHeartbeat';
    const body = { groupId, memberId, memberEpoch, subscribedTopicNames, ...owning, ...fields };
    const response = await until(
      () => client.send(api, 1, body),
      (each) => errorOf(each) === 'NONE',
    );
    member.memberEpoch = response['memberEpoch'] as number;
  };
  const sendJoin = (member: State): Promise<Body> =>
    member.client.send('JoinGroup', 2, {
      groupId,
      memberId: member.memberId,
      sessionTimeoutMs: 300_000,
      rebalanceTimeoutMs: 300_000,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: subscription({ topics: member.topics }) }],
    });
  const rebalance = async (first?: State): Promise<void> => {
    if (type !== 'classic') return first && heartbeat(first);
    const early = first && sendJoin(first);
    if (first && live.size > 1) await until(async () => (await kafka.group(groupId)).state === 'PreparingRebalance');
    const syncs = [...live].map(async (member) => {
      const { memberId, generationId } = await (member === first ? early! : sendJoin(member));
      member.memberId = memberId as string;
      return member.client.send('SyncGroup', 1, { groupId, memberId, generationId, assignments: [] });
    });
    for (const response of await Promise.all(syncs)) expect(errorOf(response)).toBe('NONE');
  };
  let count = 0;
  return async (subscribed) => {
    const memberId = type === 'classic' ? '' : `member-${count++}`;
    const member = { client: await connected(kafka), memberId, memberEpoch: 0, topics: subscribed };
    live.add(member);
    await rebalance(member);
    return {
      subscribe: (others) => rebalance(Object.assign(member, { topics: others })),
      async leave() {
        live.delete(member);
        if (type !== 'classic') return heartbeat(member, { memberEpoch: -1 });
        await member.client.send('LeaveGroup', 1, { groupId, memberId: member.memberId });
        return rebalance();
      },
    };
  };
}

describe.each(['classic', 'consumer', 'share'] as const)('a wait for the lag of a %s group', (type) => {
  it('covers the topic of a member that has left, until the topic is deleted', async () => {
    const kafka = await startTestkit('broker', { config, topics: [topics[0]!] });
    const add = membersOf(kafka, type);
    const staying = await add(['orders']);
    await (await add(['refunds'])).leave();
    await kafka.createTopic('refunds');
    await expectCaughtUp(kafka);

    await kafka.produce('refunds', [{ value: 'unread' }]);
    await expectBehind(kafka, 'No member subscribes to "refunds", so its consumer has left');
    const listed = await clientCli('--bootstrap', kafka.bootstrapServers)('groups --json');
    // Nobody was seen to start in that topic, so a list must not claim that the group has caught up.
    expect(listed.stdout).toContain(`"lag":${type === 'share' ? 1 : null}`);
    await staying.leave();
    await expectBehind(kafka, '1 on refunds-0');

    await kafka.deleteTopic('refunds');
    await kafka.createTopic('refunds');
    await kafka.produce('refunds', [{ value: 'for another group' }]);
    await expectCaughtUp(kafka);
  });

  it('drops a topic from which a member unsubscribes, despite its offsets', async () => {
    const kafka = await startTestkit('broker', { config, topics });
    await kafka.seek(groupId, { topic: 'refunds', to: 'earliest', share: type === 'share' });
    await kafka.produce('refunds', [{ value: 'unread' }]);
    const add = membersOf(kafka, type);
    const staying = await add(['orders', 'refunds']);
    await (await add(['refunds'])).leave();
    await expectBehind(kafka, '1 on refunds-0');
    // A member of a KIP-848 group holds the topic's partitions until a heartbeat revokes them.
    await until(async () => {
      await staying.subscribe(['orders']);
      const { assignment } = (await kafka.group(groupId)).members[0]!;
      return type !== 'consumer' || assignment.every(({ topic }) => topic === 'orders');
    });
    await expectCaughtUp(kafka);
    await staying.subscribe(['orders', 'refunds']);
    await expectBehind(kafka, '1 on refunds-0');
  });

  it('forgets the topics of an empty group when a member joins', async () => {
    const kafka = await startTestkit('broker', { config, topics: [topics[0]!] });
    const add = membersOf(kafka, type);
    await (await add(['orders', 'refunds'])).leave();
    await kafka.createTopic('refunds');
    await kafka.produce('refunds', [{ value: 'unread' }]);
    await expectBehind(kafka, '1 on refunds-0');
    await add(['orders']);
    await expectCaughtUp(kafka);
  });

  it('finds no members after a reset has deleted the group, but not for a misspelt name', async () => {
    const kafka = await startTestkit('broker', { config, topics });
    const member = await membersOf(kafka, type)(['orders']);
    await expectWait(kafka, { group: groupId, members: 0 }, 'with 1 member');
    await member.leave();
    await kafka.reset();
    await expectWait(kafka, { group: groupId, members: 0 }, null);
    await expectWait(kafka, { group: 'biling', members: 0 }, 'There is no group "biling"');
    await expectWait(kafka, { group: groupId, members: 0, lag: 0 }, 'There is no group');
  });
});

it('finds no members after advance has deleted the group', async () => {
  const kafka = await startTestkit('cluster', { config, topics });
  await kafka.seek(groupId, { topic: 'orders', to: 'latest' });
  await kafka.advance('8d');
  expect(await kafka.groups()).toEqual([]);
  await expectWait(kafka, { group: groupId, members: 0 }, null);
});

it('does not take a commit beyond the end for the consumption of its records', async () => {
  const kafka = await startTestkit('broker', { config, topics });
  const admin = application(kafka).admin();
  onTestFinished(() => admin.disconnect());
  await admin.setOffsets({ groupId, topic: 'refunds', partitions: [{ partition: 0, offset: '5' }] });
  await expectCaughtUp(kafka);
  await kafka.produce('refunds', [{ value: 'unread' }]);
  await expectBehind(kafka, 'beyond the end of refunds-0 (committed 5, end 1)');
  await kafka.seek(groupId, { to: 'latest' });
  await expectCaughtUp(kafka);
});

describe('a restored group', () => {
  /** The group has an offset only in orders-0, and a record is waiting in each of the other partitions. */
  async function prepared(type: 'classic' | 'consumer' | 'streams' | 'none'): Promise<Kafka> {
    const kafka = await startTestkit('broker', { config, topics });
    await kafka.seek(groupId, { topic: 'orders', partition: 0, to: 'latest' });
    await kafka.produce('orders', [{ value: 'unread', partition: 1 }]);
    await kafka.produce('refunds', [{ value: 'unread' }]);
    if (type === 'streams') await joinStreams(kafka);
    else if (type !== 'none') await membersOf(kafka, type)(['orders', 'refunds']);
    return kafka;
  }

  async function joinStreams(kafka: Kafka): Promise<void> {
    const topology = { subtopologies: [{ subtopologyId: '0', sourceTopics: ['orders', 'refunds'] }] };
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
    const body = { groupId, memberId: 'm', rebalanceTimeoutMs: 30_000, topology, ...tasks };
    expect(errorOf(await (await connected(kafka)).send('StreamsGroupHeartbeat', 1, body))).toBe('NONE');
  }

  it.each(['classic', 'consumer', 'streams'] as const)('keeps the subscription of a %s group', async (type) => {
    const kafka = await prepared(type);
    const snapshot = await kafka.snapshot();
    await kafka.expireMember(groupId, (await kafka.group(groupId)).members[0]!.memberId);
    await kafka.reset(snapshot);
    await expectBehind(kafka, 'The lag is 2');
    await kafka.reset(await kafka.snapshot());
    await expectBehind(kafka, 'The lag is 2');

    await (type === 'streams' ? joinStreams(kafka) : membersOf(kafka, type)(['orders']));
    expect(await kafka.group(groupId)).toMatchObject({ type, lag: type === 'streams' ? 2 : 1 });
  });

  it('counts only its committed partitions if it never had members', async () => {
    const kafka = await prepared('none');
    await kafka.reset(await kafka.snapshot());
    await expectCaughtUp(kafka);
  });

  it.each(['cluster', 'processes'] as const)('keeps its subscription in a copy (%s)', async (kind) => {
    const source = await prepared('classic');
    const from = await source.exportSnapshot(await source.snapshot());
    const folder = temporaryFolder('copied-group');
    onTestFinished(() => folder.remove());
    const file = join(folder.path, 'snapshot.json');
    writeFileSync(file, JSON.stringify(from));
    const kafka = await startTestkit(kind, kind === 'cluster' ? { config, from } : { config, args: ['--from', file] });
    await kafka.waitFor({ group: groupId, lag: 2, ...PATIENT });
    await expectBehind(kafka, 'The lag is 2');
    await kafka.reset();
    await expectBehind(kafka, 'The lag is 2');
  });

  it('covers the topics of its offsets if the export has no subscription, also after a restart', async () => {
    const source = await prepared('classic');
    const exported = JSON.stringify(await source.exportSnapshot(await source.snapshot()));
    const from = JSON.parse(exported, (key, value) => (key === 'subscription' ? undefined : value));
    const folder = temporaryFolder('restored-group');
    onTestFinished(() => folder.remove());
    await (await Broker.start({ port: 0, dataDir: folder.path, from })).stop();
    const kafka = await Broker.start({ port: 0, dataDir: folder.path });
    onTestFinished(() => kafka.stop());
    await kafka.waitFor({ group: groupId, lag: 1, ...PATIENT });
    await expectBehind(kafka, 'The lag is 1: 1 on orders-1');
  });
});

describe('an aborted record', () => {
  async function abortOne(kafka: Kafka): Promise<void> {
    const producer = application(kafka).producer({ transactionalId: 'refunder' });
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'refunds', messages: [{ value: 'aborted' }] });
    await transaction.abort();
    await producer.disconnect();
    await until(async () => (await kafka.group(groupId)).partitions[0]!.endOffset === 2);
  }

  it.each([true, false])('is lag only if the group reads it (readUncommitted: %s)', async (readUncommitted) => {
    const kafka = await startTestkit('broker', { config, topics });
    await kafka.seek(groupId, { topic: 'refunds', to: 'earliest' });
    const consumer = application(kafka).consumer({ groupId, readUncommitted, maxWaitTimeInMs: 10 });
    onTestFinished(() => consumer.disconnect());
    await consumer.subscribe({ topics: ['refunds'] });
    const fetched = new Promise((resolve) => consumer.on(consumer.events.FETCH, resolve));
    await consumer.run({ autoCommit: false, eachMessage: async () => {} });
    await fetched;
    await abortOne(kafka);
    await (readUncommitted ? expectBehind(kafka, 'on refunds-0') : expectCaughtUp(kafka));
    await consumer.disconnect();
    await (readUncommitted ? expectBehind(kafka, 'on refunds-0') : expectCaughtUp(kafka));
    await kafka.seek(groupId, { topic: 'refunds', to: { offset: 1 } });
    await expectCaughtUp(kafka);
  });

  it('is lag for a share group, unless share.isolation.level is read_committed', async () => {
    const kafka = await startTestkit('broker', { config, topics });
    await kafka.seek(groupId, { topic: 'refunds', to: 'earliest', share: true });
    await abortOne(kafka);
    await expectBehind(kafka, 'on refunds-0');
    await (await connected(kafka)).setConfigs('group', groupId, { 'share.isolation.level': 'read_committed' });
    await kafka.waitFor({ group: groupId, lag: 0, ...PATIENT });
  });
});
