// Java's and librdkafka's idempotent producers retry pipelined requests after a clean restart or a timeout. Each record must be stored
// once, and no producer may fail or stall. RESTART_ROUNDS sets the number of restarts of the whole cluster, and a shard runs 20.

import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker, type Cluster } from '../../src/index.ts';
import {
  expectAllOnce,
  kafkajsClient,
  type Load,
  PARTITIONS,
  type ScriptedLoad,
  scriptedJavaLoads,
  scriptedLibrdkafkaLoads,
} from '../support/clients/cluster-loads.ts';
import { RawConnection } from '../support/clients/raw-client.ts';
import { ProcessCluster } from '../support/clusters/process-cluster.ts';
import { temporaryFolder } from '../support/processes.ts';
import { prepareJava, preparePython, suiteTitle, toolsOf } from '../support/toolchain.ts';
import { until } from '../support/until.ts';

const java = await prepareJava();
const python = await preparePython();
const both = java.kind === 'missing' ? java : python;
const restarts = Number(process.env['RESTART_ROUNDS'] ?? 4);
/** A producer counts as stalled after this time. A passing test never waits for it. */
const PATIENCE_MS = 60_000;

function startProducers(client: 'Java' | 'librdkafka', bootstrap: string, topics: string[], ...settings: string[]) {
  const all = [`bootstrap.servers=${bootstrap}`, ...settings];
  const loads =
    client === 'Java'
      ? scriptedJavaLoads(toolsOf(java), topics, all)
      : scriptedLibrdkafkaLoads(toolsOf(python).python, topics, all);
  onTestFinished(loads[0]!.kill);
  return loads;
}

/** Waits until each producer has `count` acknowledgements. Fails if one gives up or stalls. */
async function untilAcknowledged(loads: readonly Load[], count: number): Promise<void> {
  const giveUp = AbortSignal.timeout(PATIENCE_MS);
  const waiting = () => loads.filter(({ acknowledged }) => acknowledged.length < count);
  await Promise.race([until(() => giveUp.aborted || waiting().length === 0), ...loads.map(({ ended }) => ended)]);
  const stalled = waiting().map(({ topic }) => topic);
  expect(stalled, `stalled producers:\n${waiting()[0]?.said()}\n`).toEqual([]);
}

describe.skipIf(both.kind === 'missing')(suiteTitle('ottla --brokers 3 under load', both), () => {
  const timeout = (restarts + 5) * PATIENCE_MS;

  test(`stores each record once across ${restarts} restarts with SIGTERM`, { timeout }, async () => {
    const topicsOf = (client: string) => [1, 2, 3, 4].map((number) => `${client}-${number}`);
    const topics = [...topicsOf('java'), ...topicsOf('librdkafka')];
    const wanted = topics.flatMap((topic) => ['--topic', `${topic}:${PARTITIONS}:3:min.insync.replicas=2`]);
    const folder = temporaryFolder('retried-writes');
    onTestFinished(folder.remove);
    const cluster = await ProcessCluster.start(join(folder.path, 'data'), 3, ...wanted);
    onTestFinished(async () => void (await cluster.stop()));

    const loads = [
      ...startProducers('Java', cluster.bootstrap, topicsOf('java')),
      // librdkafka forgets every broker that a response omits, so it should ask for metadata while the brokers stop.
      // It sends those requests first, so any more than a busy machine can serve would block its other requests for good.
      ...startProducers(
        'librdkafka',
        cluster.bootstrap,
        topicsOf('librdkafka'),
        'topic.metadata.refresh.interval.ms=20',
      ),
    ];
    let sentCount = 0;
    const sending = setInterval(() => {
      // Each producer keeps to one partition, so that several of its batches are in flight there.
      for (const [index, load] of loads.entries()) load.send(index % PARTITIONS, String(sentCount));
      sentCount++;
    }, 2);
    onTestFinished(() => clearInterval(sending));
    // The count includes records that are yet to be sent, so earlier acknowledgements cannot reach it.
    const advance = () => untilAcknowledged(loads, sentCount + 100);

    await advance();
    for (let restart = 1; restart <= restarts; restart++) {
      expect(await cluster.stop('SIGTERM'), cluster.output().slice(-3000)).toBe(0);
      await cluster.start();
      await advance();
    }

    clearInterval(sending);
    await untilAcknowledged(loads, sentCount);
    for (const load of loads) {
      await load.stop();
      await expectAllOnce(kafkajsClient(cluster.bootstrap), load);
    }
  });
});

