// Shows that what the services in examples/chaos work around also happens on Apache Kafka.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startApacheCluster, startOttlaCluster } from '../../support/clusters/broker-cluster.ts';
import { startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { runOrThrow } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { prepareService } from './services.ts';

const java = await prepareJava();
const python = java.kind === 'missing' ? java : await prepareService('librdkafka');

describe.skipIf(python.kind === 'missing')(suiteTitle('librdkafka', python), () => {
  test.each([
    ['Apache Kafka', () => startApacheKafka(toolsOf(java))],
    ['Ottla', () => startOttla()],
  ])('cannot add offsets to a transaction after it has bootstrapped again from %s', async (_, start) => {
    const broker = await start();
    onTestFinished(() => broker.remove());
    const program = join(import.meta.dirname, 'offsets_after_disconnect.py');
    const outcomeOf = (...args: string[]) => runOrThrow(toolsOf(python)[0], [program, broker.bootstrap, ...args]);

    expect(await outcomeOf('none', '60')).toBe('committed\ncommitted\n');
    expect(await outcomeOf('rebootstrap', '5')).toBe('committed\nhangs\n');
  });
});

describe.skipIf(java.kind === 'missing')(suiteTitle('kafkajs', java), () => {
  test.each([
    ['Apache Kafka', () => startApacheCluster(toolsOf(java), {})],
    ['Ottla', () => startOttlaCluster({})],
  ])('drops records whose leader moves to a broker of %s that has already responded', async (_, start) => {
    const cluster = await start();
    onTestFinished(() => cluster.remove());
    const kafka = new kafkajs.Kafka({ brokers: cluster.bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING });
    const admin = kafka.admin();
    // With this backoff, broker 1 responds before the retry even on a busy machine.
    const producer = kafka.producer({
      idempotent: true,
      allowAutoTopicCreation: false,
      retry: { initialRetryTime: 3000 },
    });
    onTestFinished(async () => void (await Promise.all([admin.disconnect(), producer.disconnect()])));
    await Promise.all([admin.connect(), producer.connect()]);
    const topic = 'paid';
    const endOffsets = () =>
      until(async () =>
        (await admin.fetchTopicOffsets(topic).catch(() => undefined))
          ?.sort((a, b) => a.partition - b.partition)
          .map(({ high }) => Number(high)),
      );
    const sendToBoth = () => producer.send({ topic, messages: [0, 1].map((partition) => ({ partition, value: '1' })) });
    const replicaAssignment = [0, 1].map((partition) => ({ partition, replicas: [partition + 1] }));
    await admin.createTopics({ topics: [{ topic, replicaAssignment }], waitForLeaders: false });
    await until(() => [1, 2].every((id) => existsSync(join(cluster.places.get(`data ${id}`)!, `paid-${id - 1}`))));
    await endOffsets();
    await sendToBoth();

    await admin.alterPartitionReassignments({
      topics: [{ topic, partitionAssignment: [{ partition: 1, replicas: [1] }] }],
    });
    await until(() => !existsSync(join(cluster.places.get('data 2')!, 'paid-1')));
    await sendToBoth();

    expect(await endOffsets()).toEqual([2, 1]);
  });
});
