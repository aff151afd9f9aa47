// A record that a local cluster acknowledged survives the stop of the whole cluster, with acks=1 too, and an idempotent one
// is stored once. STOP_ROUNDS sets the number of stops of each kind.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Broker, connect } from '../../src/index.ts';
import { RawConnection } from '../support/clients/raw-client.ts';
import { ProcessCluster } from '../support/clusters/process-cluster.ts';
import { batchOf } from '../support/disks/logs.ts';
import { temporaryFolder } from '../support/processes.ts';
import { until } from '../support/until.ts';

const rounds = Number(process.env['STOP_ROUNDS'] ?? 2);
const topic = 'orders';
const PARTITIONS = 6;
const REQUESTS_MAX = 20_000;

interface Writes {
  readonly acknowledged: string[];
  /** Each partition's last acknowledged sequence. Only an idempotent producer has them. */
  readonly sequences?: number[];
}

/** Writes to every partition through every broker, as stale clients would, until the brokers have gone. */
function writeUntilStopped(bootstrapServers: string, { acknowledged, sequences }: Writes) {
  const prefix = acknowledged.length;
  const writers = bootstrapServers.split(',').map(async (address) => {
    const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(address.split(':')[1]) });
    // The last batches are sent again, as if the stop had lost their responses.
    const next = [...(sequences ?? [])];
    for (let count = 0; count < REQUESTS_MAX; count++) {
      const textOf = (index: number) =>
        sequences ? `idempotent ${next[index]} ${index}` : `${prefix} ${address} ${count} ${index}`;
      const partitionData = Array.from({ length: PARTITIONS }, (_, index) => {
        const producer = sequences && { producerId: 7, producerEpoch: 0, baseSequence: next[index] };
        return { index, records: batchOf([textOf(index)], { ...producer, nowMs: Date.now() }) };
      });
      const body = { acks: sequences ? -1 : 1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData }] };
      const response = await connection.send({ api: 'Produce', version: 9, body });
      if (response.body === undefined) break;
      const written = response.body.responses[0].partitionResponses.filter(({ errorCode }) => errorCode === 0);
      acknowledged.push(...written.map(({ index }) => textOf(index)));
      if (sequences) {
        for (const { index } of written) sequences[index] = Math.max(sequences[index], next[index]++);
        // Another broker may have been the leader meanwhile.
        for (const [index, sequence] of sequences.entries()) next[index] = Math.max(next[index], sequence);
      }
      if (written.length === 0) await sleep(2);
    }
    connection.close();
  });
  return Promise.all(writers);
}

async function expectStoredOnce(kafka, acknowledged: string[]) {
  // A new leader's high watermark reaches the end of its log only when its followers have fetched.
  const markers = Array.from({ length: PARTITIONS }, (_, partition) => ({ partition, value: `end ${partition}` }));
  await kafka.produce(topic, markers);
  const texts = [];
  for (const { partition } of markers)
    for (const record of await kafka.records(topic, { partition })) texts.push(record.text());
  const stored = new Set(texts);
  const lost = acknowledged.filter((value) => !stored.has(value));
  expect(lost.length, `lost of ${acknowledged.length}`).toBe(0);
  expect(texts.length - stored.size, 'duplicates').toBe(0);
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
])('no acknowledged record is lost or repeated at %s', { timeout: 120_000 * rounds }, async (_, stop) => {
  const folder = temporaryFolder('cluster-stop');
  onTestFinished(folder.remove);
  const cluster = await ProcessCluster.start(join(folder.path, 'data'), 3, '--topic', `${topic}:${PARTITIONS}:3`);
  onTestFinished(async () => void (await cluster.stop()));
  const producers: Writes[] = [{ acknowledged: [] }, { acknowledged: [], sequences: Array(PARTITIONS).fill(0) }];
  for (let round = 0; round < rounds; round++) {
    const counts = producers.map(({ acknowledged }) => acknowledged.length);
    const writing = Promise.all(producers.map((writes) => writeUntilStopped(cluster.bootstrap, writes)));
    await until(() => producers.every(({ acknowledged }, index) => acknowledged.length > counts[index] + 200));
    await stop(cluster);
    await writing;
    await cluster.start();
  }
  const acknowledged = producers.flatMap((writes) => writes.acknowledged);
  await expectStoredOnce(await connect(cluster.bootstrap), acknowledged);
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
  const writing = writeUntilStopped(cluster.bootstrapServers, { acknowledged });
  await until(() => acknowledged.length > 100);
  await cluster[disruption](cluster.nodeIds.find((nodeId) => nodeId !== cluster.controllerId));
  const count = acknowledged.length;
  await until(() => acknowledged.length > count + 100);
  await cluster.stop();
  await writing;
  await expectStoredOnce(await start(), acknowledged);
});
