import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Broker, type Cluster } from '../../../../src/index.ts';
import { first, type PlainClient } from '../../../support/clients/plain-client.ts';
import type { Body } from '../../../support/clients/raw-client.ts';
import { ShareClient } from '../../../support/clients/share-client.ts';
import { alterShareOffsets, ShareMember, shareOffsets } from '../../../support/clients/share-member.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { until } from '../../../support/until.ts';
import { CONFIG, clientOf, coordinatorOf, write } from './clients.ts';

const config = { ...CONFIG, 'share.coordinator.state.topic.num.partitions': 3 };
const topics = [{ name: 'jobs' }, { name: 'other', partitions: 2 }];
const NO_WAIT = { fields: { maxWaitMs: 50 } };

const offsetsOf = async ({ bootstrapServers }: Broker | Cluster, groupId = 'workers') =>
  shareOffsets(await clientOf(await coordinatorOf(bootstrapServers, groupId)), groupId);

describe.each(['broker', 'cluster'] as const)('share groups on a %s', (kind) => {
  let kafka: Broker | Cluster;
  const stops: (() => Promise<void>)[] = [];
  beforeAll(async () => {
    kafka = await startTestkit(kind, { topics, config, onStop: (stop) => stops.push(stop) });
  });
  afterAll(() => Promise.all(stops.map((stop) => stop())));
  beforeEach(() => kafka.reset());

  const coordinator = async (groupId = 'workers') => clientOf(await coordinatorOf(kafka.bootstrapServers, groupId));
  const startOffset = async (topic = 'jobs') => (await kafka.topic(topic)).partitions[0]!.startOffset!;

  async function groupTypes(client: PlainClient): Promise<string[]> {
    const groups = (await client.send('ListGroups', 5, {}))['groups'] as Body[];
    return groups.map(({ groupId, groupType }) => `${groupId} ${groupType}`);
  }

  async function openSession(): Promise<ShareClient> {
    const metadata = await (await coordinator()).send('Metadata', 12, { topics: [{ name: 'jobs' }] });
    const { leaderId } = first(metadata, 'topics', 'partitions');
    const { host, port } = (metadata['brokers'] as Body[]).find(({ nodeId }) => nodeId === leaderId)!;
    const session = await ShareClient.open(`${host}:${port}`, { groupId: 'workers', memberId: 'm', topic: 'jobs' });
    onTestFinished(() => session.close());
    return session;
  }

  async function join(): Promise<ShareMember> {
    const request = { groupId: 'workers', memberId: 'm', subscribedTopicNames: ['jobs'] };
    const member = new ShareMember(await coordinator(), request);
    onTestFinished(async () => void (await member.heartbeat(-1)));
    await member.untilAssigned(1);
    return member;
  }

  /** Returns a consumer that holds `values`, which begin at the offset `base`. */
  async function consume(...values: string[]) {
    const base = await startOffset();
    await alterShareOffsets(await coordinator(), 'workers', 'jobs', [base]);
    const member = await join();
    const session = await openSession();
    await write(kafka, 'jobs', ...values);
    expect((await session.fetch()).acquired).toEqual([[base, base + values.length - 1, 1]]);
    return { member, session, base };
  }

  it('deletes an empty group with its state', async () => {
    const { member, session } = await consume('old');
    await session.closeSession();
    await member.heartbeat(-1);
    await kafka.reset();
    const client = await coordinator();
    expect(await groupTypes(client)).toEqual([]);
    const groups = [{ groupId: 'workers', topics: [{ topicName: 'jobs', partitions: [0] }] }];
    const described = await client.send('DescribeShareGroupOffsets', 1, { groups });
    expect(first(described, 'groups', 'topics', 'partitions')).toMatchObject({ startOffset: -1 });
  });

  it('gives a member the first records of a topic that a reset has deleted under it', async () => {
    await kafka.deleteTopic('jobs');
    const withoutJobs = await kafka.snapshot();
    await kafka.createTopic('jobs');
    await write(kafka, 'jobs', 'old');
    const member = await join();
    await kafka.reset(withoutJobs, { deleteTopics: true });
    await kafka.createTopic('jobs');
    const [{ offset }] = await write(kafka, 'jobs', 'first');
    await member.untilAssigned(1);
    const session = await openSession();
    expect(
      (
        await until(
          () => session.fetch(NO_WAIT),
          ({ acquired }) => acquired.length > 0,
        )
      ).acquired,
    ).toEqual([[offset, offset, 1]]);
  });

  it('forgets the topics of a former member', async () => {
    await join();
    const request = { groupId: 'workers', memberId: 'helper', subscribedTopicNames: ['other'] };
    const helper = new ShareMember(await coordinator(), request);
    await helper.untilAssigned(2);
    await helper.heartbeat(-1);
    await kafka.reset();
    expect((await kafka.group('workers')).partitions.map(({ topic }) => topic)).toEqual(['jobs']);
  });

  it('keeps the locks and the position of a group in a kept topic, even after its members have left', async () => {
    const { member, session, base } = await consume('accepted', 'held');
    await session.acknowledge([[base, base, 'accept']]);
    await kafka.reset({ keepTopics: ['jobs'] });
    expect(await session.acknowledge([[base + 1, base + 1, 'release']])).toBe('NONE');
    expect((await session.fetch()).acquired).toEqual([[base + 1, base + 1, 2]]);
    await session.closeSession();
    await member.heartbeat(-1);
    await kafka.reset({ keepTopics: ['jobs'] });
    expect(await offsetsOf(kafka)).toEqual([`jobs-0 ${base + 1} 1`]);
  });

  it('accepts the acknowledgement of a record from before the reset, and never delivers it again', async () => {
    const { member, session, base } = await consume('released', 'held', 'accepted');
    expect(await session.acknowledge([[base, base, 'release']])).toBe('NONE');
    await kafka.reset();
    expect(await offsetsOf(kafka)).toEqual([`jobs-0 ${base + 3} 0`]);
    expect(await session.acknowledge([[base + 2, base + 2, 'accept']])).toBe('NONE');
    expect((await session.fetch(NO_WAIT)).acquired).toEqual([]);
    await write(kafka, 'jobs', 'new');
    expect(await offsetsOf(kafka)).toEqual([`jobs-0 ${base + 3} 1`]);
    expect(await session.acknowledge([[base + 3, base + 3, 'accept']])).toBe('INVALID_RECORD_STATE');
    const fetched = await session.fetch({ acknowledge: [[base + 1, base + 1, 'release']] });
    expect(fetched.partitions).toMatchObject([{ acknowledgeError: 'NONE', acquired: [[base + 3, base + 3, 1]] }]);
    expect(await member.heartbeat()).toMatchObject({ errorCode: 0 });
  });

  it('does not wait for a waiting fetch, which then receives each restored record once', async () => {
    const { session, base } = await consume('a', 'b');
    await session.acknowledge([[base, base + 1, 'accept']]);
    const waiting = session.fetch({ fields: { maxWaitMs: 25_000 } });
    await sleep(20);
    await kafka.reset(await kafka.snapshot());
    expect((await waiting).acquired).toEqual([[base + 2, base + 3, 1]]);
    expect(await offsetsOf(kafka)).toEqual([`jobs-0 ${base + 2} 2`]);
    expect((await session.fetch(NO_WAIT)).acquired).toEqual([]);
    expect(await session.acknowledge([[base + 2, base + 3, 'accept']])).toBe('NONE');
    expect(await offsetsOf(kafka)).toEqual([`jobs-0 ${base + 2} 0`]);
  });

  it('skips nothing for a member that has not fetched yet, and forgets the topics that it does not read', async () => {
    await alterShareOffsets(await coordinator(), 'workers', 'other', [0, 0]);
    await join();
    await kafka.reset();
    const [{ offset } = { offset: -1 }] = await write(kafka, 'jobs', 'new');
    expect(await offsetsOf(kafka)).toEqual([`jobs-0 ${offset} 1`]);
    expect((await (await openSession()).fetch()).acquired).toEqual([[offset, offset, 1]]);
  });

  it('restores the first incomplete offset, in a reset and in a copy', async () => {
    const { member, session, base } = await consume('accepted', 'rejected', 'held', 'accepted later');
    await session.acknowledge([
      [base, base + 1, 'accept', 'reject'],
      [base + 3, base + 3, 'accept'],
    ]);
    await alterShareOffsets(await coordinator('idle'), 'idle', 'other', [-1, 0]);
    const snapshot = await kafka.snapshot();
    expect(await session.acknowledge([[base + 2, base + 2, 'accept']])).toBe('NONE');
    await member.heartbeat(-1);
    await session.closeSession();

    await kafka.reset(snapshot);
    expect(await offsetsOf(kafka)).toEqual([`jobs-0 ${base + 6} 2`]);
    expect(await offsetsOf(kafka, 'idle')).toEqual(['other-0 -1 -1', 'other-1 0 0']);
    await join();
    expect((await session.fetch()).acquired).toEqual([[base + 6, base + 7, 1]]);

    const from = JSON.parse(JSON.stringify(await kafka.exportSnapshot(snapshot)));
    const copy = await Broker.start({ port: 0, ephemeral: true, config, from, brokers: kind === 'broker' ? 3 : 1 });
    onTestFinished(() => copy.stop());
    expect(await offsetsOf(copy)).toEqual([`jobs-0 ${base + 2} 2`]);
    expect(await offsetsOf(copy, 'idle')).toEqual(['other-0 -1 -1', 'other-1 0 0']);
    await copy.reset();
    expect(await offsetsOf(copy)).toEqual([`jobs-0 ${base + 6} 2`]);
  });

  it('gives a group id the type that it has in the snapshot', async () => {
    const client = await coordinator();
    await kafka.seek('workers', { topic: 'jobs', to: 'latest' });
    const asConsumerGroup = await kafka.snapshot();
    await kafka.reset();
    await alterShareOffsets(client, 'workers', 'jobs', [await startOffset()]);
    const asShareGroup = await kafka.snapshot();
    await kafka.reset(asConsumerGroup);
    expect(await groupTypes(client)).toEqual(['workers classic']);
    await kafka.reset(asShareGroup);
    expect(await groupTypes(client)).toEqual(['workers share']);
  });

  it('expires acquisition locks when time advances', async () => {
    const { session, base } = await consume('slow');
    await kafka.advance('1s');
    expect((await session.fetch(NO_WAIT)).acquired).toEqual([]);
    await kafka.advance('30s');
    expect(await session.acknowledge([[base, base, 'accept']])).toBe('INVALID_RECORD_STATE');
    expect((await session.fetch({ fields: { maxWaitMs: 0 } })).acquired).toEqual([[base, base, 2]]);
    expect(await session.acknowledge([[base, base, 'accept']])).toBe('NONE');
  });

  it('delivers the restored records of a topic that was deleted under a member', async () => {
    const { member } = await consume('saved');
    const snapshot = await kafka.snapshot();
    await kafka.deleteTopic('jobs');
    await kafka.reset(snapshot);
    await member.untilAssigned(1);
    const offset = await startOffset();
    const session = await openSession();
    await vi.waitFor(async () => expect(await offsetsOf(kafka)).toEqual([`jobs-0 ${offset} 1`]));
    expect((await session.fetch()).acquired).toEqual([[offset, offset, 1]]);
  });
});
