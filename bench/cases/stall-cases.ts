// The long tasks that the stalls benchmark measures. Each case checks afterwards that its task was completed.
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { LEADER_EPOCH_CHECKPOINT, segmentFileName } from '../../src/log/log-files.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import {
  type Body,
  decodeResponse,
  encodeRequest,
  RawConnection,
  type RawRequest,
} from '../../test/support/clients/raw-client.ts';
import type { RunningBroker } from '../../test/support/clusters/brokers.ts';
import { createTopic, request, waitForEnd } from '../harness/log-data.ts';
import { type LongestWait, longestWaitDuring } from './second-client.ts';

export interface Stall extends LongestWait {
  readonly name: string;
  /** The CPU time of the longest wait when the same batches are sent, or searched, one per request. */
  readonly oneBatchCpuMs?: number;
}

const BATCHES = 16;
const OFFSETS_PER_GROUP = 10;
export const OFFSETS_PARTITIONS = 50;

const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);
const counted = (count: number): string => count.toLocaleString('en');
const listOf = (body: Body | undefined, field: string) => body![field] as readonly Body[]; // as the schema says

function check(condition: boolean, what: string): void {
  if (!condition) throw new Error(`stalls: expected ${what}`);
}

/** Sends the requests one by one. They are encoded before the measurement, and the last response is decoded after it. */
async function during(broker: RunningBroker, ...requests: RawRequest[]): Promise<{ wait: LongestWait; body: Body }> {
  const frames = requests.map((each) => encodeRequest(each, 1));
  let chunks: Buffer[] = [];
  const wait = await longestWaitDuring(broker, async () => {
    for (const frame of frames) {
      chunks = await exchange(broker.port, frame);
      await sleep(20);
    }
  });
  return { wait, body: decodeResponse(requests.at(-1)!, Buffer.concat(chunks).subarray(4)) };
}

/** Unlike RawConnection, this does not copy a response of many megabytes with each chunk. */
async function exchange(port: number, frame: Buffer): Promise<Buffer[]> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.write(frame);
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of socket) {
    chunks.push(chunk);
    size += chunk.length;
    if (size >= 4 + chunks[0]!.readInt32BE(0)) return chunks;
  }
  throw new Error('stalls: the broker closed the connection');
}

export async function compressedBatches(broker: RunningBroker, bytes: number, size: string): Promise<Stall[]> {
  await createTopic(broker, 'gzip', { 'max.message.bytes': '100000000' }, BATCHES);
  for (const partition of range(BATCHES)) await waitForEnd(broker, 'gzip', partition);
  const nowMs = Date.now();
  const count = Math.floor(bytes / 1000);
  const records = range(count).map((id) => ({
    key: null,
    value: Buffer.from(JSON.stringify({ id, text: `order ${id} `.padEnd(960, 'of a customer, ') })),
    timestamp: id === count - 1 ? nowMs + 1 : nowMs,
  }));
  const batch = buildBatch({ nowMs, records, compressionType: 'gzip' });
  const produce = (indexes: number[]): RawRequest => {
    const topicData = [{ name: 'gzip', partitionData: indexes.map((index) => ({ index, records: batch })) }];
    return { api: 'Produce', version: 9, body: { acks: 1, timeoutMs: 60_000, topicData } };
  };
  const search = (indexes: number[]): RawRequest => {
    const partitions = indexes.map((partitionIndex) => ({ partitionIndex, timestamp: nowMs + 1 }));
    return { api: 'ListOffsets', version: 7, body: { replicaId: -1, topics: [{ name: 'gzip', partitions }] } };
  };
  const measure = async (
    name: string,
    requestOf: (indexes: number[]) => RawRequest,
    isRight: (body: Body) => boolean,
  ) => {
    const { wait, body } = await during(broker, requestOf(range(BATCHES)));
    check(isRight(body), `a complete response to ${name}`);
    const single = await during(broker, ...range(BATCHES).map((index) => requestOf([index])));
    return { name: `${name}, ${BATCHES} gzip batches of ${size}`, ...wait, oneBatchCpuMs: single.wait.cpuMs };
  };
  return [
    await measure('Produce', produce, (body) =>
      listOf(listOf(body, 'responses')[0], 'partitionResponses').every(({ baseOffset }) => baseOffset === 0),
    ),
    await measure('ListOffsets by time', search, (body) =>
      listOf(listOf(body, 'topics')[0], 'partitions').every(({ offset }) => offset === count - 1),
    ),
  ];
}

