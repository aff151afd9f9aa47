// Dead-letter queues on one broker. test/compat/java/dead-letters.test.ts compares the records with Apache Kafka's.
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { buildBatch } from '../../../src/wire/records/records.ts';
import {
  acquire,
  append,
  configureGroup,
  DEAD_LETTER_TOPIC,
  lettersIn,
  queueConfigs,
} from '../../support/clients/dead-letters.ts';
import { first } from '../../support/clients/plain-client.ts';
import { ShareClient } from '../../support/clients/share-client.ts';
import { until } from '../../support/until.ts';

const config = { 'share.coordinator.state.topic.num.partitions': 1, 'offsets.topic.num.partitions': 1 };
let shared: Broker;

beforeAll(async () => {
  shared = await Broker.start({ port: 0, ephemeral: true, config });
});

afterAll(() => shared.stop());

/** Returns a member of the group `name` that holds the records of the topic `name`, which are one gzip batch. */
async function holding(name: string, values: readonly string[], configs: Record<string, string>, broker = shared) {
  await broker.createTopic(name);
  const member = await ShareClient.open(broker.bootstrapServers, { groupId: name, memberId: 'm', topic: name });
  onTestFinished(() => member.close());
  const records = values.map((value) => ({ key: null, value: Buffer.from(value) }));
  await append(member.plain, name, 0, buildBatch({ records, compressionType: 'gzip', nowMs: Date.now() }));
  await configureGroup([member.plain], name, configs);
  await member.join();
  await acquire(member);
  return member;
}

async function failureOf(group: string, broker = shared) {
  return (await broker.events({ kind: 'dead-letter-failed', group, waitMs: 10_000 }))[0];
}

async function lossesOf(group: string) {
  const events = await shared.events({ kind: 'dead-letter-failed', group });
  return events.filter(({ details }) => details['firstOffset'] !== undefined);
}

async function untilArchived({ plain, topicId }: ShareClient, groupId: string, count: number): Promise<void> {
  const topics = [{ topicId, partitions: [{ partition: 0 }] }];
  const read = async () =>
    first(await plain.send('ReadShareGroupStateSummary', 1, { groupId, topics }), 'results', 'partitions');
  await until(read, (state) => Number(state['startOffset']) + Number(state['deliveryCompleteCount']) === count);
}

test('a rejected record is copied with its context, and is then archived', async () => {
  await shared.createTopic('dlq.copied', { configs: DEAD_LETTER_TOPIC });
  const member = await holding('copied', ['a', 'b', 'c'], queueConfigs('dlq.copied'));
  await member.acknowledge([[0, 2, 'accept', 'reject', 'accept']]);
  expect(await lettersIn(member.plain, 'dlq.copied', 1)).toEqual([
    {
      key: null,
      value: 'b',
      headers: [
        '__dlq.errors.topic=copied',
        '__dlq.errors.partition=0',
        '__dlq.errors.offset=1',
        '__dlq.errors.group=copied',
        '__dlq.errors.delivery.count=1',
        '__dlq.errors.message=Offset rejected by client.',
      ],
    },
  ]);
  await untilArchived(member, 'copied', 3);
});

test("a letter has the record's headers, except those of an earlier letter", async () => {
  await shared.createTopic('dlq.headers', { configs: DEAD_LETTER_TOPIC });
  const member = await holding('headers', ['a'], queueConfigs('dlq.headers'));
  const names = ['trace', '__dlq.errors.offset', 'trace'];
  const headers = names.map((key, index) => ({ key, value: Buffer.from(`v${index}`) }));
  const records = [{ key: null, value: Buffer.from('b'), headers }];
  await append(member.plain, 'headers', 0, buildBatch({ records, nowMs: Date.now() }));
  await acquire(member);
  await member.acknowledge([[0, 1, 'accept', 'reject']]);
  const [letter] = await lettersIn(member.plain, 'dlq.headers', 1);
  expect(letter.headers.filter((header) => /^trace|offset=/.test(header))).toEqual([
    'trace=v0',
    'trace=v2',
    '__dlq.errors.offset=1',
  ]);
});

