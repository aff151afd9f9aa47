// A client's view of an Apache Kafka broker and an Ottla broker that replicate each other's partitions.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import kafkajs, { type Admin, type Kafka as KafkaClient, type Producer } from 'kafkajs';
import { expect } from 'vitest';
import { MetadataDelta } from '../../../src/metadata/metadata-delta.ts';
import { emptyImage, type MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { readSnapshotFile } from '../../../src/raft/snapshot-file.ts';
import { decodeMetadataRecord } from '../../../src/wire/record-framing.ts';
import { attributes, isControl, lastOffset } from '../../../src/wire/records/record-batch.ts';
import { batches, readRecords } from '../../../src/wire/records/records.ts';
import { sendToEachPartition } from '../../support/clients/kafkajs.ts';
import { RawConnection } from '../../support/clients/raw-client.ts';
import type { RunningBroker } from '../../support/clusters/brokers.ts';

const { Kafka, KafkaJSProtocolError, logLevel } = kafkajs;

interface Acknowledged {
  readonly value: string;
  readonly partition: number;
  readonly offset: number;
}

interface PartitionView {
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

const WAIT_MS = 120_000;
const COORDINATOR_MOVED = new Set([
  'NOT_COORDINATOR_FOR_GROUP',
  'GROUP_COORDINATOR_NOT_AVAILABLE',
  'GROUP_LOAD_IN_PROGRESS',
]);
const PREFERRED = 0;
/** This is longer than the tests' `replica.fetch.wait.max.ms`. */
const FETCH_WAIT_MS = 300;
/** The width of the offset in segment and snapshot file names. */
const OFFSET_DIGITS = 20;
const OFFSETS_GROUP = 'transacted-offsets';

/** The kafkajs producers, groups and transactions of one test. */
export class MixedClients {
  readonly kafka: KafkaClient;
  readonly admin: Admin;
  readonly #closing: (() => Promise<void>)[] = [];
  /** The values written in committed transactions. */
  readonly #committed: string[] = [];
  readonly #kept: string[] = [];
  #transactional: Producer | null = null;
  #transactions = 0;
  #committedOffset = -1;

  private constructor(brokers: readonly RunningBroker[]) {
    this.kafka = new Kafka({
      brokers: brokers.map(({ bootstrap }) => bootstrap),
      requestTimeout: 5000,
      logLevel: logLevel.NOTHING,
      retry: { initialRetryTime: 50, retries: 1000, maxRetryTime: 500 },
    });
    this.admin = this.kafka.admin();
  }

  static async connect(...brokers: readonly RunningBroker[]): Promise<MixedClients> {
    const clients = new MixedClients(brokers);
    await clients.admin.connect();
    clients.#closing.push(() => clients.admin.disconnect());
    return clients;
  }

  async close(): Promise<void> {
    for (const close of this.#closing.splice(0).reverse()) await close().catch(() => undefined);
  }

  /** Creates one partition for each list of replicas. */
  async createTopic(topic: string, ...replicas: readonly number[][]): Promise<void> {
    const replicaAssignment = replicas.map((brokerIds, partition) => ({ partition, replicas: brokerIds }));
    // The broker that responded may learn of the topic a moment later.
    await this.admin.createTopics({ topics: [{ topic, replicaAssignment }], waitForLeaders: false });
    await this.untilLeadersAre(topic, ...replicas.map(([preferred]) => preferred!));
  }

  async partitionsOf(topic: string): Promise<readonly PartitionView[]> {
    const { topics } = await this.admin.fetchTopicMetadata({ topics: [topic] });
    return [...topics[0]!.partitions].sort((a, b) => a.partitionId - b.partitionId);
  }

  async untilLeadersAre(topic: string, ...leaders: readonly number[]): Promise<void> {
    const seen = async () => (await this.partitionsOf(topic)).map(({ leader }) => leader);
    await expect.poll(seen, { timeout: WAIT_MS }).toEqual(leaders);
  }

  /** Waits until all replicas of these topics are in the ISR. */
  async untilInSync(...topics: readonly string[]): Promise<void> {
    for (const topic of topics) {
      const lagging = async () =>
        (await this.partitionsOf(topic)).filter(({ isr, replicas }) => isr.length < replicas.length);
      await expect.poll(lagging, { timeout: WAIT_MS }).toEqual([]);
    }
  }

  /** Writes round-robin to `partitions` partitions of a topic, idempotently and with acks=all, until it is stopped. */
  async load(topic: string, partitions: number): Promise<Load> {
    const producer = this.kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
    await producer.connect();
    const load = new Load(producer, topic, partitions);
    this.#closing.push(() => load.abandon());
    return load;
  }

  async electPreferredLeaders({ port }: RunningBroker): Promise<void> {
    const connection = await RawConnection.open({ host: '127.0.0.1', port });
    const body = { electionType: PREFERRED, topicPartitions: null, timeoutMs: 30_000 };
    const answer = await connection.send({ api: 'ElectLeaders', version: 2, body }, WAIT_MS);
    connection.close();
    expect(answer).toMatchObject({ kind: 'answer', body: { errorCode: 0 } });
  }

  /** Kills a leader that is one record ahead of its follower. The follower is paused meanwhile, but not long enough to be fenced. */
  async killAhead(leader: RunningBroker, follower: RunningBroker, place: { topic: string; partition: number }) {
    const { topic, partition } = place;
    const producer = this.kafka.producer();
    await producer.connect();
    const send = (value: string, acks: number) => producer.send({ topic, acks, messages: [{ value, partition }] });
    const value = `kept ${this.#kept.length}`;
    await send(value, -1);
    this.#kept.push(value);
    process.kill(follower.pid, 'SIGSTOP');
    try {
      // A fetch still waiting at the leader would replicate the record anyway, though that would do no harm.
      await sleep(FETCH_WAIT_MS);
      await send('only here', 1);
      await leader.kill();
    } finally {
      process.kill(follower.pid, 'SIGCONT');
    }
    await producer.disconnect();
  }

  /** The values that the killed leaders had acknowledged with acks=all. */
  get kept(): readonly string[] {
    return this.#kept;
  }

  /**
   * Commits one transaction over all partitions and aborts another. Each sends its sequence number as the offset of `OFFSETS_GROUP` for
   * partition 0.
   */
  async transact(topic: string, partitions: number): Promise<void> {
    if (this.#transactional === null) {
      const producer = this.kafka.producer({ idempotent: true, maxInFlightRequests: 1, transactionalId: 'mixed' });
      await producer.connect();
      this.#closing.push(() => producer.disconnect());
      this.#transactional = producer;
    }
    for (const commits of [true, false]) {
      const number = this.#transactions++;
      const values = Array.from({ length: partitions }, (_, partition) => {
        return `${commits ? 'committed' : 'aborted'} ${number} ${partition}`;
      });
      while (!(await this.#transactOnce({ topic, values, number, commits }))) await sleep(50);
      if (!commits) continue;
      this.#committed.push(...values);
      this.#committedOffset = number;
    }
  }

  /** Returns false if it had to abort, because kafkajs does not rediscover a group's coordinator within a transaction. */
  async #transactOnce(wanted: { topic: string; values: readonly string[]; number: number; commits: boolean }) {
    const { topic, values, number, commits } = wanted;
    const topics = [{ topic, partitions: [{ partition: 0, offset: String(number) }] }];
    const transaction = await this.#transactional!.transaction();
    await sendToEachPartition(transaction, topic, values);
    try {
      await transaction.sendOffsets({ consumerGroupId: OFFSETS_GROUP, topics });
    } catch (error) {
      await transaction.abort();
      if (error instanceof KafkaJSProtocolError && COORDINATOR_MOVED.has(error.type)) return false;
      throw error;
    }
    await (commits ? transaction.commit() : transaction.abort());
    return true;
  }

  get committed(): readonly string[] {
    return [...this.#committed].sort();
  }

  /** Checks that the group has the offset of the last committed transaction, whichever broker is now its coordinator. */
  async expectCommittedOffset(topic: string): Promise<void> {
    const committed = async (): Promise<string | undefined> => {
      const [answer] = await this.admin.fetchOffsets({ groupId: OFFSETS_GROUP, topics: [topic] });
      return answer!.partitions.find(({ partition }) => partition === 0)?.offset;
    };
    // kafkajs does not rediscover the coordinator here, so the call is retried.
    await expect.poll(committed, { timeout: WAIT_MS }).toBe(String(this.#committedOffset));
  }

  /** Writes `count` records to partition 0, and returns their values. */
  async write(topic: string, count: number): Promise<readonly string[]> {
    const producer = this.kafka.producer();
    await producer.connect();
    const values = Array.from({ length: count }, (_, index) => `${topic} ${index}`);
    await producer.send({ topic, messages: values.map((value) => ({ value, partition: 0 })) });
    await producer.disconnect();
    return values;
  }

  /** Waits for at least `count` committed values, and returns them sorted. */
  async read(topic: string, count: number): Promise<string[]> {
    const reader = await this.reader(topic);
    return (await reader.until(count)).map(({ value }) => value).sort();
  }

  /** Starts a consumer in a separate group, which reads committed records until it is stopped. */
  async reader(topic: string): Promise<Reader> {
    const consumer = this.kafka.consumer({
      groupId: `reads-${topic}`,
      sessionTimeout: 6000,
      rebalanceTimeout: 6000,
      heartbeatInterval: 500,
    });
    await consumer.connect();
    this.#closing.push(() => consumer.disconnect());
    await consumer.subscribe({ topic, fromBeginning: true });
    const reader = new Reader();
    await consumer.run({
      eachMessage: async ({ partition, message }) => {
        reader.add({ value: message.value!.toString(), partition, offset: Number(message.offset) });
      },
    });
    return reader;
  }
}

export class Reader {
  readonly #found = new Map<string, Acknowledged>();

  /** A record may arrive again if the group had not committed its offset. */
  add(found: Acknowledged): void {
    const place = `${found.partition}@${found.offset}`;
    expect(this.#found.get(place) ?? found).toEqual(found);
    this.#found.set(place, found);
  }

  async until(count: number): Promise<Acknowledged[]> {
    await expect.poll(() => this.#found.size, { timeout: WAIT_MS }).toBeGreaterThanOrEqual(count);
    return [...this.#found.values()].sort(byPlace);
  }
}

function byPlace(a: Acknowledged, b: Acknowledged): number {
  return a.partition - b.partition || a.offset - b.offset;
}

export class Load {
  readonly #acknowledged: Acknowledged[] = [];
  readonly #producer: Producer;
  readonly #ended: Promise<void>;
  #isOn = true;

  constructor(producer: Producer, topic: string, partitions: number) {
    this.#producer = producer;
    this.#ended = this.#run(topic, partitions);
    this.#ended.catch(() => undefined);
  }

  async #run(topic: string, partitions: number): Promise<void> {
    for (let number = 0; this.#isOn; number++) {
      const value = String(number);
      const messages = [{ value, partition: number % partitions }];
      const [written] = await this.#producer.send({ topic, acks: -1, messages });
      this.#acknowledged.push({ value, partition: written!.partition, offset: Number(written!.baseOffset) });
      await sleep(5);
    }
  }

  get acknowledged(): readonly Acknowledged[] {
    return [...this.#acknowledged].sort(byPlace);
  }

  /** Waits for `count` more acknowledged records. */
  async advance(count = 20): Promise<void> {
    const target = this.#acknowledged.length + count;
    const advanced = expect.poll(() => this.#acknowledged.length, { timeout: WAIT_MS }).toBeGreaterThanOrEqual(target);
    await Promise.race([advanced, this.#ended]);
  }

  async stop(): Promise<void> {
    this.#isOn = false;
    await this.#ended;
  }

  async abandon(): Promise<void> {
    this.#isOn = false;
    await this.#producer.disconnect();
  }
}

export function clusterIdOf({ dataPath }: RunningBroker): string {
  return /^cluster\.id=(.+)$/m.exec(readFileSync(join(dataPath, 'meta.properties'), 'utf8'))![1]!;
}

/** Returns the bytes of all segments of a replica, from whichever log directory holds it. */
function replicaOf({ dataPath }: RunningBroker, topicPartition: string): Buffer {
  const subfolders = readdirSync(dataPath, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  const folder = [dataPath, ...subfolders.map(({ name }) => join(dataPath, name))]
    .map((path) => join(path, topicPartition))
    .find(existsSync);
  if (folder === undefined) return Buffer.alloc(0);
  const segments = readdirSync(folder).filter((name) => name.endsWith('.log'));
  return Buffer.concat(segments.sort().map((name) => readFileSync(join(folder, name))));
}

/** Checks that both brokers have identical bytes for each partition, and that the topic is not empty. No producer may be running. */
export async function expectSameBytes(one: RunningBroker, other: RunningBroker, topic: string): Promise<void> {
  const partitions = [0, 1].map((partition) => `${topic}-${partition}`);
  const sizes = (): string[] =>
    partitions.map((topicPartition) => {
      const [a, b] = [replicaOf(one, topicPartition), replicaOf(other, topicPartition)];
      return a.equals(b) ? 'the same' : `${topicPartition}: ${a.length} and ${b.length} bytes`;
    });
  await expect.poll(sizes, { timeout: WAIT_MS }).toEqual(partitions.map(() => 'the same'));
  expect(partitions.some((topicPartition) => replicaOf(one, topicPartition).length > 0)).toBe(true);
}

/** FindCoordinator makes the broker create `__consumer_offsets`. */
export async function untilGroupsHaveCoordinator({ port }: RunningBroker): Promise<void> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  const request = { api: 'FindCoordinator', version: 4, body: { keyType: 0, coordinatorKeys: ['any'] } };
  const ask = (): Promise<unknown> => connection.send(request, WAIT_MS);
  const found = { body: { coordinators: [{ errorCode: 0 }] } };
  await expect.poll(ask, { timeout: WAIT_MS }).toMatchObject(found);
  connection.close();
}

/** Reads a controller's current metadata from its files: the newest snapshot, and the log after it. */
export function metadataOf(dataPath: string): MetadataImage {
  const folder = join(dataPath, '__cluster_metadata-0');
  const delta = new MetadataDelta(emptyImage);
  const checkpoint = snapshotsIn(dataPath).at(-1);
  if (checkpoint !== undefined) {
    const { records } = readSnapshotFile(readFileSync(join(folder, checkpoint)));
    for (const record of records) delta.replay(decodeMetadataRecord(record));
  }
  const endOffset = checkpoint === undefined ? 0 : Number(checkpoint.slice(0, OFFSET_DIGITS));
  const segments = readdirSync(folder).filter((name) => name.endsWith('.log'));
  for (const segment of segments.sort()) {
    const bytes = readFileSync(join(folder, segment));
    for (const { position, sizeInBytes } of batches(bytes)) {
      const batch = bytes.subarray(position, position + sizeInBytes);
      if (isControl(attributes(batch, 0)) || lastOffset(batch, 0) < endOffset) continue;
      for (const { value } of readRecords(batch)) delta.replay(decodeMetadataRecord(value!));
    }
  }
  return delta.finish({ offset: 0, epoch: 0, timestampMs: 0 }).image;
}

/** Returns the names of the metadata snapshots, oldest first, except for the one that formatting creates. */
export function snapshotsIn(dataPath: string): string[] {
  const names = readdirSync(join(dataPath, '__cluster_metadata-0'));
  return names.filter((name) => /^\d+-\d+\.checkpoint$/.test(name) && Number(name.slice(0, OFFSET_DIGITS)) > 0).sort();
}

/** Waits until the controller knows the log directory of each replica on a broker with several directories. */
export async function untilDirectoriesAreKnown(controllerDataPath: string, brokerId: number): Promise<void> {
  const unknown = (): string[] => {
    const image = metadataOf(controllerDataPath);
    const logDirs = image.brokers.get(brokerId)?.logDirs ?? [];
    expect(logDirs.length).toBe(2);
    return [...image.topicsByName.values()].flatMap(({ name, partitions }) =>
      [...partitions].flatMap(([partition, { replicas, directories }]) => {
        const index = replicas.indexOf(brokerId);
        return index < 0 || logDirs.includes(directories[index]!) ? [] : [`${name}-${partition}`];
      }),
    );
  };
  await expect.poll(unknown, { timeout: WAIT_MS }).toEqual([]);
}
