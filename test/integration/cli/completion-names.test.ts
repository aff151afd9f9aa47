// The completion of Kafka's commands and of schema subjects.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { TOOLS } from '../../../src/cli/kafka-tools/tools.ts';
import { Broker } from '../../../src/index.ts';
import { clientCli, outputOf } from '../../support/clients/client-cli.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { freePort, runOrThrow } from '../../support/processes.ts';

const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders', partitions: 1 }] });
afterAll(() => broker.stop());
const cli = clientCli('-b', broker.bootstrapServers);
await outputOf(cli('groups seek billing --topic orders --to earliest'));
await fetch(`http://${broker.bootstrapServers}/subjects/orders-value/versions`, {
  method: 'POST',
  headers: { 'content-type': 'application/json' },
  body: JSON.stringify({ schema: '"string"' }),
});

/** Returns the texts that bash may append to the line, in which @ stands for the broker's address. */
async function offered(line: string): Promise<string[] | 'files'> {
  const input = `ottla ${line.replace('@', broker.bootstrapServers)}`;
  const [kind, ...rests] = (await outputOf(clientCli()('completion bash --reply', { input }))).split('\n');
  return kind === 'files' ? kind : rests.slice(0, -1);
}

test.each(Object.keys(TOOLS))('%s and its flags are offered', async (name) => {
  expect(await offered(name[0])).toContain(name.slice(1));
  const implemented = Object.entries(TOOLS[name]().options).filter(([, spec]) => spec !== 'unimplemented');
  expect(await offered(`${name} --`)).toEqual([...implemented.map(([flag]) => flag), 'help']);
});

test('explain is completed with groups', async () => {
  expect(await offered('explain -b @ ')).toEqual(['billing']);
});

test.each([
  ['kafka-topics.sh --desc', ['ribe']],
  ['kafka-topics --bootstrap-server @ --topic o', ['rders']],
  ['kafka-topics -bootstrap-server=@ --topic=o', ['rders']],
  ['kafka-topics --bootstrap-server @ --create --topic ', []],
  ['kafka-topics --bootstrap-server @ --topic-id ', []],
  ['kafka-topics --bootstrap-server $KAFKA --topic ', []],
  ['kafka-get-offsets --broker-list @ --topic o', ['rders']],
  ['kafka-console-consumer --bootstrap-server @ --whitelist o', ['rders']],
  ['kafka-console-consumer --consumer.config ', 'files'],
  ['kafka-consumer-groups --bootstrap-server @ --state --group ', ['billing']],
  ['kafka-configs --entity-type t', ['opics']],
  ['kafka-configs --bootstrap-server @ --entity-type topics --entity-name o', ['rders']],
  ['kafka-configs --bootstrap-server @ --entity-type=groups --entity-name ', ['billing']],
  ['kafka-configs --bootstrap-server @ --entity-type users --entity-name ', []],
  ['kafka-configs --bootstrap-server @ --user alice --group ', ['billing']],
  ['kafka-storage r', ['andom-uuid']],
  ['kafka-storage format -c ', 'files'],
  ['kafka-server-start -daemon ', 'files'],
  ['kafka-cluster ', ['cluster-id', 'api-versions']],
  ['kafka.prop', 'files'],
  ['schemas -b @ get ', ['orders-value']],
  ['schemas check -b @ o', ['rders-value']],
  ['schemas -b @ get orders-value ', []],
  ['produce -b @ orders --value-schema ', ['orders-value']],
  ['consume -b @ orders --key-schema=o', ['rders-value']],
])('%j is completed with %j', async (line, expected) => {
  expect(await offered(line)).toEqual(expected);
});

test('subjects come from the registry that the line names', async () => {
  expect(await offered(`schemas --port ${await freePort()} --registry http://@ get `)).toEqual(['orders-value']);
});

test('a silent registry gives no subjects, and the process ends', async () => {
  const silent = createServer((socket) => socket.resume().on('error', () => undefined));
  await once(silent.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void silent.close());
  const input = `ottla schemas -b ${broker.bootstrapServers} --registry http://127.0.0.1:${silent.address().port} get `;
  const args = [ottlaMainPath(), 'completion', 'bash', '--reply'];
  expect(await runOrThrow(process.execPath, args, { input })).toBe('words\n');
});
