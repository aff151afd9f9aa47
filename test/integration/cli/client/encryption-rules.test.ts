// Ottla runs no rules, so it must not write a field that an application's serializer would encrypt.
import { Readable, Writable } from 'node:stream';
import { afterAll, expect, test } from 'vitest';
import { runTool } from '../../../../src/cli/kafka-tools/run-tool.ts';
import { Broker } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { call } from '../../schema-registry/host/registry-client.ts';

const broker = await Broker.start({ port: 0, ephemeral: true });
afterAll(() => broker.stop());

const schema = '{"type":"record","name":"Pay","fields":[{"name":"card","type":"string","confluent:tags":["PII"]}]}';
const rule = { name: 'hideCard', kind: 'TRANSFORM', type: 'ENCRYPT', mode: 'WRITEREAD', tags: ['PII'] };
const records = [{ value: { card: '4111' } }];
const REFUSAL = 'rule "hideCard"';

async function register(topic: string, ruleSet: object): Promise<number> {
  await broker.createTopic(topic);
  return (await call(broker.schemaRegistryUrl, `POST /subjects/${topic}-value/versions`, { body: { schema, ruleSet } }))
    .json.id;
}

test.each([
  ['field', { domainRules: [rule] }],
  ['payload', { encodingRules: [{ ...rule, type: 'ENCRYPT_PAYLOAD', mode: 'WRITE' }] }],
])('no writer encodes with a schema that has %s encryption', async (topic, ruleSet) => {
  const id = await register(topic, ruleSet);
  for (const valueSchema of [`${topic}-value`, id])
    await expect(broker.produce(topic, records, { valueSchema })).rejects.toThrow(REFUSAL);
  for (const value of [records[0].value, JSON.stringify(records[0].value)])
    await expect(broker.produce(topic, [{ value }])).rejects.toThrow(REFUSAL);

  const cli = clientCli('--bootstrap', broker.bootstrapServers);
  const { exitCode, stderr } = await cli(`produce ${topic} {"card":"4111"} --value-schema ${topic}-value`);
  expect({ exitCode, stderr }).toEqual({ exitCode: 2, stderr: expect.stringContaining(REFUSAL) });
  expect(stderr).not.toContain('--no-topic-schema');

  for (const property of [`value.schema.id=${id}`, `value.schema=${schema}`]) {
    let printed = '';
    const stream = new Writable({
      write(chunk, _, done) {
        printed += chunk;
        done();
      },
    });
    const line = `kafka-avro-console-producer --bootstrap-server ${broker.bootstrapServers} --topic ${topic} --property schema.registry.url=${broker.schemaRegistryUrl} --property ${property}`;
    const stdin = Readable.from([Buffer.from('{"card":"4111"}\n')]);
    expect(await runTool(line.split(' '), { stdin, stdout: stream, stderr: stream }, async () => 1)).toBe(1);
    expect(printed).toContain(REFUSAL);
  }
  expect(await broker.records(topic)).toEqual([]);
});

test('bytes and tombstones pass, and a reader may name the schema', async () => {
  await register('passing', { domainRules: [rule] });
  const valueSchema = 'passing-value';
  await broker.produce('passing', [{ value: Buffer.from('\x02x') }]);
  await broker.produce('passing', [{ key: 'a', value: null }], { valueSchema });
  const read = await broker.records('passing', { decode: true, valueSchema, schemaIdIn: 'none' });
  expect(read).toMatchObject([{ decodedValue: { card: 'x' } }, { value: null }]);
});

test.each([
  ['disabled', { domainRules: [{ ...rule, disabled: true }] }],
  ['nowhere', { domainRules: [rule], enableAt: 'NONE' }],
  ['reading', { domainRules: [{ ...rule, mode: 'READ' }] }],
  ['condition', { domainRules: [{ ...rule, kind: 'CONDITION', type: 'CEL', expr: 'true' }] }],
])('a rule that encrypts nothing on writing is ignored: %s', async (topic, ruleSet) => {
  await register(topic, ruleSet);
  expect(await broker.produce(topic, records, { valueSchema: `${topic}-value` })).toHaveLength(1);
});
