// The same share consumer rejects and releases records on Ottla and on Apache Kafka 4.4.0, and both write the same dead letters
// (KIP-1191).

import { describe, expect, onTestFinished, test } from 'vitest';
import { buildBatch } from '../../../src/wire/records/records.ts';
import {
  acquire,
  append,
  configureGroup,
  createTopic,
  DEAD_LETTER_TOPIC,
  type Letter,
  lettersIn,
  queueConfigs,
} from '../../support/clients/dead-letters.ts';
import { PlainClient } from '../../support/clients/plain-client.ts';
import { ShareClient } from '../../support/clients/share-client.ts';
import { REFERENCE_RELEASE, type RunningBroker, startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const toolchain = await prepareJava();
const properties = { 'errors.deadletterqueue.auto.create.topics.enable': 'true' };
const SOURCE_PARTITION = 3;
const headers = [{ key: 'trace', value: Buffer.from('of the original') }];
const text = (value: string) => Buffer.from(value);
const batches = [
  buildBatch({
    nowMs: 1_700_000_000_000,
    compressionType: 'gzip',
    records: [
      { key: text('accepted'), value: text('0') },
      { key: text('ключ'), value: text('1'), headers },
      { key: null, value: text('') },
      { key: text('tombstone'), value: null },
    ],
  }),
  buildBatch({
    nowMs: 1_700_000_000_000,
    records: [
      { key: text('too large for one queue'), value: Buffer.alloc(3000, 'x') },
      { key: text('released twice'), value: text('5') },
    ],
  }),
];

const contextOf = (letter: Letter) => letter.headers.filter((header) => header.startsWith('__dlq')).join();

async function lettersOf(broker: RunningBroker, groupId: string, partition: number): Promise<Letter[]> {
  const member = await ShareClient.open(broker.bootstrap, { groupId, memberId: `of-${groupId}`, topic: 'source' });
  onTestFinished(() => member.close());
  await member.join();
  await acquire(member, SOURCE_PARTITION);
  await member.acknowledge(
    [
      [0, 3, 'accept', 'reject', 'reject', 'reject'],
      [4, 5, 'reject', 'release'],
    ],
    SOURCE_PARTITION,
  );
  await acquire(member, SOURCE_PARTITION);
  await member.acknowledge([[5, 5, 'release']], SOURCE_PARTITION);
  const letters = await lettersIn(member.plain, `dlq.${groupId}`, 5, partition);
  // Apache Kafka writes the letters of separate ranges in no particular order.
  return letters.sort((a, b) => contextOf(a).localeCompare(contextOf(b)));
}

async function observe(starting: Promise<RunningBroker>) {
  const broker = await starting;
  onTestFinished(() => broker.remove());
  const client = await PlainClient.open(broker.bootstrap);
  onTestFinished(() => client.close());
  await createTopic(client, 'source', [[1], [1], [1], [1]]);
  await createTopic(client, 'dlq.copies', [[1], [1]], { ...DEAD_LETTER_TOPIC, 'max.message.bytes': '2000' });
  for (const batch of batches) await append(client, 'source', SOURCE_PARTITION, batch);
  const limit = { 'share.delivery.count.limit': '2' };
  await configureGroup([client], 'copies', { ...queueConfigs('dlq.copies'), ...limit });
  await configureGroup([client], 'created', { ...queueConfigs('dlq.created', { copy: false }), ...limit });
  const [copies, created] = await Promise.all([lettersOf(broker, 'copies', 1), lettersOf(broker, 'created', 0)]);
  const configs = await client.describeConfigs('topic', 'dlq.created');
  const names = ['errors.deadletterqueue.group.enable', 'message.timestamp.type', 'cleanup.policy'];
  return { copies, created, configs: names.map((name) => configs.get(name)) };
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('dead-letter queues', toolchain), () => {
  test('have the same records as on Apache Kafka', async () => {
    const [ottla, apache] = await Promise.all([
      observe(startOttla({ properties, releaseVersion: REFERENCE_RELEASE })),
      observe(startApacheKafka(toolsOf(toolchain), { properties })),
    ]);
    expect(apache.copies.map(({ key }) => key)).toEqual(['ключ', null, 'tombstone', null, 'released twice']);
    // Apache Kafka 4.4.0 drops the original headers (KAFKA-21197).
    expect(ottla.copies[0]!.headers.shift()).toBe('trace=of the original');
    expect(ottla).toEqual(apache);
  });
});
