// The behaviour of the topic and group operations over sockets. It must be the same on Ottla and on Apache Kafka.
import kafkajs from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../../src/base/logger.ts';
import { nodeClients } from '../../../../src/net/node-clients.ts';
import { systemPlatform } from '../../../../src/node/platform.ts';
import { commitOffsets } from '../../../../src/toolkit/client/admin/committed-offsets.ts';
import { checkedInput } from '../../../../src/toolkit/client/checked-input.ts';
import { ClusterClient } from '../../../../src/toolkit/client/cluster-client.ts';
import { assertSuccess } from '../../../../src/toolkit/client/request-errors.ts';
import { adminOperations } from '../../../../src/toolkit/control-api/admin/operations.ts';
import { Testkit } from '../../../../src/toolkit/public/testkit.ts';
import { encodeInto } from '../../../../src/wire/codec.ts';
import { Writer } from '../../../../src/wire/writer.ts';
import { schemaOf } from '../../../support/clients/raw-client.ts';

export const PATIENT = { timeoutMs: 120_000 };
export const ONCE = { timeoutMs: 0 };

class SocketTestkit extends Testkit {}

function embedded(name: string, version: number, value: object): Buffer {
  const writer = new Writer(64);
  writer.int16(version);
  encodeInto(schemaOf(name), version, value, writer);
  return writer.toBuffer();
}
export const subscription = (value: object) => embedded('ConsumerProtocolSubscription', 1, value);
const assignment = (topic: string, partitions: number[]) =>
  embedded('ConsumerProtocolAssignment', 1, { assignedPartitions: [{ topic, partitions }] });

