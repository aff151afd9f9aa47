// Share groups and streams groups in the control API and the CLI. Their members are raw clients.
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Broker } from '../../../../src/index.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { errorOf, isCoordinatorStarting, PlainClient } from '../../../support/clients/plain-client.ts';
import type { Body } from '../../../support/clients/raw-client.ts';
import { ShareClient } from '../../../support/clients/share-client.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { until } from '../../../support/until.ts';
import { call } from '../../control-api/http/http-client.ts';

type Kafka = Pick<Broker, 'bootstrapServers'>;

const config = { 'offsets.topic.num.partitions': '1', 'share.coordinator.state.topic.num.partitions': '1' };
const values = (count: number, partition = 0) => Array.from({ length: count }, () => ({ value: 'v', partition }));
const overviewsOf = async ({ bootstrapServers }: Kafka) =>
  (await call(bootstrapServers, 'GET /api/v1/group-overviews')).json;
const cli = ({ bootstrapServers }: Kafka, line: string) =>
  outputOf(clientCli('--bootstrap', bootstrapServers)(line, { isTerminal: true }));
/** Checks the condition once. */
const once = { timeoutMs: 0 };

async function shareMember({ bootstrapServers }: Kafka, memberId: string): Promise<ShareClient> {
  const member = await ShareClient.open(bootstrapServers, { groupId: 'g', memberId, topic: 'jobs' });
  onTestFinished(() => member.close());
  return member;
}

