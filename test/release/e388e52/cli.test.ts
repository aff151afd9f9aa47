/**
 * The commands, output formats, exit codes and HTTP routes that release e388e52 added, used as a script would.
 * `surface.txt` lists every flag and field. Do not change these tests to make them pass.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePort, run, temporaryFolder } from '../../support/processes.ts';
import { CliProcess, cliOf, testedPackage } from '../cli-process.ts';

const folder = temporaryFolder('release-client-cli');
const cwd = folder.path;
let broker: CliProcess;
let address: string;

beforeAll(async () => {
  writeFileSync(join(cwd, 'seed.jsonl'), '{"key":"k","value":{"n":1},"timestamp":1000}\n');
  const args = '--ephemeral --host 127.0.0.1 --port 0 --http --release-version 4.4 --seed seeded=seed.jsonl';
  broker = new CliProcess([...args.split(' '), '--topic', 'seeded:1:1:retention.ms=-1'], { cwd });
  address = await broker.bootstrapServers();
});
afterAll(async () => {
  await broker.kill();
  folder.remove();
});

/** Arguments are separated by spaces. */
const ottla = (args: string, stdin = '') =>
  run(process.execPath, [cliOf(testedPackage), ...args.split(' ')], { cwd, env: {}, input: stdin });
const exitCodeOf = async (args: string) => (await ottla(`${args} -b ${address}`)).exitCode;

async function output(args: string, stdin = ''): Promise<string> {
  const { exitCode, stdout, stderr } = await ottla(`${args} --bootstrap ${address}`, stdin);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}
const json = async (args: string) => JSON.parse(await output(`${args} --json`));

test('records are written and printed in every form', async () => {
  expect(await output('topics create orders --partitions 2 --replicas 1 --config retention.ms=-1')).toBe('');
  await output('topics create orders --if-not-exists');
  await output('produce orders first -k a -H source=test -p 1 --timestamp 1700000001000');
  await output(
    'produce orders --key-separator = --null NIL --delimiter ; -p 1 --timestamp 1700000002000',
    'b=NIL;NIL=third',
  );
  await output('produce orders --tombstone --key c --partition 0 --timestamp 1700000003000');
  expect(await output('consume orders -e -p 1 --print partition,offset,key,value --null -')).toBe(
    '1\t0\ta\tfirst\n1\t1\tb\t-\n1\t2\t-\tthird\n',
  );
  expect(await output('consume orders -p 1 --offset 2 -n 1 --key-separator : --delimiter ;')).toBe('null:third;');
  expect(await output('consume orders -p 1 --last 1 --until-end --isolation read_uncommitted')).toBe('third\n');
  const lines = await output('consume orders -p 1 --since 1700000001000 --max 1 --timeout 60 --json');
  const record = {
    partition: 1,
    offset: 0,
    timestamp: 1_700_000_001_000,
    key: 'a',
    value: 'first',
    headers: { source: 'test' },
  };
  expect(JSON.parse(lines)).toMatchObject({ topic: 'orders', ...record });
  expect(JSON.parse(await output('produce orders --json --keep-partitions', lines))).toMatchObject({
    partition: 1,
    offset: 3,
  });
  expect(await output('consume seeded --from-beginning -n 1')).toBe('{"n":1}\n');
  expect(await output('topics')).toBe('orders\t2\t1\nseeded\t1\t1\n');
  expect(await json('topics describe orders')).toMatchObject({ configs: { 'retention.ms': '-1' }, partitionCount: 2 });
  await output('topics delete orders');
  await output('topics delete orders --if-exists');
});

test('groups are moved, described, awaited and deleted', async () => {
  await output('groups seek billing --topic seeded --partition 0 --to-time 1970-01-01T00:00Z');
  expect(await json('groups describe billing')).toMatchObject({ id: 'billing', lag: 1, members: [] });
  expect(await exitCodeOf('wait --group billing --lag 0 --timeout 0.1')).toBe(4);
  await output('groups seek billing --to latest');
  expect(await json('wait --group billing --lag 0 --members 0')).toMatchObject({ ready: true });
  await output('wait --topic seeded');
  expect(await json('groups list')).toMatchObject([{ id: 'billing', type: 'classic', state: 'Empty' }]);
  expect(await exitCodeOf('groups expire billing nobody')).toBe(3);
  await output('groups delete billing');
});

test('faults, events, snapshots and time are controlled', async () => {
  const snapshot = (await output('snapshot')).trim();
  const fault = (await output('fault add --api Produce --topic seeded --error INVALID_RECORD --times always')).trim();
  expect(await exitCodeOf('fault verify')).toBe(1);
  expect(await exitCodeOf('produce seeded refused')).toBe(1);
  await output(`fault wait ${fault} --timeout 60`);
  expect(await json('fault list')).toMatchObject([{ id: fault, hits: 1 }]);
  expect(await json('events --kind fault-hit --topic seeded --last 1')).toMatchObject({ error: 'INVALID_RECORD' });
  await output('fault remove --all');
  await output('produce later old');
  await output('advance 8d');
  expect(await output('consume later -e')).toBe('');
  await output(`reset ${snapshot} --delete-topics`);
  expect(await exitCodeOf('topics describe later')).toBe(3);
  await output(`snapshot delete ${snapshot}`);
});

