// The most common requests to a single broker, as methods on one connection. Nothing is retried, and errors are returned by name.

import type { Long } from '../../../src/base/long.ts';
import { type ErrorName, errorName } from '../../../src/wire/errors.ts';
import { until } from '../until.ts';
import { readWideBatches, type WideBatch } from '../wide-batches.ts';
import { type Body, RawConnection } from './raw-client.ts';

const PATIENCE_MS = 20_000;

export const resourceTypes = { topic: 2, broker: 4, clientMetrics: 16, group: 32 } as const;

/** The first element of the array at each of the fields in `path`. */
export function first(body: Body, ...path: readonly string[]): Body {
  return path.reduce((outer, field) => (outer[field] as Body[])[0]!, body);
}

export function errorOf(body: Body): ErrorName {
  return errorName(body['errorCode'] as number);
}

export class PlainClient {
  readonly #connection: RawConnection;

  constructor(connection: RawConnection) {
    this.#connection = connection;
  }

  static async open(bootstrapServers: string): Promise<PlainClient> {
    const port = Number(bootstrapServers.split(':').at(-1));
    return new PlainClient(await RawConnection.open({ host: '127.0.0.1', port }));
  }

  close(): void {
    this.#connection.close();
  }

  async send(api: string, version: number, body: Body): Promise<Body> {
    const answer = await this.#connection.send({ api, version, body }, PATIENCE_MS);
    if (answer.kind !== 'answer') throw new Error(`${api}: ${answer.kind}`);
    return answer.body;
  }

  /** Appends to partition 0 and returns that partition's response. */
  async produce(topic: string, records: Buffer): Promise<Body> {
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    const body = await this.send('Produce', 9, { acks: -1, timeoutMs: PATIENCE_MS, topicData });
    return first(body, 'responses', 'partitionResponses');
  }

  async listOffset(topic: string, timestamp: Long): Promise<{ offset: number; timestamp: bigint }> {
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, timestamp }] }];
    const found = first(await this.send('ListOffsets', 7, { replicaId: -1, topics }), 'topics', 'partitions');
    if (errorOf(found) !== 'NONE') throw new Error(`ListOffsets: ${errorOf(found)}`);
    return { offset: found['offset'] as number, timestamp: BigInt(found['timestamp'] as Long) };
  }

  /** All data batches of partition 0. */
  async batches(topic: string): Promise<WideBatch[]> {
    const batches: WideBatch[] = [];
    for (let fetchOffset = (await this.listOffset(topic, -2)).offset; ;) {
      const topics = [{ topic, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 }] }];
      const body = await this.send('Fetch', 12, { maxWaitMs: 0, maxBytes: 1, sessionEpoch: -1, topics });
      const partition = first(body, 'responses', 'partitions');
      if (errorOf(partition) !== 'NONE') throw new Error(`Fetch: ${errorOf(partition)}`);
      const records = partition['records'] as Buffer;
      if (records.length === 0) return batches;
      // The limit of one byte returns exactly one batch.
      batches.push(...readWideBatches(records));
      fetchOffset = Number(records.readBigInt64BE(0)) + records.readInt32BE(23) + 1;
    }
  }

  /** Creates the coordinator's topic if necessary, and waits until it has a leader. */
  async findCoordinator(kind: 'group' | 'transaction', key: string): Promise<void> {
    const find = () => this.send('FindCoordinator', 3, { key, keyType: kind === 'group' ? 0 : 1 });
    await until(find, (found) => errorOf(found) === 'NONE');
  }

  async commitOffset(groupId: string, topic: string, committedOffset: Long): Promise<ErrorName> {
    const topics = [{ name: topic, partitions: [{ partitionIndex: 0, committedOffset }] }];
    const commit = async () =>
      errorOf(first(await this.send('OffsetCommit', 8, { groupId, topics }), 'topics', 'partitions'));
    return until(commit, (error) => !isCoordinatorStarting(error));
  }

  async committedOffset(groupId: string, topic: string): Promise<bigint> {
    const fetch = () => this.send('OffsetFetch', 7, { groupId, topics: [{ name: topic, partitionIndexes: [0] }] });
    const body = await until(fetch, (response) => errorOf(response) === 'NONE');
    return BigInt(first(body, 'topics', 'partitions')['committedOffset'] as Long);
  }

  async setConfigs(
    kind: keyof typeof resourceTypes,
    resourceName: string,
    values: Readonly<Record<string, string>>,
  ): Promise<Body> {
    const configs = Object.entries(values).map(([name, value]) => ({ name, configOperation: 0, value }));
    const resources = [{ resourceType: resourceTypes[kind], resourceName, configs }];
    return first(await this.send('IncrementalAlterConfigs', 1, { resources }), 'responses');
  }

  async describeConfigs(kind: keyof typeof resourceTypes, resourceName: string): Promise<Map<string, string | null>> {
    const resources = [{ resourceType: resourceTypes[kind], resourceName, configurationKeys: null }];
    const { configs } = first(await this.send('DescribeConfigs', 4, { resources }), 'results');
    return new Map((configs as { name: string; value: string | null }[]).map(({ name, value }) => [name, value]));
  }
}

export function isCoordinatorStarting(error: ErrorName): boolean {
  return error === 'COORDINATOR_LOAD_IN_PROGRESS' || error === 'NOT_COORDINATOR';
}