describe('a share group', () => {
  it.each(['broker', 'remote broker'] as const)('is described, awaited, moved and deleted on a %s', async (kind) => {
    const kafka = await startTestkit(kind, { config, topics: [{ name: 'jobs' }] });
    await kafka.produce('jobs', values(5));
    const [a, b] = [await shareMember(kafka, 'a'), await shareMember(kafka, 'b')];
    await a.plain.setConfigs('group', 'g', { 'share.auto.offset.reset': 'earliest' });
    await a.join();
    await b.join();
    await kafka.waitFor({ group: 'g', members: 2 });
    const summary = { id: 'g', type: 'share', protocolType: 'share', state: 'Stable' };
    const assignment = [{ topic: 'jobs', partitions: [0] }];
    expect(await kafka.groups()).toEqual([summary]);
    expect(await kafka.group('g')).toMatchObject({
      ...summary,
      members: [
        { memberId: 'a', host: '127.0.0.1', assignment },
        { memberId: 'b', assignment },
      ],
      partitions: [{ committedOffset: null, endOffset: 5, lag: 5, memberId: 'a' }],
    });

    await a.fetch();
    await a.acknowledge([
      [1, 2, 'accept'],
      [4, 4, 'reject'],
    ]);
    await expect(kafka.waitFor({ group: 'g', lag: 0, ...once })).rejects.toThrow('2 on jobs-0 (start offset 0, end 5)');
    expect(await overviewsOf(kafka)).toEqual([{ ...summary, memberCount: 2, topics: ['jobs'], lag: 2 }]);
    expect(await cli(kafka, 'groups')).toMatch(/g +share +Stable +2 +2\n/);
    expect(await cli(kafka, 'groups describe g')).toMatch(/START.*MEMBERS.*\njobs +0 +0 +5 +2 +a,b\n/);
    await a.acknowledge([
      [0, 0, 'accept'],
      [3, 3, 'accept'],
    ]);
    await kafka.waitFor({ group: 'g', lag: 0 });

    await expect(kafka.seek('g', { to: 'earliest' })).rejects.toMatchObject({ kafkaError: 'NON_EMPTY_GROUP' });
    await expect(kafka.deleteGroup('g')).rejects.toMatchObject({ kafkaError: 'NON_EMPTY_GROUP' });
    await a.closeSession();
    await a.leave();
    await kafka.expireMember('g', 'b');
    await kafka.waitFor({ group: 'g', members: 0, lag: 0 });
    expect(await kafka.seek('g', { to: { offset: 3 } })).toMatchObject([{ committedOffset: 3, lag: 2 }]);
    await a.join();
    expect((await a.fetch()).acquired).toEqual([[3, 4, 1]]);
    await a.leave();
    await kafka.deleteGroup('g');
    await expect(kafka.group('g')).rejects.toMatchObject({ code: 'OTTLA_NOT_FOUND' });
  });

  it('is not stable while a member waits for its first assignment', async () => {
    const kafka = await startTestkit('broker', { config, topics: [{ name: 'jobs' }] });
    const { plain } = await shareMember(kafka, 'a');
    await plain.findCoordinator('group', 'g');
    await until(
      () => plain.send('ShareGroupHeartbeat', 1, { groupId: 'g', memberId: 'a', subscribedTopicNames: ['jobs'] }),
      (response) => errorOf(response) === 'NONE',
    );
    await expect(kafka.waitFor({ group: 'g', ...once })).rejects.toThrow(/pending|No member has jobs-0/);
  });

  it('is created by a seek, and has the lag of partitions on every broker', async () => {
    const kafka = await startTestkit('cluster', { config, topics: [{ name: 'jobs', partitions: 3, replicas: 1 }] });
    await kafka.produce(
      'jobs',
      [0, 1, 2].flatMap((partition) => values(2, partition)),
    );
    expect(await cli(kafka, 'groups seek g --share --topic jobs --to 1')).toMatch(/START.*\njobs +0 +1 +2 +1/);
    expect(await kafka.group('g')).toMatchObject({ type: 'share', state: 'Empty', lag: 3 });
    await kafka.seek('other', { topic: 'jobs', to: 'latest' });
    await expect(kafka.seek('other', { topic: 'jobs', to: 'latest', share: true })).rejects.toThrow(
      'is a classic group',
    );
  });

  it('sees a fault in one partition of its session, and gets the records of the others', async () => {
    const kafka = await startTestkit('broker', { config, topics: [{ name: 'jobs', partitions: 2 }] });
    await kafka.seek('g', { topic: 'jobs', to: 'earliest', share: true });
    const member = await shareMember(kafka, 'a');
    await member.join();
    await kafka.produce('jobs', values(1, 0));
    await member.fetch({ partitions: [0, 1] });
    await kafka.produce('jobs', [...values(1, 0), ...values(1, 1)]);

    const ofOtherGroup = await kafka.fault({ api: 'ShareFetch', group: 'h', disconnect: true });
    await kafka.fault({ api: 'ShareFetch', group: 'g', topic: 'jobs', partition: 1, error: 'KAFKA_STORAGE_ERROR' });
    expect((await member.fetch({ partitions: [] })).partitions).toMatchObject([
      { partition: 0, error: 'NONE', acquired: [[1, 1, 1]] },
      { partition: 1, error: 'KAFKA_STORAGE_ERROR', acquired: [] },
    ]);
    expect((await member.fetch({ partitions: [] })).partitions).toMatchObject([
      { partition: 1, acquired: [[0, 0, 1]] },
    ]);
    expect(await ofOtherGroup.hits()).toBe(0);

    await kafka.fault({ api: 'ShareAcknowledge', topic: 'jobs', error: 'KAFKA_STORAGE_ERROR' });
    expect(await member.acknowledge([[0, 1, 'accept']])).toBe('KAFKA_STORAGE_ERROR');
    expect((await kafka.group('g')).lag).toBe(3);
    await kafka.fault({ api: 'ShareAcknowledge', error: 'REQUEST_TIMED_OUT', when: 'after' });
    expect(await member.acknowledge([[0, 1, 'accept']])).toBe('REQUEST_TIMED_OUT');
    expect((await kafka.group('g')).lag).toBe(1);
    await expect(kafka.fault({ api: 'WriteShareGroupState' })).rejects.toThrow('traffic between brokers');
  });
});