/** `start` resolves with the port of a new broker that has no topics and no initial rebalance delay. */
export function adminScenarios(start: () => Promise<number>): void {
  let kafka: Testkit;
  let client: ClusterClient;
  let application: kafkajs.Kafka;
  let producer: kafkajs.Producer;
  let socket: { close(): void };

  beforeAll(async () => {
    const port = await start();
    const sender = nodeClients(
      { ...systemPlatform, logger: silentLogger },
      {
        clientId: 'worker',
        requestTimeoutMs: 120_000,
        reconnectBackoffMs: 10,
        reconnectBackoffMaxMs: 10,
        requestsInFlightMax: 1,
      },
    )({ host: '127.0.0.1', port });
    socket = sender;
    const waits = { ...systemPlatform, signal: new AbortController().signal };
    client = new ClusterClient({ ...waits, brokers: { bootstrap: () => [sender], at: () => sender } });
    kafka = new SocketTestkit(async (name, input) =>
      adminOperations[name].run({ ...waits, client }, checkedInput<typeof name>(adminOperations[name], input)),
    );
    application = new kafkajs.Kafka({
      brokers: [`127.0.0.1:${port}`],
      logLevel: kafkajs.logLevel.NOTHING,
      connectionTimeout: 30_000,
      retry: { initialRetryTime: 20, maxRetryTime: 500, retries: 50 },
    });
    producer = application.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner });
    await producer.connect();
  });
  afterAll(async () => {
    await producer?.disconnect();
    socket?.close();
  });

  const messages = (count: number, partition = 0) => Array.from({ length: count }, () => ({ value: 'v', partition }));
  const commit = (id: string, topic: string, offset: number, partition = 0) =>
    client.retrying(async () => {
      const coordinator = await client.coordinator('group', id);
      await commitOffsets({ client, id, coordinator }, [{ topic, partition, offset }]);
    }, PATIENT.timeoutMs);
  const toCoordinator = (api: string, version: number, body) =>
    client.retrying(async () => {
      const exchange = { request: schemaOf(`${api}Request`), response: schemaOf(`${api}Response`) };
      const versions = { min: version, max: version };
      const response = await client.send(await client.coordinator('group', body.groupId), exchange, { versions, body });
      assertSuccess(api, response.body);
      return response.body;
    }, PATIENT.timeoutMs);

  /** Joins a classic group as its only member, and returns the function that ends the rebalance. */
  async function join(groupId: string, metadata: Buffer, { protocolType = 'consumer', memberId = '' } = {}) {
    const joined = await toCoordinator('JoinGroup', 3, {
      groupId,
      memberId,
      protocolType,
      protocols: [{ name: 'custom', metadata }],
      sessionTimeoutMs: 300_000,
      rebalanceTimeoutMs: 300_000,
    });
    const member = { groupId, memberId: joined.memberId, generationId: joined.generationId };
    return {
      memberId: member.memberId,
      sync: (bytes: Buffer) =>
        toCoordinator('SyncGroup', 2, { ...member, assignments: [{ memberId: member.memberId, assignment: bytes }] }),
      leave: () => toCoordinator('LeaveGroup', 2, { groupId, memberId: member.memberId }),
    };
  }

  /** Returns the function that sends the next heartbeat of a KIP-848 member, which reports what it was last assigned. */
  function heartbeats(groupId: string, memberId: string, subscribed: object) {
    let memberEpoch = 0;
    let topicPartitions = [];
    return async () => {
      const body = { groupId, memberId, memberEpoch, topicPartitions, rebalanceTimeoutMs: 300_000, ...subscribed };
      const response = await toCoordinator('ConsumerGroupHeartbeat', 1, body);
      memberEpoch = response.memberEpoch;
      topicPartitions = response.assignment?.topicPartitions ?? topicPartitions;
      return topicPartitions.flatMap(({ partitions }) => partitions);
    };
  }
  const untilAssigned = (heartbeat: () => Promise<number[]>, count: number) =>
    expect.poll(heartbeat, { timeout: PATIENT.timeoutMs, interval: 10 }).toHaveLength(count);

  describe('a new broker', () => {
    it('has no groups, and listing them does not create the offsets topic', async () => {
      expect(await kafka.groups()).toEqual([]);
      await expect(kafka.group('billing')).rejects.toMatchObject({ code: 'OTTLA_NOT_FOUND' });
      await expect(kafka.deleteGroup('billing')).rejects.toMatchObject({ code: 'OTTLA_NOT_FOUND' });
      await expect(kafka.waitFor({ group: 'billing', lag: 0, ...ONCE })).rejects.toMatchObject({
        code: 'OTTLA_TIMEOUT',
        message: expect.stringContaining('group "billing" to have a lag of 0. There is no group "billing".'),
      });
      await expect(kafka.waitFor({ topic: 'orders', ...ONCE })).rejects.toThrow('There is no topic "orders".');
      expect(await kafka.topics({ internal: true })).toEqual([]);
    });
  });

  describe('a topic', () => {
    it('is created, listed, described and deleted', async () => {
      const appeared = kafka.waitFor({ topic: 'orders', leaders: true, ...PATIENT });
      const created = await kafka.createTopic('orders', { partitions: 2, configs: { 'retention.ms': 86_400_000 } });
      await appeared;
      const summary = { name: 'orders', internal: false, partitionCount: 2, replicas: 1 };
      expect(created).toMatchObject({ ...summary, configs: { 'retention.ms': '86400000' } });
      expect(Object.keys(created.configs)).toHaveLength(1);
      expect(await kafka.topics()).toEqual([summary]);
      await producer.send({ topic: 'orders', messages: messages(3, 1) });
      const replicas = { leader: 1, replicas: [1], isr: [1], startOffset: 0 };
      expect((await kafka.topic('orders')).partitions).toEqual([
        { partition: 0, ...replicas, endOffset: 0 },
        { partition: 1, ...replicas, endOffset: 3 },
      ]);
      await expect(kafka.createTopic('orders')).rejects.toMatchObject({ code: 'OTTLA_ALREADY_EXISTS' });
      await expect(kafka.topic('order')).rejects.toThrow('Did you mean "orders"?');
      await expect(kafka.deleteTopic('order')).rejects.toThrow('Did you mean "orders"?');
      await kafka.deleteTopic('orders');
      expect(await kafka.topics()).toEqual([]);
    });

    it('is refused with the reason', async () => {
      await expect(kafka.createTopic('a b')).rejects.toThrow('"a b" is not a valid topic name.');
      await expect(kafka.createTopic('wide', { replicas: 3 })).rejects.toMatchObject({
        kafkaError: 'INVALID_REPLICATION_FACTOR',
      });
      await expect(kafka.createTopic('odd', { configs: { 'retension.ms': 1 } })).rejects.toThrow(
        /retension\.ms.* Did you mean "retention\.ms"\?/,
      );
    });
  });

  describe('a group that only has offsets', () => {
    it('has the lag of its committed partitions, counted from the log start if that is later', async () => {
      await kafka.createTopic('events', { partitions: 2 });
      await producer.send({ topic: 'events', messages: [...messages(5), ...messages(2, 1)] });
      await commit('billing', 'events', 1);
      const summary = { id: 'billing', type: 'classic', protocolType: '', state: 'Empty' };
      expect(await kafka.groups()).toEqual([summary]);
      expect(await kafka.group('billing')).toEqual({
        ...summary,
        members: [],
        partitions: [{ topic: 'events', partition: 0, committedOffset: 1, endOffset: 5, lag: 4, memberId: null }],
        lag: 4,
      });
      await expect(kafka.waitFor({ group: 'billing', lag: 3, ...ONCE })).rejects.toThrow(
        'a lag of at most 3. The lag is 4: 4 on events-0 (committed 1, end 5). The group is Empty with no members.',
      );
      const admin = application.admin();
      onTestFinished(() => admin.disconnect());
      await admin.fetchTopicOffsets('events'); // kafkajs needs the topic's metadata for the next call.
      await admin.deleteTopicRecords({ topic: 'events', partitions: [{ partition: 0, offset: '3' }] });
      expect((await kafka.group('billing')).lag).toBe(2);
      await kafka.waitFor({ group: 'billing', members: 0, lag: 3, ...ONCE });

      await expect(kafka.group('biling')).rejects.toThrow('There is no group "biling". Did you mean "billing"?');
      await expect(kafka.deleteTopic('__consumer_offsets')).rejects.toThrow('is an internal topic');
      await kafka.deleteGroup('billing');
      expect(await kafka.groups()).toEqual([]);
    });

    it('can seek to the start, the end, an offset or a time', async () => {
      await kafka.createTopic('clicks', { partitions: 2 });
      const nowMs = Date.now();
      const stamped = messages(3).map((message, index) => ({ ...message, timestamp: String(nowMs + 10 * index) }));
      await producer.send({ topic: 'clicks', messages: stamped });
      const seek = async (options) => (await kafka.seek('audit', options)).map((each) => each.committedOffset);
      await expect(seek({ to: 'latest' })).rejects.toMatchObject({ code: 'OTTLA_NOT_FOUND' });
      expect(await seek({ topic: 'clicks', partition: 0, to: { offset: 2 } })).toEqual([2]);
      expect(await seek({ to: 'earliest' })).toEqual([0, 0]);
      expect(await seek({ to: 'latest' })).toEqual([3, 0]);
      expect(await seek({ to: { timestamp: nowMs + 21 } })).toEqual([3, 0]);
      expect(await seek({ to: { timestamp: nowMs + 5 } })).toEqual([1, 0]);

      await expect(seek({ to: { offset: 2 } })).rejects.toThrow('Offset 2 is outside clicks-1, which starts at 0');
      await expect(seek({ topic: 'click', to: 'latest' })).rejects.toThrow('Did you mean "clicks"?');
      await expect(seek({ topic: 'clicks', partition: 2, to: 'latest' })).rejects.toThrow('It has 2 partitions');
      expect((await kafka.group('audit')).lag).toBe(2);
    });
  });

  describe('the lag on a transactional topic', () => {
    it('omits markers and aborted records at the end, but not an open transaction', async () => {
      const topic = 'payments';
      await kafka.createTopic(topic);
      const writer = application.producer({
        transactionalId: 'writer',
        maxInFlightRequests: 1,
        createPartitioner: kafkajs.Partitioners.DefaultPartitioner,
        retry: { initialRetryTime: 20, maxRetryTime: 500 },
      });
      onTestFinished(() => writer.disconnect());
      await writer.connect();
      const begin = async (...sizes: number[]) => {
        const transaction = await writer.transaction();
        for (const size of sizes) await transaction.send({ topic, messages: [{ value: Buffer.alloc(size) }] });
        return transaction;
      };
      const lagAtEnd = async (endOffset: number) => {
        const partition = async () => (await kafka.group('ledger')).partitions[0];
        await expect.poll(partition, { timeout: PATIENT.timeoutMs, interval: 5 }).toMatchObject({ endOffset });
        return (await partition()).lag;
      };

      await (await begin(1, 1)).commit();
      await commit('ledger', topic, 1);
      expect(await lagAtEnd(3)).toBe(2);
      await commit('ledger', topic, 2);
      expect(await lagAtEnd(3)).toBe(0);

      // These records take several Fetch requests to scan.
      const open = await begin(600_000, 600_000, 600_000);
      await expect(kafka.waitFor({ group: 'ledger', lag: 0, ...ONCE })).rejects.toThrow(
        '3 on payments-0 (committed 2, end 6, blocked by an open transaction)',
      );
      await open.abort();
      await kafka.waitFor({ group: 'ledger', lag: 0, ...PATIENT });
      await commit('ledger', topic, 4);
      expect(await lagAtEnd(7)).toBe(0);

      // The producer's earlier abort does not hide its next transaction.
      await (await begin(1)).commit();
      expect(await lagAtEnd(9)).toBe(2);
    });
  });

  describe('a classic group', () => {
    it('has the lag of all subscribed partitions, and cannot be changed while it has members', async () => {
      await kafka.createTopic('jobs', { partitions: 2 });
      await producer.send({ topic: 'jobs', messages: messages(2, 1) });
      await commit('workers', 'jobs', 0);
      const member = await join('workers', subscription({ topics: ['jobs', 'missing'] }));
      await expect(kafka.waitFor({ group: 'workers', members: 1, ...ONCE })).rejects.toThrow(
        'The group is CompletingRebalance with 1 member (client "worker").',
      );
      await expect(kafka.waitFor({ group: 'workers', lag: 0, ...ONCE })).rejects.toThrow('until the rebalance ends');
      await member.sync(assignment('jobs', [1, 0]));
      await kafka.waitFor({ group: 'workers', members: 1, ...PATIENT });
      const { memberId } = member;
      expect(await kafka.group('workers')).toMatchObject({
        type: 'classic',
        protocolType: 'consumer',
        state: 'Stable',
        members: [
          { memberId, clientId: 'worker', host: '127.0.0.1', assignment: [{ topic: 'jobs', partitions: [0, 1] }] },
        ],
        partitions: [
          { partition: 0, committedOffset: 0, lag: 0, memberId },
          { partition: 1, committedOffset: null, lag: null, memberId },
        ],
        lag: 2,
      });
      await expect(kafka.waitFor({ group: 'workers', members: 2, timeoutMs: 20 })).rejects.toThrow(
        'Timed out after 20 ms waiting for group "workers" to be stable with 2 members. The group is Stable with 1 member',
      );
      const refusal = 'because it has 1 member (client "worker"). Stop its consumers first.';
      await expect(kafka.seek('workers', { to: 'latest' })).rejects.toThrow(refusal);
      await expect(kafka.deleteGroup('workers')).rejects.toThrow(refusal);
      await member.leave();
      await kafka.waitFor({ group: 'workers', members: 0, ...PATIENT });
      await kafka.deleteGroup('workers');
    });

    it('is not settled between the two rounds of a cooperative rebalance', async () => {
      await kafka.createTopic('shards', { partitions: 2 });
      const owning = (partitions: number[]) =>
        subscription({ topics: ['shards'], ownedPartitions: [{ topic: 'shards', partitions }] });
      const first = await join('cooperative', owning([0, 1]));
      await first.sync(assignment('shards', [0]));
      await expect(kafka.waitFor({ group: 'cooperative', ...ONCE })).rejects.toThrow('No member has shards-1 yet.');
      const second = await join('cooperative', owning([0]), { memberId: first.memberId });
      await second.sync(assignment('shards', [0]));
      await kafka.waitFor({ group: 'cooperative', ...PATIENT });
    });

    it('of another protocol has members, but never a lag of 0', async () => {
      const member = await join('connect', Buffer.from('{"url":"x"}'), { protocolType: 'connect' });
      await member.sync(Buffer.from('{"tasks":[]}'));
      await kafka.waitFor({ group: 'connect', members: 1, ...PATIENT });
      expect(await kafka.group('connect')).toMatchObject({ protocolType: 'connect', members: [{ assignment: [] }] });
      await expect(kafka.waitFor({ group: 'connect', lag: 0, ...ONCE })).rejects.toThrow('and no subscription.');
    });

    it('is described although a custom assignor writes a wrong version or an unreadable assignment', async () => {
      await kafka.createTopic('custom');
      const member = await join(
        'custom',
        kafkajs.AssignerProtocol.MemberMetadata.encode({ version: 2, topics: ['custom'] }),
      );
      await member.sync(Buffer.from('{"tasks":[]}'));
      expect(await kafka.group('custom')).toMatchObject({
        members: [{ assignment: [] }],
        partitions: [{ topic: 'custom', memberId: null }],
      });
    });
  });

  describe('a KIP-848 group', () => {
    it('is settled only when the members have handed over their partitions', async () => {
      await kafka.createTopic('tasks', { partitions: 2 });
      const [first, second] = ['a', 'b'].map((id) => heartbeats('modern', id, { subscribedTopicNames: ['tasks'] }));
      const twoMembers = () => kafka.waitFor({ group: 'modern', members: 2, ...ONCE });
      await untilAssigned(first, 2);
      await second();
      await expect(twoMembers()).rejects.toThrow(/(Assigning|Reconciling) with 2 members/);
      await untilAssigned(first, 1);
      await expect(twoMembers()).rejects.toThrow('Reconciling with 2 members');
      await first();
      await expect(twoMembers()).rejects.toThrow('Reconciling with 2 members');
      await untilAssigned(second, 1);
      await twoMembers();
      const group = await kafka.group('modern');
      expect(group).toMatchObject({ type: 'consumer', state: 'Stable', lag: 0 });
      expect(group.partitions.map(({ memberId }) => memberId).sort()).toEqual(['a', 'b']);
    });

    it('is not settled until it has the partitions of a new topic that matches its pattern', async () => {
      await kafka.createTopic('logs-a');
      const heartbeat = heartbeats('pattern', 'a', { subscribedTopicRegex: 'logs-.*' });
      await untilAssigned(heartbeat, 1);
      await kafka.waitFor({ group: 'pattern', members: 1, lag: 0, ...PATIENT });
      await kafka.createTopic('logs-b');
      await producer.send({ topic: 'logs-b', messages: messages(1) });
      await expect(kafka.waitFor({ group: 'pattern', members: 1, ...ONCE })).rejects.toThrow('No member has logs-b-0');
      await expect(kafka.waitFor({ group: 'pattern', lag: 0, ...ONCE })).rejects.toThrow(
        '1 on logs-b-0 (nothing committed, end 1)',
      );
    });
  });
}
