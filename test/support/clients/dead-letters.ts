// Dead-letter queues over raw requests, so that the same steps run against Ottla and Apache Kafka.

import { batches, readRecords } from '../../../src/wire/records/records.ts';
import { until } from '../until.ts';
import { errorOf, first, type PlainClient } from './plain-client.ts';
import type { Body } from './raw-client.ts';
import type { ShareClient, ShareFetched } from './share-client.ts';

export const DEAD_LETTER_TOPIC = { 'errors.deadletterqueue.group.enable': 'true' };

export interface Letter {
  readonly key: string | null;
  readonly value: string | null;
  /** As `name=value`, in their order. */
  readonly headers: readonly string[];
}

export function queueConfigs(topic: string, { copy = true } = {}): Record<string, string> {
  return {
    'share.auto.offset.reset': 'earliest',
    'errors.deadletterqueue.topic.name': topic,
    'errors.deadletterqueue.copy.record.enable': String(copy),
  };
}

/** Creates a topic with one list of replicas per partition, and waits until the client's broker knows it. */
export async function createTopic(
  client: PlainClient,
  name: string,
  replicas: readonly (readonly number[])[],
  values: Readonly<Record<string, string>> = {},
): Promise<void> {
  const assignments = replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
  const configs = Object.entries(values).map(([key, value]) => ({ name: key, value }));
  const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }];
  const created = first(await client.send('CreateTopics', 7, { topics, timeoutMs: 20_000 }), 'topics');
  if (errorOf(created) !== 'NONE') throw new Error(`CreateTopics: ${created['errorMessage']}`);
  const describe = () => client.send('Metadata', 12, { topics: [{ name }], allowAutoTopicCreation: false });
  await until(describe, (body) => errorOf(first(body, 'topics')) === 'NONE');
}

/** Sets a group's configs, and waits until every given broker has them. */
export async function configureGroup(
  clients: readonly PlainClient[],
  groupId: string,
  values: Readonly<Record<string, string>>,
): Promise<void> {
  const result = await clients[0]!.setConfigs('group', groupId, values);
  if (errorOf(result) !== 'NONE') throw new Error(`IncrementalAlterConfigs: ${result['errorMessage']}`);
  for (const client of clients) {
    const isSet = (known: Map<string, string | null>) => Object.entries(values).every(([k, v]) => known.get(k) === v);
    await until(() => client.describeConfigs('group', groupId), isSet);
  }
}

/** Appends a batch, as soon as the client's broker leads the partition. */
export async function append(client: PlainClient, name: string, index: number, records: Buffer): Promise<void> {
  const body = { acks: -1, timeoutMs: 20_000, topicData: [{ name, partitionData: [{ index, records }] }] };
  const isDone = (response: Body) => errorOf(first(response, 'responses', 'partitionResponses')) === 'NONE';
  await until(() => client.send('Produce', 9, body), isDone);
}

/** Fetches until records of the partition are acquired. */
export function acquire(member: ShareClient, partition = 0): Promise<ShareFetched> {
  const fetch = () => member.fetch({ partitions: [partition], fields: { maxWaitMs: 100 } });
  return until(fetch, ({ acquired }) => acquired.length > 0);
}

/** Waits until a partition that the client's broker leads has at least `count` records, and returns them all. */
export function lettersIn(client: PlainClient, topic: string, count: number, partition = 0): Promise<Letter[]> {
  const topics = [{ topic, partitions: [{ partition, fetchOffset: 0, partitionMaxBytes: 50_000_000 }] }];
  const read = async (): Promise<Letter[]> => {
    const body = await client.send('Fetch', 12, { maxWaitMs: 0, maxBytes: 50_000_000, sessionEpoch: -1, topics });
    const bytes = (first(body, 'responses', 'partitions')['records'] as Buffer | null) ?? Buffer.alloc(0);
    return [...batches(bytes)]
      .flatMap(({ position }) => readRecords(bytes.subarray(position)))
      .map(({ key, value, headers }) => ({
        key: key?.toString() ?? null,
        value: value?.toString() ?? null,
        headers: headers.map((header) => `${header.key}=${header.value}`),
      }));
  };
  return until(read, (letters) => letters.length >= count);
}