test('errors have their exit codes, and one line of JSON on request', async () => {
  expect(await exitCodeOf('consume seeded --offset many')).toBe(2);
  expect((await ottla(`topics --port ${await freePort()}`)).exitCode).toBe(5);
  const { stderr } = await ottla(`topics describe missing --json -b ${address}`);
  expect(JSON.parse(stderr)).toMatchObject({
    error: { code: 'OTTLA_NOT_FOUND', kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION' },
  });
});

test('every route responds with its status', async () => {
  const call = async (method: string, path: string, status: number, body: unknown = {}) => {
    const post = { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
    const response = await fetch(`http://${address}/api/v1${path}`, { method, ...(method === 'POST' ? post : {}) });
    const text = await response.text();
    expect(response.status, `${method} ${path}: ${text}`).toBe(status);
    return text === '' ? null : JSON.parse(text);
  };
  await call('POST', '/topics', 201, { name: 'web' });
  await call('POST', '/topics', 409, { name: 'web' });
  const records = [
    { key: 'a', value: { total: 12 }, headers: { source: 'test' } },
    { keyBase64: '/w==', valueBase64: '/gA=', headers: [{ name: 'bytes', valueBase64: '/w==' }] },
  ];
  expect(await call('POST', '/topics/web/records', 200, records)).toMatchObject([{ offset: 0 }, { offset: 1 }]);
  expect(await call('GET', '/topics/web/records?atLeast=2', 200)).toMatchObject(records);
  await call('GET', '/topics/web/records?atLeast=3&timeoutMs=0', 504);
  await call('GET', '/topics/web/records?unknown=1', 400);
  const { position } = await call('POST', '/topics/web/browse', 200);
  await call('POST', '/topics/web/tail', 200, { position });
  await call('POST', '/topics/web/export', 200);
  await call('POST', '/topics/web/configs', 204, { configs: { 'retention.ms': 60_000 } });
  await call('POST', '/brokers/all/configs', 204, { configs: { 'log.retention.ms': null } });
  await call('POST', '/groups/[]/seek', 200, { topic: 'web', to: 'latest' });
  await call('POST', '/groups/missing/members/nobody/expire', 404);
  await call('POST', '/wait', 204, { topic: 'web' });
  const fault = await call('POST', '/faults', 201, { api: 'Fetch', hold: true });
  const snapshot = await call('POST', '/snapshots', 201);
  for (const path of [
    ...['/topics', '/topics/web', '/topics/web/configs', '/topics/web/record-at?partition=0&offset=0'],
    ...['/topic-statistics', '/groups', '/groups/[]', '/group-overviews', '/cluster', '/partitions'],
    ...['/brokers/1/configs', '/fault-choices', '/faults', `/faults/${fault.id}`, '/clients', '/events'],
    ...['/snapshots', `/snapshots/${snapshot.id}`],
  ]) {
    await call('GET', path, 200);
  }
  await call('POST', '/faults/verify', 409);
  await call('POST', `/faults/${fault.id}/wait`, 504, { timeoutMs: 0 });
  await call('POST', `/faults/${fault.id}/release`, 204);
  await call('POST', '/advance', 204, { duration: '1s' });
  for (const path of [`/faults/${fault.id}`, '/groups/[]', '/topics/web']) await call('DELETE', path, 204);
  await call('POST', '/reset', 204, { snapshot: snapshot.id });
  await call('DELETE', `/snapshots/${snapshot.id}`, 204);
});

test('a secured broker writes the settings of its clients, and is found and stopped by its directory', async () => {
  const args = '--host 127.0.0.1 --port 0 --data-dir secured --tls --user admin:secret --acl --topic payments:1';
  await using secured = new CliProcess(args.split(' '), { cwd });
  const bootstrapServers = await secured.bootstrapServers();
  const list = (file: string) => ottla(`topics list -b ${bootstrapServers} --command-config ${file}`);
  expect(await list('secured/client.properties')).toMatchObject({ exitCode: 0, stdout: 'payments\t1\t1\n' });
  const wrong = [
    ...['security.protocol=SASL_SSL', 'ssl.truststore.type=PEM', 'ssl.truststore.location=secured/ottla-ca.pem'],
    'sasl.mechanism=PLAIN',
    'sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="x";',
  ];
  writeFileSync(join(cwd, 'wrong.properties'), wrong.join('\n'));
  expect((await list('wrong.properties')).exitCode).toBe(6);

  const status = await ottla('status --data-dir secured --json');
  expect(status.exitCode).toBe(0);
  expect(JSON.parse(status.stdout)).toMatchObject({
    state: 'serving',
    instances: [{ securityProtocol: 'SASL_SSL', ephemeral: false, brokers: [{ nodeId: 1 }] }],
  });
  expect((await ottla('stop --data-dir secured --timeout 60')).exitCode).toBe(0);
  expect((await ottla('status --data-dir secured')).exitCode).toBe(3);
});
