// The output that health checks and other scripts search for. test/compat/tools compares it with that of the official tools.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { runTool } from '../../../src/cli/kafka-tools/run-tool.ts';
import { namesKafkaTool } from '../../../src/cli/kafka-tools/tool-names.ts';
import { Broker } from '../../../src/index.ts';
import { freePort, temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('script-words');
const impatient = join(folder.path, 'impatient.properties');
let broker: Broker;

beforeAll(async () => {
  writeFileSync(impatient, 'default.api.timeout.ms=500');
  broker = await Broker.start({
    port: 0,
    dataDir: join(folder.path, 'data'),
    authorizer: ({ resourceName }) => resourceName !== 'secret',
  });
  await run('kafka-topics @ --create --topic orders');
  await run('kafka-topics @ --create --topic keyed --config cleanup.policy=compact');
});

afterAll(async () => {
  await broker.stop();
  folder.remove();
});

/** `@` stands for the flag with the broker's address. */
async function run(line: string, address = broker.bootstrapServers) {
  const [stdout, stderr] = [new PassThrough(), new PassThrough()];
  const printed = [text(stdout), text(stderr)];
  const args = line.replace('@', `--bootstrap-server ${address}`).split(' ');
  const exitCode = await runTool(args, { stdin: Readable.from([Buffer.from('a\n')]), stdout, stderr });
  stdout.end();
  stderr.end();
  return { exitCode, stdout: await printed[0], stderr: await printed[1] };
}

test('kafka-cluster api-versions prints what the older command prints', async () => {
  const result = await run('kafka-cluster.sh api-versions @');
  expect(result).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('-> (\n\tProduce(0): ') });
  expect(result).toEqual(await run('kafka-broker-api-versions @'));
});

test('only the older command succeeds if no advertised address responds', async () => {
  const port = await freePort();
  const config = { 'advertised.listeners': `PLAINTEXT://127.0.0.1:${await freePort()}` };
  const hidden = await Broker.start({ port, config, dataDir: join(folder.path, 'hidden') });
  onTestFinished(() => hidden.stop());
  const address = `127.0.0.1:${port}`;
  expect(await run('kafka-broker-api-versions @', address)).toMatchObject({ exitCode: 0 });
  expect(await run(`kafka-cluster api-versions @ -c ${impatient}`, address)).toMatchObject({ exitCode: 1, stdout: '' });
});

test.each([
  ['--status', /^LeaderId: {15}1\n.*^MaxFollowerLag: {9}0\n.*^CurrentVoters: {10}\[\{"id": 1\b/ms],
  ['--replication', /\tStatus\t\n1 {5}\t\S{22}\t\d+ +\t0 {2}\t\d{13} +\t\d{13} +\tLeader\t\n$/],
  ['--replication --human-readable', /\t\d{1,5} ms ago +\tLeader/],
])('kafka-metadata-quorum describe %s', async (flags, pattern) => {
  const result = await run(`kafka-metadata-quorum @ describe ${flags}`);
  expect(result).toEqual({ exitCode: 0, stdout: expect.stringMatching(pattern), stderr: '' });
});

test.each([
  ['kafka-cluster @ api-versions', '--bootstrap-server must come after "api-versions"'],
  ['kafka-metadata-quorum describe --status @', '--bootstrap-server must come before "describe"'],
  ['kafka-metadata-quorum @ add-controller', "Apache Kafka's own script"],
  ['zkCli.sh -server localhost:2181', 'ottla cluster'],
  ['zkCleanup.sh -n 3', 'Remove this step'],
  ['zkTxnLogToolkit.sh -d log.1', 'does not implement zkTxnLogToolkit'],
])('%s fails with advice', async (line, advice) => {
  expect(namesKafkaTool(line.split(' ')[0]!)).toBe(true);
  expect(await run(line)).toEqual({ exitCode: 1, stdout: '', stderr: expect.stringContaining(advice) });
});

test.each([
  ['kafka-console-producer @ --topic secret', 1, 'stderr', 'errors.TopicAuthorization'],
  ['kafka-console-producer @ --topic keyed', 1, 'stderr', 'InvalidRecord'],
  [
    'kafka-console-producer @ --topic orders --command-property max.request.size=9',
    1,
    'stderr',
    'errors.RecordTooLarge',
  ],
  ['kafka-console-consumer @ --topic secret', 1, 'stderr', 'errors.TopicAuthorization'],
  ['kafka-console-consumer @ --topic orders --group secret', 1, 'stderr', 'errors.GroupAuthorization'],
  ['kafka-console-consumer @ --topic orders --timeout-ms 1', 0, 'stderr', 'errors.Timeout'],
  ['kafka-topics @ --create --topic secret --replication-factor 3', 1, 'stderr', 'errors.InvalidReplicationFactor'],
  ['kafka-configs @ --alter --topic secret --add-config retention.ms=1', 1, 'stderr', 'errors.TopicAuthorization'],
  ['kafka-consumer-groups @ --describe --group secret', 0, 'stdout', 'errors.GroupAuthorization'],
] as const)('%s exits with %i, and %s names %sException', async (line, exitCode, stream, name) => {
  const exception = expect.stringContaining(`org.apache.kafka.common.${name}Exception: `);
  expect(await run(line)).toMatchObject({ exitCode, [stream]: exception });
});

test('the console producer names the exception of a write that it gave up retrying', async () => {
  await broker.fault({ api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS', times: 'always' });
  const stderr = expect.stringContaining('errors.NotEnoughReplicasException: ');
  const line = 'kafka-console-producer @ --topic orders --command-property delivery.timeout.ms=3000';
  expect(await run(line)).toMatchObject({ exitCode: 1, stderr });
});

test('kafka-reassign-partitions names the exception on standard output', async () => {
  const file = join(folder.path, 'moves.json');
  writeFileSync(file, '{"version":1,"partitions":[{"topic":"missing","partition":0,"replicas":[1]}]}');
  const result = await run(`kafka-reassign-partitions @ --execute --reassignment-json-file ${file}`);
  expect(result).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('UnknownTopicOrPartitionException: ') });
});