/** The segments are written while the broker is stopped, so it knows only their names, as after any restart. */
export async function manySegments(broker: RunningBroker, count: number): Promise<Stall[]> {
  const retention = { name: 'retention.ms', configOperation: 0, value: '1' };
  const triggers: Record<string, (name: string) => Promise<Body>> = {
    retention: (resourceName) =>
      request(broker, 'IncrementalAlterConfigs', 1, {
        resources: [{ resourceType: 2, resourceName, configs: [retention] }],
      }),
    DeleteRecords: (name) =>
      request(broker, 'DeleteRecords', 2, {
        topics: [{ name, partitions: [{ partitionIndex: 0, offset: count }] }],
        timeoutMs: 60_000,
      }),
  };
  const pathOf = (topic: string, offset: number, suffix: string) =>
    join(broker.dataPath, `${topic}-0`, segmentFileName(offset, suffix));
  for (const topic of Object.keys(triggers)) {
    await createTopic(broker, topic, { 'retention.ms': '-1' });
    await waitForEnd(broker, topic);
  }
  await broker.stop();
  const nowMs = Date.now();
  const timeIndex = Buffer.alloc(12);
  timeIndex.writeBigInt64BE(BigInt(nowMs));
  const records = [{ key: null, value: Buffer.from('old') }];
  for (const topic of Object.keys(triggers)) {
    // Without an entry for epoch 0 at offset 0, the start would scan every segment to rebuild the epochs.
    writeFileSync(join(broker.dataPath, `${topic}-0`, LEADER_EPOCH_CHECKPOINT), '0\n1\n0 0\n');
    for (const baseOffset of range(count + 1)) {
      writeFileSync(
        pathOf(topic, baseOffset, '.log'),
        buildBatch({ baseOffset, partitionLeaderEpoch: 0, nowMs, records }),
      );
      writeFileSync(pathOf(topic, baseOffset, '.index'), '');
      writeFileSync(pathOf(topic, baseOffset, '.timeindex'), timeIndex);
    }
  }
  await broker.restart();
  const stalls: Stall[] = [];
  for (const [topic, trigger] of Object.entries(triggers)) {
    check((await waitForEnd(broker, topic)) === count + 1, `${count + 1} segments in ${topic}`);
    const wait = await longestWaitDuring(broker, async () => {
      await trigger(topic);
      await until(async () => !existsSync(pathOf(topic, count - 1, '.log')));
    });
    stalls.push({ name: `${topic}, ${counted(count)} segments`, ...wait });
  }
  return stalls;
}

/** Waits for the condition and then 200 ms more, so that the measurement includes the end of the task. */
async function until(condition: () => Promise<boolean>): Promise<void> {
  for (const deadlineMs = Date.now() + 600_000; !(await condition()); await sleep(50)) {
    check(Date.now() < deadlineMs, 'the work to end within ten minutes');
  }
  await sleep(200);
}

export async function manyGroups(broker: RunningBroker, count: number): Promise<Stall[]> {
  const groupIds = range(count).map((index) => `group-${index}`);
  const groups = `${counted(count)} groups`;
  await commitAll(broker, 'deleted', groupIds, () => -1);
  const listed = await during(broker, { api: 'ListGroups', version: 5 });
  check(listOf(listed.body, 'groups').length === count, `${groups} in ListGroups`);
  const body = { groups: groupIds.map((groupId) => ({ groupId, topics: null })) };
  const fetched = await during(broker, { api: 'OffsetFetch', version: 8, body });
  check(
    listOf(fetched.body, 'groups').every((group) => listOf(group, 'topics').length === 1),
    'offsets of each group',
  );
  const before = await offsetsTopicRecords(broker);
  const topicDeleted = await longestWaitDuring(broker, async () => {
    await request(broker, 'DeleteTopics', 5, { topicNames: ['deleted'], timeoutMs: 60_000 });
    await until(async () => (await offsetsTopicRecords(broker)) >= before + count * OFFSETS_PER_GROUP);
  });
  await commitAll(broker, 'kept', groupIds, () => -1);
  const deleted = await during(broker, { api: 'DeleteGroups', version: 2, body: { groupsNames: groupIds } });
  check(
    listOf(deleted.body, 'results').every(({ errorCode }) => errorCode === 0),
    'every group to be deleted',
  );
  return [
    { name: `ListGroups, ${groups}`, ...listed.wait },
    { name: `OffsetFetch, ${groups}`, ...fetched.wait },
    { name: `DeleteTopics, offsets of ${groups}`, ...topicDeleted },
    { name: `DeleteGroups, ${groups}`, ...deleted.wait },
  ];
}

