// Follows Kafka's quickstart with Ottla's versions of its commands, and covers what needs signals or concurrent processes.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { freePortRow, type RunningProcess, run, startProcess, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

vi.setConfig({ testTimeout: 90_000, hookTimeout: 90_000 });

const folder = temporaryFolder('quickstart');
const port = await freePortRow(2);
const address = `127.0.0.1:${port}`;
const place = { cwd: folder.path, env: { ...process.env, LOG_DIR: 'logs' } };
const argsOf = (line: string) => [ottlaMainPath(), ...line.split(' ')];
const ottla = (line: string, input = '') => run(process.execPath, argsOf(line), { ...place, input });
const PRODUCER = `kafka-console-producer.sh --broker-list ${address}`;
const CONSUMER = `kafka-console-consumer.sh --bootstrap-server ${address}`;
const shown = (program: RunningProcess, text: string) => until(program.output, (output) => output.includes(text));
let broker: RunningProcess;

function start(line: string): RunningProcess {
  const program = startProcess(process.execPath, argsOf(line), { ...place, stdin: true });
  onTestFinished(() => program.stop('SIGKILL'));
  return program;
}

beforeAll(async () => {
  const settings = `process.roles=broker,controller
node.id=1
log.dirs=data
listeners=PLAINTEXT://${address},CONTROLLER://127.0.0.1:${port + 1}
controller.listener.names=CONTROLLER
controller.quorum.bootstrap.servers=127.0.0.1:${port + 1}
offsets.topic.replication.factor=1
group.initial.rebalance.delay.ms=0`;
  writeFileSync(join(folder.path, 'server.properties'), settings);
  const id = (await ottla('kafka-storage random-uuid')).stdout.trim();
  const format = `kafka-storage format --standalone -t ${id} -c server.properties`;
  expect(await ottla(format)).toMatchObject({ exitCode: 0 });
  expect(await ottla(format)).toMatchObject({ exitCode: 1 });
  expect((await ottla('kafka-storage info -c server.properties')).stdout).toContain(`{cluster.id=${id}, `);
  broker = startProcess(
    process.execPath,
    argsOf('kafka-server-start server.properties --override num.partitions=2'),
    place,
  );
});

afterAll(async () => {
  await broker.stop();
  folder.remove();
});

test('a consumer waits for its topic, and commits at Ctrl-C', async () => {
  const consumer = start(`${CONSUMER} --topic late --group g --consumer-property allow.auto.create.topics=false`);
  await shown(consumer, 'does not exist yet');
  const producer = start(`${PRODUCER} --topic late`);
  producer.child.stdin!.write('first\n');
  await shown(consumer, 'first\n');
  await Promise.all([consumer.stop('SIGINT'), producer.stop('SIGINT')]);
  expect([consumer.child.signalCode, producer.child.signalCode]).toEqual(['SIGINT', 'SIGINT']);
  expect(consumer.output()).toContain('Processed a total of 1 messages');
  await ottla(`${PRODUCER} --topic late`, 'second\nthird\n');
  for (const stdout of ['second\n', 'third\n']) {
    expect(await ottla(`${CONSUMER} --topic late --group g --max-messages 1`)).toMatchObject({ exitCode: 0, stdout });
  }
});

test('a pattern follows created and deleted topics without repeating records', async () => {
  await ottla(`${PRODUCER} --topic p-a`, '<1>\n');
  const consumer = start(`${CONSUMER} --whitelist p-(?!x).* --from-beginning --max-messages 3`);
  await shown(consumer, '<1>');
  await ottla(`${PRODUCER} --topic p-x`, '<0>\n');
  await ottla(`${PRODUCER} --topic p-b`, '<2>\n');
  await shown(consumer, '<2>');
  await ottla(`kafka-topics --bootstrap-server ${address} --delete --topic p-b`);
  await ottla(`${PRODUCER} --topic p-b`, '<3>\n');
  expect(await consumer.exited).toBe(0);
  expect(consumer.output().match(/<\d>/g)).toEqual(['<1>', '<2>', '<3>']);
});

test('a refused line fails the producer, and the other lines are written once', async () => {
  const settings = [
    'max.request.size=9000000',
    'partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner',
  ];
  const flags = settings.map((setting) => `--producer-property ${setting}`).join(' ');
  const produced = await ottla(`${PRODUCER} --topic big ${flags}`, `a\n${'x'.repeat(2e6)}\nb\nc\n`);
  expect(produced).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('line 2') });
  const { stdout } = await ottla(
    `${CONSUMER} --topic big --max-messages 3 --property print.partition=true --consumer-property auto.offset.reset=by_duration:PT1H`,
  );
  expect(stdout.trim().split('\n').sort()).toEqual(['Partition:0\ta', 'Partition:0\tb', 'Partition:1\tc']);
});

test.each([
  ['transactional.id=a', PRODUCER],
  ['partitioner.class=com.example.Own', PRODUCER],
  ['group.instance.id=a', CONSUMER],
  ['auto.offset.reset=none', CONSUMER],
])('%s fails by name', async (setting, tool) => {
  const result = await ottla(`${tool} --topic t --command-property ${setting}`);
  expect(result).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(setting.split('=')[0]!) });
});

test('a consumer outlives the restart of the broker as a daemon', async () => {
  await ottla(`${PRODUCER} --topic kept`, '<1>\n');
  const consumer = start(`${CONSUMER} --topic kept --from-beginning --max-messages 2`);
  await shown(consumer, '<1>');
  await broker.stop('SIGKILL');
  onTestFinished(async () => void (await ottla('stop --data-dir data')));
  expect(await ottla('kafka-server-start.sh -daemon server.properties')).toMatchObject({ exitCode: 0 });
  await ottla(`${PRODUCER} --topic kept`, '<2>\n');
  expect(await consumer.exited).toBe(0);
  expect(consumer.output().match(/<\d>/g)).toEqual(['<1>', '<2>']);
  expect(readFileSync(join(folder.path, 'logs/kafkaServer.out'), 'utf8')).toContain(address);
});
