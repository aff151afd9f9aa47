// Requests for the tests of tiered topics. Every topic has one partition.

import type { ErrorName } from '../../../src/wire/errors.ts';
import { until } from '../until.ts';
import { wideBatch } from '../wide-batches.ts';
import { errorOf, first, type PlainClient } from './plain-client.ts';

export type Configs = Readonly<Record<string, string>>;

export const TIERED = { 'remote.storage.enable': 'true' };
export const TURNED_OFF = { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' };
/** Each record of `fill` gets its own segment, which a tiered Kafka deletes locally as soon as it is uploaded. */
export const EAGERLY_TIERED = { ...TIERED, 'internal.segment.bytes': '1024', 'local.retention.bytes': '1' };
export const QUICK_RETENTION = { 'log.initial.task.delay.ms': '0', 'log.retention.check.interval.ms': '100' };
export const POSITIONS = { latest: -1, earliest: -2, max: -3, local: -4, tiered: -5, pending: -6 };

export async function createTopic(
  client: PlainClient,
  topic: string,
  values: Configs,
  { brokerIds = [1], validateOnly = false } = {},
): Promise<ErrorName> {
  const configs = Object.entries(values).map(([name, value]) => ({ name, value }));
  const assignments = [{ partitionIndex: 0, brokerIds }];
  const topics = [{ name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs }];
  return errorOf(first(await client.send('CreateTopics', 7, { topics, timeoutMs: 20_000, validateOnly }), 'topics'));
}

export async function lookUp(client: PlainClient, name: string, position: keyof typeof POSITIONS) {
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: POSITIONS[position] }] }];
  const body = await client.send('ListOffsets', 11, { replicaId: -1, topics, timeoutMs: 20_000 });
  const found = first(body, 'topics', 'partitions');
  return { error: errorOf(found), offset: found['offset'] as number, leaderEpoch: found['leaderEpoch'] };
}

export function untilOffset(client: PlainClient, topic: string, position: keyof typeof POSITIONS, offsetMin: number) {
  return until(
    () => lookUp(client, topic, position),
    ({ offset }) => offset >= offsetMin,
  );
}

export async function fill(client: PlainClient, topic: string, count: number): Promise<void> {
  await untilOffset(client, topic, 'latest', 0);
  const timestamp = BigInt(Date.now());
  for (let i = 0; i < count; i++) {
    const error = errorOf(await client.produce(topic, wideBatch([{ timestamp, key: `${i}`, value: 'x'.repeat(600) }])));
    if (error !== 'NONE') throw new Error(`Produce: ${error}`);
  }
}

export async function readOffsets(client: PlainClient, topic: string): Promise<number[]> {
  await untilOffset(client, topic, 'latest', 0);
  return (await client.batches(topic)).map(({ baseOffset }) => baseOffset);
}
