// Runs `ottla broker` against `ottla --brokers 3`. The commands are given only the address of broker 1.

import { join } from 'node:path';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '../../src/index.ts';
import { clientCli, outputOf } from '../support/clients/client-cli.ts';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { startTestkit } from '../support/clusters/front-ends.ts';
import { ProcessCluster } from '../support/clusters/process-cluster.ts';
import { run, temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const ONE_PER_PARTITION = [0, 1, 2].map((partition) => ({ partition, value: 'a' }));

const ottla = (...args: string[]) => run(process.execPath, [ottlaMainPath(), ...args]);

function commandsAt(bootstrapServers: string) {
  const first = bootstrapServers.split(',')[0]!;
  const cli = clientCli('--bootstrap', first);
  const ok = (line: string) => outputOf(cli(`broker ${line}`));
  const states = async (): Promise<string> =>
    JSON.parse(await ok('list --json'))
      .map(({ state }) => state)
      .join(' ');
  return { first, cli, ok, untilStates: (wanted: string) => until(states, (actual) => actual === wanted) };
}

test('a client loses nothing across a kill, a restart and a pause, and ephemeral data survives', async () => {
  const topics = [
    { name: 'orders', partitions: 3, replicas: 3 },
    { name: 'solo', partitions: 3, replicas: 1 },
  ];
  const kafka = await startTestkit('processes', { topics });
  const { first, cli, ok, untilStates } = commandsAt(kafka.bootstrapServers);
  const producer = new Kafka({
    brokers: kafka.bootstrapServers.split(','),
    logLevel: logLevel.NOTHING,
    requestTimeout: 2000,
    enforceRequestTimeout: true,
    retry: { retries: 1000, maxRetryTime: 300 },
  }).producer({ createPartitioner: Partitioners.DefaultPartitioner, metadataMaxAge: 1000 });
  onTestFinished(() => producer.disconnect());
  await producer.connect();
  const sent: string[] = [];
  // kafkajs can drop records if one call has several partitions and a leader moves.
  const send = async (step: string) => {
    for (const partition of [0, 1, 2]) {
      const value = `${step} ${partition}`;
      await producer.send({ topic: 'orders', messages: [{ partition, value }] });
      sent.push(value);
    }
  };
  // kafkajs fails every metadata refresh while any topic that it has used lacks a leader, so it never sees this one.
  await kafka.produce('solo', ONE_PER_PARTITION);
  await send('before');

  const processId = kafka.processId(1);
  await ok('kill 1');
  await send('killed');
  await untilStates('down running running');
  expect(await cli('broker pause 1')).toMatchObject({ exitCode: 5, stderr: expect.stringContaining('it is down') });
  expect(await cli('broker kill 4')).toMatchObject({ exitCode: 3, stderr: expect.stringContaining('are 1, 2, 3') });
  expect(await ottla('status', '--bootstrap', first)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('1 (down), 2 (process'),
  });
  await ok('restart 1');
  expect(kafka.processId(1)).toBe(processId);
  expect(await kafka.records('solo')).toHaveLength(3);
  await until(
    () => kafka.topic('orders'),
    ({ partitions }) => partitions.every(({ isr }) => isr.length === 3),
  );

  // A new connection prefers broker 1, so it has to notice the pause by itself.
  const remote = await connect(kafka.bootstrapServers);
  await remote.pause(1);
  expect((await remote.topics()).map(({ name }) => name)).toEqual(['orders', 'solo']);
  await send('paused');
  await untilStates('paused running running');
  await ok('heal 1');
  await ok('restart 1');
  await send('after');
  // A retry after a timeout may duplicate a record, because this producer is not idempotent.
  expect(new Set((await kafka.records('orders')).map((record) => record.text()))).toEqual(new Set(sent));
  expect(await kafka.records('solo')).toHaveLength(3);

  for (const line of ['kill 1', 'kill 2', 'recover', 'isolate 2', 'pause 3', 'recover']) await ok(line);
  expect((await kafka.topic('orders')).partitions.map(({ isr }) => isr.length)).toEqual([3, 3, 3]);

  await ok('pause 1');
  await ok('isolate 2');
  for (const action of ['kill', 'restart', 'pause', 'isolate']) {
    expect(await cli(`broker ${action} 3`)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(/last reachable broker.*Restart or heal another/),
    });
  }
  expect(await ottla('stop', '--bootstrap', first)).toMatchObject({ exitCode: 0 });
  expect(kafka.output()).not.toMatch(/shutdown timed out; killing|a broker exited/);
});

test('only a real crash is restarted, and Ctrl-C stops a cluster with a broker that is down', async () => {
  const folder = temporaryFolder('broker-command');
  onTestFinished(folder.remove);
  const cluster = await ProcessCluster.start(join(folder.path, 'data'), 3, '--topic', 'solo:3:1');
  onTestFinished(async () => void (await cluster.stop()));
  const { ok, untilStates } = commandsAt(cluster.bootstrap);
  const kafka = await connect(cluster.bootstrap);
  await kafka.produce('solo', ONE_PER_PARTITION);

  await ok('kill 1');
  await ok('pause 2');
  await cluster.kill(1, 2);
  await untilStates('down running running');
  await ok('restart 1');
  expect(await kafka.records('solo')).toHaveLength(3);

  await ok('kill 3');
  await ok('pause 2');
  expect(await cluster.stopGroup('SIGINT')).toBe(0);
  expect(cluster.output()).not.toContain('shutdown timed out; killing');
});