describe.skipIf(both.kind === 'missing')(suiteTitle('two brokers with a paused follower', both), () => {
  const topic = 'orders';
  const VALUES = ['r0', 'r1', 'r2', 'r3', 'r4'];
  /** Broker 1 is the only controller, so it must be the one that keeps running. */
  const [LEADER, FOLLOWER] = [1, 2];

  /** Pauses the follower once r0 is acknowledged, so that the producer already has its ID and its connection. */
  async function start(client: 'Java' | 'librdkafka', settings: string[], config = {}) {
    const topics = [{ name: topic, partitions: 2, replicas: 2, configs: { 'min.insync.replicas': 2 } }];
    const cluster = await Broker.start({ brokers: 2, port: 0, ephemeral: true, topics, config });
    onTestFinished(() => cluster.stop());
    const { partition } = (await cluster.topic(topic)).partitions.find(({ leader }) => leader === LEADER)!;
    const [load] = startProducers(client, cluster.bootstrapServers, [topic], ...settings);
    load!.send(partition, 'r0');
    await untilAcknowledged([load!], 1);
    await cluster.pause(FOLLOWER);
    return { cluster, partition, load: load! };
  }

  /** The pause exceeds the clients' linger time, so that each record has its own request. */
  async function sendSeparately(load: ScriptedLoad, partition: number, values: readonly string[]): Promise<void> {
    for (const value of values) {
      load.send(partition, value);
      await sleep(40);
    }
  }

  async function expectStoredOnce(cluster: Cluster, load: Load): Promise<void> {
    await load.stop();
    const records = await cluster.records(topic, { atLeast: VALUES.length, timeoutMs: PATIENCE_MS });
    expect(
      records.map(({ value }) => String(value)),
      load.said(),
    ).toEqual(VALUES);
  }

  test.for([
    ["Java's producer", 'Java', []],
    ["Java's transaction", 'Java', ['transactional.id=writer']],
    ["librdkafka's producer", 'librdkafka', []],
  ])(
    'the requests in flight of %s are stored once after a clean restart of the leader',
    async ([, client, settings]) => {
      const { cluster, partition, load } = await start(client, settings);
      await sendSeparately(load, partition, VALUES.slice(1));
      // A follower in the ISR would take over, and the old leader would then truncate the records.
      await until(async () => (await cluster.topic(topic)).partitions[partition]!.isr.length === 1);

      await cluster.restart(LEADER);
      await cluster.heal(FOLLOWER);
      await untilAcknowledged([load], VALUES.length);
      await expectStoredOnce(cluster, load);
    },
  );

  test('the records that librdkafka sent after one that times out are stored once', async () => {
    // The follower stays in the ISR, or else the leader would refuse the later records.
    const config = { 'broker.session.timeout.ms': 300_000, 'replica.lag.time.max.ms': 300_000 };
    const { cluster, partition, load } = await start('librdkafka', ['message.timeout.ms=8000'], config);
    load.send(partition, 'r1');
    await sleep(5000);
    await sendSeparately(load, partition, VALUES.slice(2));

    // When r1 times out, librdkafka sends the others again with a new epoch, so their sequence numbers reveal no duplicate.
    const port = Number(cluster.bootstrapServers.split(',')[LEADER - 1]!.split(':')[1]);
    const connection = await RawConnection.open({ host: '127.0.0.1', port });
    onTestFinished(() => connection.close());
    const body = { topics: [{ name: topic, partitionIndexes: [partition] }] };
    await until(
      () => connection.send({ api: 'DescribeProducers', version: 0, body }, PATIENCE_MS),
      (response) => response.body.topics[0].partitions[0].activeProducers[0].producerEpoch > 0,
    );

    await cluster.heal(FOLLOWER);
    await expectStoredOnce(cluster, load);
  });
});
