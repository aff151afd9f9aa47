// A record that a local cluster acknowledged with acks=1 survives the stop of the whole cluster. STOP_ROUNDS sets the number of stops of each kind.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Broker, connect } from '../../src/index.ts';
import { RawConnection } from '../support/clients/raw-client.ts';
import { ProcessCluster } from '../support/clusters/process-cluster.ts';
import { batchOf } from '../support/disks/logs.ts';
import { temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const rounds = Number(process.env['STOP_ROUNDS'] ?? 1);
const topic = 'orders';
const PARTITIONS = 6;
const REQUESTS_MAX = 20_000;

/** Writes to every partition through every broker, as stale clients would, until the brokers have gone. */
function writeUntilStopped(bootstrapServers: string, acknowledged: string[]) {
  const prefix = acknowledged.length;
  const writers = bootstrapServers.split(',').map(async (address) => {
    const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(address.split(':')[1]) });
    for (let count = 0; count < REQUESTS_MAX; count++) {
      const textOf = (index: number) => `${prefix} ${address} ${count} ${index}`;
      const partitionData = Array.from({ length: PARTITIONS }, (_, index) => ({
        index,
        records: batchOf([textOf(index)], { nowMs: Date.now() }),
      }));
      const body = { acks: 1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData }] };
      const response = await connection.send({ api: 'Produce', version: 9, body });
      if (response.body === undefined) break;
      const written = response.body.responses[0].partitionResponses.filter(({ errorCode }) => errorCode === 0);
      acknowledged.push(...written.map(({ index }) => textOf(index)));
      if (written.length === 0) await sleep(2);
    }
    connection.close();
  });
  return Promise.all(writers);
}

async function expectStored(kafka, acknowledged: string[]) {
  // A new leader's high watermark reaches the end of its log only when its followers have fetched.
  const markers = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, value: 'end' }));
  await kafka.produce(topic, markers);
  const stored = new Set();
  for (const { partition } of markers)
    for (const record of await kafka.records(topic, { partition })) stored.add(record.text());
  const lost = acknowledged.filter((value) => !stored.has(value));
  expect(lost.length, `lost of ${acknowledged.length}`).toBe(0);
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

test.each([
  ['Ctrl-C', (cluster) => cluster.stopGroup('SIGINT')],
  [
    'the loss of the supervisor',
    async (cluster) => {
      const pids = [1, 2, 3].map((nodeId) => cluster.processId(nodeId));
      process.kill(cluster.supervisorProcessId, 'SIGKILL');
      await until(() => !pids.some(isRunning));
      await cluster.stop();
    },
  ],
])('no acknowledged record is lost at %s', { timeout: 120_000 * rounds }, async (_, stop) => {
  const folder = temporaryFolder('cluster-stop');
  onTestFinished(folder.remove);
  const cluster = await ProcessCluster.start(join(folder.path, 'data'), 3, '--topic', `${topic}:${PARTITIONS}:3`);
  onTestFinished(async () => void (await cluster.stop()));
  const acknowledged = [];
  for (let round = 0; round < rounds; round++) {
    const count = acknowledged.length;
    const writing = writeUntilStopped(cluster.bootstrap, acknowledged);
    await until(() => acknowledged.length > count + 200);
    await stop(cluster);
    await writing;
    await cluster.start();
  }
  await expectStored(await connect(cluster.bootstrap), acknowledged);
});

test.each(['pause', 'isolate'])('Cluster.stop() loses no record after %s() of a follower', async (disruption) => {
  const folder = temporaryFolder('cluster-stop');
  onTestFinished(folder.remove);
  const topics = [{ name: topic, partitions: PARTITIONS, replicas: 3 }];
  const start = async () => {
    const started = await Broker.start({ brokers: 3, port: 0, dataDir: folder.path, topics });
    onTestFinished(() => started.stop());
    return started;
  };
  const cluster = await start();
  const acknowledged = [];
  const writing = writeUntilStopped(cluster.bootstrapServers, acknowledged);
  await until(() => acknowledged.length > 100);
  await cluster[disruption](cluster.nodeIds.find((nodeId) => nodeId !== cluster.controllerId));
  const count = acknowledged.length;
  await until(() => acknowledged.length > count + 100);
  await cluster.stop();
  await writing;
  await expectStored(await start(), acknowledged);
});
