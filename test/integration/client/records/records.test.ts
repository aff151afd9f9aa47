import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { first, PlainClient } from '../../../support/clients/plain-client.ts';
import { numbered, PATIENT, recordScenarios, texts } from './scenarios.ts';

describe('over sockets', () => {
  let broker: Broker;
  afterAll(() => broker.stop());
  recordScenarios(async () => {
    broker = await Broker.start({ port: 0, ephemeral: true });
    return Number(broker.bootstrapServers.split(':').at(-1));
  });
});

describe('in-process', () => {
  let kafka: Broker;
  beforeAll(async () => {
    const compacted = { 'cleanup.policy': 'compact', 'segment.ms': 60_000, 'min.cleanable.dirty.ratio': 0 };
    const topics = [{ name: 'orders' }, { name: 'many' }, { name: 'state', configs: compacted }];
    kafka = await Broker.start({ port: 0, ephemeral: true, topics, config: { 'auto.create.topics.enable': false } });
  });
  afterAll(() => kafka.stop());

  it('reuses its producer ID, also after a reset and after the ID has expired', async () => {
    const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'reused' }] });
    onTestFinished(() => broker.stop());
    const write = (value: string) => broker.produce('reused', [{ value }]);
    await write('a');
    await broker.reset();
    await write('b');
    await broker.advance('2d');
    await write('c');
    await write('d');
    expect(texts(await broker.records('reused'))).toEqual(['b', 'c', 'd']);
    const client = await PlainClient.open(broker.bootstrapServers);
    onTestFinished(() => client.close());
    const described = await client.send('DescribeProducers', 0, {
      topics: [{ name: 'reused', partitionIndexes: [0] }],
    });
    expect(first(described, 'topics', 'partitions')['activeProducers']).toMatchObject([{ producerEpoch: 3 }]);
  });

  it.each([
    ['odrers', [{ value: 1 }], 'Did you mean "orders"? auto.create.topics.enable is false'],
    ['a b', [], '"a b" is not a valid topic name'],
    ['__consumer_offsets', [{ value: 1 }], 'is internal'],
    ['orders', { value: 1 }, 'records must be an array'],
    ['orders', ['text'], 'records[0] must be an object'],
    ['orders', [{ key: 'a' }], 'records[0].value is required'],
    ['orders', [{ value: undefined }], 'records[0].value is required'],
    ['orders', [{ vaule: 1 }], 'Did you mean "value"?'],
    ['orders', [{ value: 1 }, { value: new Map() }], 'records[1].value cannot be written as JSON: it is a Map'],
    ['orders', [{ value: { tags: new Set(['a']) } }], 'its member "tags" is a Set'],
    ['orders', [{ value: { total: Number.NaN } }], 'its member "total" is NaN'],
    ['orders', [{ value: { at: new Date(Number.NaN) } }], 'its member "at" is an invalid Date'],
    ['orders', [{ value: new Error('failed') }], 'it is an Error'],
    ['orders', [{ key: '😀'.slice(1), value: 1 }], 'records[0].key cannot be written as text: it has a lone surrogate'],
    ['orders', [{ value: 1, headers: new Map() }], 'headers must be a plain object'],
    ['orders', [{ value: 1, timestamp: new Date(Number.NaN) }], 'milliseconds since the epoch'],
    ['orders', [{ value: 1 }, { value: 1, partition: 1 }], 'has no partition 1. It has only partition 0.'],
    ['state', [{ value: 1 }], 'is compacted, so every record needs a key'],
  ])('produce to %s refuses %j', async (topic, records, message) => {
    await expect(kafka.produce(topic, records)).rejects.toThrow(message);
    expect(await kafka.records('orders')).toEqual([]);
  });

  it('records refuses options that can never be met', async () => {
    await expect(kafka.records('orders', { atLeast: 2, max: 1 })).rejects.toThrow('must not be less than atLeast');
    await expect(kafka.records('orders', { partition: 3, atLeast: 1 })).rejects.toThrow('has no partition 3');
  });

  it('records reads across gaps left by compaction', async () => {
    await kafka.produce(
      'state',
      numbered(6, (index) => ({ key: index % 2 })),
    );
    await kafka.produce('state', [{ key: 1, value: null }]);
    await kafka.advance('1h');
    expect(await kafka.records('state')).toMatchObject([{ offset: 4 }, { offset: 6, value: null }]);
    await kafka.advance('2d');
    expect(texts(await kafka.records('state'))).toEqual(['4']);
  });

  it('records limits its result, and max reads the start of a larger topic', async () => {
    const half = numbered(50_001);
    for (const records of [half, half]) await kafka.produce('many', records);
    await expect(kafka.records('many')).rejects.toMatchObject({ code: 'OTTLA_LIMIT_EXCEEDED' });
    expect(texts(await kafka.records('many', { max: 2 }))).toEqual(['0', '1']);
  });

  it('a wait ends when the broker stops', async () => {
    const waiting = expect(kafka.records('orders', { atLeast: 1, ...PATIENT })).rejects.toThrow('has been stopped');
    await kafka.stop();
    await waiting;
  });
});

it('a cluster keeps every record once and in order when a leader dies during a write and a wait', async () => {
  const topics = [{ name: 'orders', partitions: 3, replicas: 3, configs: { 'max.message.bytes': 500 } }];
  const kafka = await Broker.start({ brokers: 3, port: 0, ephemeral: true, topics });
  onTestFinished(() => kafka.stop());
  const input = numbered(1500, (index) => ({ partition: index % 3 }));
  const waiting = kafka.records('orders', { atLeast: input.length, ...PATIENT });
  const writing = kafka.produce('orders', input);
  await kafka.records('orders', { atLeast: 1, max: 1, ...PATIENT });
  await kafka.kill(kafka.leaderOf('orders', 0));
  const positions = await writing;
  expect(positions.map(({ offset }) => offset)).toEqual(input.map((_, index) => Math.floor(index / 3)));
  const expected = texts(input.toSorted((a, b) => a.partition - b.partition));
  expect(texts(await waiting)).toEqual(expected);
  expect(texts(await kafka.records('orders'))).toEqual(expected);
});