describe('a streams group', () => {
  async function join({ bootstrapServers }: Kafka, subtopologies: Body[]) {
    const client = await PlainClient.open(bootstrapServers);
    onTestFinished(() => client.close());
    await client.findCoordinator('group', 'g');
    const send = (fields: Body) => client.send('StreamsGroupHeartbeat', 1, { groupId: 'g', memberId: 'm', ...fields });
    const tasks = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
    let { memberEpoch } = await until(
      () => send({ rebalanceTimeoutMs: 30_000, topology: { subtopologies }, ...tasks }),
      (response) => !isCoordinatorStarting(errorOf(response)),
    );
    const heartbeat = async () => {
      const response = await send({ memberEpoch });
      memberEpoch = response['memberEpoch'];
      return response;
    };
    const commit = (name: string, committedOffset: number) =>
      client.send('OffsetCommit', 9, {
        groupId: 'g',
        memberId: 'm',
        generationIdOrMemberEpoch: memberEpoch,
        topics: [{ name, partitions: [{ partitionIndex: 0, committedOffset }] }],
      });
    return { heartbeat, commit };
  }

  it.each(['broker', 'remote broker'] as const)('is described, awaited, moved and deleted on a %s', async (kind) => {
    const kafka = await startTestkit(kind, { config, topics: [{ name: 'large', partitions: 2 }, { name: 'small' }] });
    await kafka.produce('small', values(3));
    const { heartbeat, commit } = await join(kafka, [
      { subtopologyId: '0', sourceTopics: ['large', 'small'], repartitionSinkTopics: ['g-by-key'] },
      { subtopologyId: '1', repartitionSourceTopics: [{ name: 'g-by-key', partitions: 1 }] },
    ]);
    await until(heartbeat, ({ activeTasks }) => (activeTasks as Body[] | null)?.length === 2);
    // The coordinator can assign the repartition topic before Metadata lists it, which waits until its log is open.
    await until(async () => (await kafka.topics()).some(({ name }) => name === 'g-by-key'));
    await kafka.waitFor({ group: 'g', members: 1 });
    const summary = { id: 'g', type: 'streams', protocolType: 'streams', state: 'Stable' };
    const topics = ['g-by-key', 'large', 'small'];
    const assignment = topics.map((topic) => ({ topic, partitions: topic === 'large' ? [0, 1] : [0] }));
    const tasks = { active: ['0_0', '0_1', '1_0'], standby: [] };
    expect(await kafka.groups()).toEqual([summary]);
    expect(await kafka.group('g')).toMatchObject({
      ...summary,
      members: [{ memberId: 'm', assignment, tasks }],
      lag: 3,
    });
    expect(await overviewsOf(kafka)).toEqual([{ ...summary, memberCount: 1, topics, lag: null }]);
    expect(await cli(kafka, 'groups describe g')).toMatch(/ACTIVE +STANDBY.*\nm .*small:0 +0_0,0_1,1_0/);
    await expect(kafka.waitFor({ group: 'g', lag: 0, ...once })).rejects.toThrow(/3 on small-0.*commit.interval.ms/);
    await commit('small', 3);
    await cli(kafka, 'wait --group g --members 1 --lag 0');

    await expect(kafka.seek('g', { to: 'earliest' })).rejects.toMatchObject({ kafkaError: 'NON_EMPTY_GROUP' });
    await kafka.expireMember('g', 'm');
    await kafka.waitFor({ group: 'g', members: 0 });
    expect(await kafka.seek('g', { topic: 'small', to: { offset: 1 } })).toMatchObject([
      { topic: 'small', committedOffset: 1, lag: 2 },
    ]);
    expect(await kafka.seek('g', { to: { shift: 1 } })).toMatchObject([{ committedOffset: 2, lag: 1 }]);
    expect(await kafka.group('g')).toMatchObject({ type: 'streams', state: 'Empty' });
    await cli(kafka, 'groups delete g');
    expect(await kafka.groups()).toEqual([]);
  });

  it('is neither stable nor caught up while its source topic is missing', async () => {
    const kafka = await startTestkit('broker', { config });
    await join(kafka, [{ subtopologyId: '0', sourceTopics: ['late'] }]);
    await expect(kafka.waitFor({ group: 'g', ...once })).rejects.toThrow('NotReady');
    await expect(kafka.waitFor({ group: 'g', lag: 0, ...once })).rejects.toThrow('do not exist: "late"');
  });
});