test('dead letters are split by the size limit, and one that cannot fit loses only its payload', async () => {
  await shared.createTopic('dlq.sizes', { configs: { ...DEAD_LETTER_TOPIC, 'max.message.bytes': 1000 } });
  // The headers take 175 bytes, the rest of the record 9, and the batch's header 61.
  const values = ['a'.repeat(400), 'b'.repeat(755), 'c'.repeat(756), 'd', 'e'.repeat(600)];
  const member = await holding('sizes', values, queueConfigs('dlq.sizes'));
  await member.acknowledge([[0, 4, 'reject']]);
  const letters = await lettersIn(member.plain, 'dlq.sizes', 5);
  expect(letters.map(({ value }) => value)).toEqual(values.with(2, null as never));
  expect(await failureOf('sizes')).toMatchObject({ setting: 'max.message.bytes', details: { offset: 2 } });
});

test('a payload is copied from a batch that expands to more than 100 MiB', async () => {
  await shared.createTopic('dlq.large', { configs: DEAD_LETTER_TOPIC });
  const member = await holding('large', ['a'.repeat(101 * 1024 * 1024), 'b'], queueConfigs('dlq.large'));
  await member.acknowledge([[0, 1, 'accept', 'reject']]);
  expect(await lettersIn(member.plain, 'dlq.large', 1)).toMatchObject([{ value: 'b' }]);
});

test('a missing topic is created if the broker allows it', async () => {
  const setting = 'errors.deadletterqueue.auto.create.topics.enable';
  await shared.setBrokerConfigs('all', { [setting]: true });
  onTestFinished(() => shared.setBrokerConfigs('all', { [setting]: false }));
  const member = await holding('created', ['a'], queueConfigs('dlq.created', { copy: false }));
  await member.acknowledge([[0, 0, 'reject']]);
  expect(await lettersIn(member.plain, 'dlq.created', 1)).toMatchObject([{ key: null, value: null }]);
  expect((await shared.topic('dlq.created')).configs).toMatchObject(DEAD_LETTER_TOPIC);
});

test.each([
  ['dlq.missing', null, 'errors.deadletterqueue.auto.create.topics.enable'],
  ['dlq.closed', {}, 'errors.deadletterqueue.group.enable'],
  ['unprefixed', DEAD_LETTER_TOPIC, 'errors.deadletterqueue.topic.name.prefix'],
  ['dlq.compacted', { ...DEAD_LETTER_TOPIC, 'cleanup.policy': 'compact' }, 'cleanup.policy'],
  ['dlq.tiny', { ...DEAD_LETTER_TOPIC, 'max.message.bytes': 100 }, 'max.message.bytes'],
])(
  'if %s cannot be written, the record is archived and an event names the setting',
  async (topic, configs, setting) => {
    const group = `for-${topic}`;
    if (configs !== null) await shared.createTopic(topic, { configs });
    const member = await holding(group, ['a'], queueConfigs(topic, { copy: false }));
    await member.acknowledge([[0, 0, 'reject']]);
    await untilArchived(member, group, 1);
    expect(await lossesOf(group)).toMatchObject([{ topic, setting, message: expect.stringContaining(setting) }]);
    if (configs !== null) expect(await shared.records(topic)).toEqual([]);
  },
);

test('a misconfigured queue is reported before a dead letter is lost, and each loss has its own event', async () => {
  const member = await holding('warned', ['a', 'b'], queueConfigs('dlq.absent'));
  expect((await failureOf('warned'))?.message).toMatch(/will archive records .* The topic does not exist/);
  for (const offset of [0, 1]) {
    await member.acknowledge([[offset, offset, 'reject']]);
    await untilArchived(member, 'warned', offset + 1);
  }
  expect((await lossesOf('warned')).map(({ details }) => details['firstOffset'])).toEqual([0, 1]);
});

test('an illegal name for the queue is refused', async () => {
  await expect(holding('illegal', ['a'], queueConfigs('dlq.a/b'))).rejects.toThrow(
    /name is invalid.*illegal character/,
  );
});

test('at share.version 1 nothing is written, and an event says how to raise the level', async () => {
  const broker = await Broker.start({ port: 0, ephemeral: true, releaseVersion: '4.3', config });
  onTestFinished(() => broker.stop());
  await broker.createTopic('dlq.old', { configs: DEAD_LETTER_TOPIC });
  const member = await holding('old', ['a'], queueConfigs('dlq.old'), broker);
  await member.acknowledge([[0, 0, 'reject']]);
  await untilArchived(member, 'old', 1);
  expect(await failureOf('old', broker)).toMatchObject({
    count: 1,
    message: expect.stringContaining('upgrade --feature share.version=2'),
  });
  expect(await broker.records('dlq.old')).toEqual([]);
});
