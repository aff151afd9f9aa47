// A read or a delivery check does not give an incomplete answer as if it were complete.

import { Kafka, logLevel } from 'kafkajs';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';

const kafka = await Broker.start({ port: 0, ephemeral: true });
const remote = await connect(kafka.bootstrapServers);
afterAll(() => kafka.stop());

let count = 0;
async function topicWith(...values: unknown[]): Promise<string> {
  const topic = `t${++count}`;
  await kafka.createTopic(topic, { partitions: 2 });
  await kafka.produce(
    topic,
    values.map((value, index) => ({ key: `k${index}`, value, partition: 0 })),
  );
  return topic;
}

async function openTransaction(topic: string) {
  const producer = new Kafka({ brokers: [kafka.bootstrapServers], logLevel: logLevel.NOTHING }).producer({
    transactionalId: `open-${topic}`,
  });
  await producer.connect();
  onTestFinished(() => producer.disconnect());
  const transaction = await producer.transaction();
  await transaction.send({ topic, messages: [{ key: 'other', value: '{}', partition: 0 }] });
  return transaction;
}

function warnings(): () => string[] {
  const emitted = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => emitted.mockRestore());
  return () => emitted.mock.calls.map(([message]) => String(message));
}

const REFUND = 'value.refund > 0';
const isRefund = (record) => record.json().refund.valueOf() > 0;

describe.each([
  ['an expression', kafka, REFUND],
  ['a function', kafka, isRefund],
  ['an expression through connect()', remote, REFUND],
  ['a function through connect()', remote, isRefund],
])('records with %s', (_, broker, filter) => {
  test('rejects if the filter fails on every value, and warns if it fails on some', async () => {
    const topic = await topicWith({ total: 1 }, null);
    const guard = typeof filter === 'string' ? 'has(' : '?.';
    await expect(broker.records(topic, { filter })).rejects.toThrow(guard);
    await expect(broker.records(topic, { filter, timeoutMs: 50 })).rejects.toThrow(guard);

    const warned = warnings();
    await kafka.produce(topic, [{ value: { refund: 0 } }]);
    expect(await broker.records(topic, { filter })).toEqual([]);
    expect(await broker.records(await topicWith(null), { filter })).toEqual([]);
    expect(warned()).toEqual(new Array(2).fill(expect.stringContaining('may be incomplete')));
  });

  test('with a time and no atLeast, returns the first match, although the filter failed until then', async () => {
    warnings();
    const topic = await topicWith({ total: 1 });
    const reading = broker.records(topic, { filter, timeoutMs: 30_000 });
    await new Promise((resolve) => setTimeout(resolve, 300));
    await kafka.produce(topic, [{ value: { refund: 5 }, partition: 1 }]);
    expect((await reading).map((record) => record.json())).toEqual([{ refund: 5 }]);
  });

  test('is empty only after that time, and never for a misspelt topic', async () => {
    const topic = await topicWith({ refund: 0 });
    const startMs = performance.now();
    expect(await broker.records(topic, { filter, timeoutMs: 300 })).toEqual([]);
    expect(performance.now() - startMs).toBeGreaterThan(250);
    await expect(broker.records('misspelt', { filter, timeoutMs: 50 })).rejects.toMatchObject({
      code: 'OTTLA_NOT_FOUND',
    });
    expect(await broker.records(topic, { filter, atLeast: 0, timeoutMs: 600_000 })).toEqual([]);
  });

  test.each([{}, { timeoutMs: 600 }])('warns once that an open transaction hides records: %j', async (options) => {
    const topic = await topicWith();
    await openTransaction(topic);
    await kafka.produce(topic, [{ value: { refund: 5 }, partition: 0 }]);
    const warned = warnings();
    expect(await broker.records(topic, { filter, ...options })).toEqual([]);
    expect(await broker.records(topic, { filter, partition: 1 })).toEqual([]);
    expect(warned()).toEqual([expect.stringContaining('hides the records of partition 0 from offset 0')]);
  });
});

describe('verifyDelivery behind an open transaction', () => {
  test('rejects if an input is hidden', async () => {
    const [from, to] = [await topicWith(1), await topicWith(1)];
    await openTransaction(from);
    await kafka.produce(from, [{ key: 'lost', value: 1, partition: 0 }]);
    await expect(kafka.verifyDelivery({ from, to })).rejects.toMatchObject({
      code: 'OTTLA_TIMEOUT',
      message: expect.stringContaining(`${from}-0 from offset 1`),
    });
  });

  test('waits for a transaction that makes an input look lost', async () => {
    const [from, to] = [await topicWith(1), await topicWith()];
    const transaction = await openTransaction(to);
    await kafka.produce(to, [{ key: 'k0', value: 1, partition: 0 }]);
    await expect(kafka.verifyDelivery({ from, to })).rejects.toThrow(/1 lost.*An open transaction hides/s);

    const checking = kafka.verifyDelivery({ from, to }).catch((error) => error.code);
    await new Promise((resolve) => setTimeout(resolve, 200));
    await transaction.abort();
    expect(await checking).toMatchObject({ inputs: 1, notes: [] });
  });

  test('rejects for a hidden output only under exactly-once, and waits for a transaction that ends', async () => {
    const [from, to] = [await topicWith(1), await topicWith(1)];
    const transaction = await openTransaction(to);
    await kafka.produce(to, [{ key: 'k0', value: 1, partition: 0 }]);
    expect((await kafka.verifyDelivery({ from, to })).notes).toEqual([expect.stringContaining('An open transaction')]);
    const check = { from, to, guarantee: 'exactly-once' } as const;
    await expect(kafka.verifyDelivery(check)).rejects.toMatchObject({ code: 'OTTLA_TIMEOUT' });

    const checking = kafka.verifyDelivery(check).catch((error) => error.code);
    await transaction.abort();
    expect(await checking).toBe('OTTLA_DELIVERY_VIOLATED');
  });
});
