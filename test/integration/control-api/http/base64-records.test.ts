// The fixed JSON shape of records, through HTTP and the CLI.
import { Kafka, logLevel } from 'kafkajs';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { recordFromJson } from '../../../../src/toolkit/client/records/record-json.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { call } from './http-client.ts';

const binary = Buffer.from([0xff, 0]);
const large = Buffer.alloc(100_001, 0xfe);
const headers = [
  ['a', '1'],
  ['a', null],
  ['ü"', binary],
] as const;
const records = [
  { key: 'a', value: { total: 12 }, timestamp: 1 },
  { value: null, headers, timestamp: 1_700_000_000_123_456_789n },
  { key: '', value: large, timestamp: 3 },
];
const LINES = [
  '"offset":0,"timestamp":1,"keyBase64":"YQ==","valueBase64":"eyJ0b3RhbCI6MTJ9","headers":[]',
  '"offset":1,"timestamp":1700000000123456789,"keyBase64":null,"valueBase64":null,"headers":[' +
    '{"name":"a","valueBase64":"MQ=="},{"name":"a","valueBase64":null},{"name":"ü\\"","valueBase64":"/wA="}]',
  `"offset":2,"timestamp":3,"keyBase64":"","valueBase64":"${large.toString('base64')}","headers":[]`,
].map((fields) => `{"topic":"orders","partition":0,${fields},"transaction":null}`);

const broker = await Broker.start({
  port: 0,
  ephemeral: true,
  config: { 'log.retention.ms': -1, 'log.message.timestamp.after.max.ms': '9223372036854775807' },
  topics: [{ name: 'orders', records }],
});
afterAll(() => broker.stop());
const api = (method: string, path: string, body?: unknown) =>
  call(broker.bootstrapServers, `${method} /api/v1/topics/${path}`, { body });
const contentOf = async (topic: string) =>
  (await broker.records(topic)).map((record) => ({ ...record, topic: '', value: record.value?.toString('hex') }));

it('gives every record the same fields, and accepts them back', async () => {
  const { text } = await api('GET', 'orders/records?encoding=base64');
  expect(text.trimEnd()).toBe(`[${LINES.join(',\n')}]`);
  expect(await api('POST', 'copy/records', text)).toMatchObject({ status: 200 });
  expect(await contentOf('copy')).toEqual(await contentOf('orders'));
  expect(LINES.map((line) => recordFromJson(Buffer.from(line), 'line').transaction)).toEqual(Array(3).fill(undefined));
});

it('applies only on request, and refuses another encoding', async () => {
  expect((await api('GET', 'orders/records?max=1')).json).toEqual([
    { topic: 'orders', partition: 0, offset: 0, timestamp: 1, key: 'a', value: { total: 12 }, headers: {} },
  ]);
  expect(await api('GET', 'orders/records?encoding=hex')).toMatchObject({
    status: 400,
    json: { message: 'encoding must be "base64", or be omitted, not "hex".' },
  });
});

it('marks the records of aborted and open transactions, and neither exports nor accepts them', async () => {
  await broker.createTopic('payments');
  const kafka = new Kafka({ brokers: [broker.bootstrapServers], logLevel: logLevel.NOTHING, retry: { retries: 12 } });
  const producer = kafka.producer({ transactionalId: 'pay' });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  for (const end of ['commit', 'abort', null] as const) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'payments', messages: [{ value: end }] });
    if (end !== null) await transaction[end]();
  }
  const { json } = await api('GET', 'payments/records?encoding=base64&isolation=read_uncommitted');
  expect(json).toMatchObject([{ transaction: null }, { transaction: 'aborted' }, { transaction: 'open' }]);
  const read = await broker.records('payments', { isolation: 'read_uncommitted' });
  for (const index of [1, 2]) {
    const refusal = new RegExp(`records\\[1\\].*${json[index].transaction} transaction.*Leave it out`);
    expect((await api('POST', 'replayed/records', [json[0], json[index]])).json.message).toMatch(refusal);
    await expect(broker.produce('replayed', [read[0], read[index]])).rejects.toThrow(refusal);
  }
  await api('POST', 'replayed/records', [json[0]]);
  await broker.produce('replayed', [{ ...read[1], transaction: undefined }]);
  expect((await broker.records('replayed')).map((record) => record.text())).toEqual(['commit', 'abort']);
  const { json: exported } = await api('POST', 'payments/export', {});
  expect([exported.count, JSON.parse(exported.lines).value]).toEqual([1, 'commit']);
});

it('applies to an export', async () => {
  const { json } = await api('POST', 'orders/export', { encoding: 'base64', offset: 1 });
  expect(json.lines.trimEnd().split('\n').sort()).toEqual(LINES.slice(0, 2));
});

it('is printed by ottla consume, and read by ottla produce', async () => {
  const cli = clientCli('--bootstrap', broker.bootstrapServers);
  const input = await outputOf(cli('consume orders --until-end --encoding base64'));
  expect(input).toBe(`${LINES.join('\n')}\n`);
  await outputOf(cli('produce piped --json', { input }));
  expect(await contentOf('piped')).toEqual(await contentOf('orders'));
});