/** All offsets expire at the same moment, by the retention time of OffsetCommit v2. */
export async function offsetExpiry(broker: RunningBroker, count: number): Promise<Stall[]> {
  const groupIds = range(count).map((index) => `group-${index}`);
  const startMs = Date.now();
  await commitAll(broker, 'expiring', groupIds, () => -1);
  const expiryMs = Date.now() + 1.5 * (Date.now() - startMs) + 500;
  await commitAll(broker, 'expiring', groupIds, () => Math.max(1, Math.round(expiryMs - Date.now())));
  // Two commits and a tombstone for each offset, and a tombstone for each group.
  const records = count * (3 * OFFSETS_PER_GROUP + 1);
  const wait = await longestWaitDuring(broker, () => until(async () => (await offsetsTopicRecords(broker)) >= records));
  return [{ name: `offset expiry, ${counted(count)} groups`, ...wait }];
}

async function commitAll(
  broker: RunningBroker,
  name: string,
  groupIds: readonly string[],
  retentionMs: () => number,
): Promise<void> {
  const { topics } = await request(broker, 'Metadata', 12, { topics: [{ name }], allowAutoTopicCreation: false });
  if ((topics as Body[])[0]!['errorCode'] !== 0) await createTopic(broker, name, {}, OFFSETS_PER_GROUP);
  await coordinator(broker, 'group-0');
  const partitions = range(OFFSETS_PER_GROUP).map((partitionIndex) => ({ partitionIndex, committedOffset: 1 }));
  let next = 0;
  const commit = async (): Promise<void> => {
    const connection = await RawConnection.open({ host: '127.0.0.1', port: broker.port });
    for (let index = next++; index < groupIds.length; index = next++) {
      // The group's partition may still be loading.
      for (let tries = 0; ; tries++) {
        const body = { groupId: groupIds[index], retentionTimeMs: retentionMs(), topics: [{ name, partitions }] };
        const answer = await connection.send({ api: 'OffsetCommit', version: 2, body });
        if (answer.kind === 'answer' && listOf(listOf(answer.body, 'topics')[0], 'partitions')[0]!['errorCode'] === 0)
          break;
        check(tries < 1000, 'OffsetCommit to succeed');
        await sleep(10);
      }
    }
    connection.close();
  };
  await Promise.all(range(50).map(commit));
}

async function offsetsTopicRecords(broker: RunningBroker): Promise<number> {
  const partitions = range(OFFSETS_PARTITIONS).map((partitionIndex) => ({ partitionIndex, timestamp: -1 }));
  const body = await request(broker, 'ListOffsets', 7, {
    replicaId: -1,
    topics: [{ name: '__consumer_offsets', partitions }],
  });
  return listOf(listOf(body, 'topics')[0], 'partitions').reduce((sum, { offset }) => sum + Number(offset), 0);
}

/** Sends requests that name many groups, topics or ids, none of which exists. */
export async function manyNames(broker: RunningBroker, count: number): Promise<Stall[]> {
  await coordinator(broker, 'group-0');
  const names = range(count).map((index) => `name-${index}`);
  const cases: [api: string, version: number, field: string, body: () => Body][] = [
    ['DescribeGroups', 5, 'groups', () => ({ groups: names })],
    ['ConsumerGroupDescribe', 1, 'groups', () => ({ groupIds: names })],
    ['DeleteGroups', 2, 'results', () => ({ groupsNames: names })],
    ['OffsetFetch', 8, 'groups', () => ({ groups: names.map((groupId) => ({ groupId, topics: null })) })],
    ['FindCoordinator', 4, 'coordinators', () => ({ coordinatorKeys: names })],
    [
      'DescribeConfigs',
      4,
      'results',
      () => ({ resources: names.map((resourceName) => ({ resourceType: 2, resourceName })) }),
    ],
    ['Metadata', 12, 'topics', () => ({ topics: names.map((name) => ({ name })), allowAutoTopicCreation: false })],
    ['DescribeTransactions', 0, 'transactionStates', () => ({ transactionalIds: names })],
  ];
  const stalls: Stall[] = [];
  for (const [api, version, field, bodyOf] of cases) {
    const { wait, body } = await during(broker, { api, version, body: bodyOf() });
    check(listOf(body, field).length === count, `a result for each name in ${api}`);
    stalls.push({ name: `${api}, ${counted(count)} names`, ...wait });
  }
  return stalls;
}

/** Waits until the group has a coordinator. */
async function coordinator(broker: RunningBroker, groupId: string): Promise<void> {
  const body = { key: groupId, keyType: 0, coordinatorKeys: [groupId] };
  while ((await request(broker, 'FindCoordinator', 2, body))['errorCode'] !== 0) await sleep(20);
}
