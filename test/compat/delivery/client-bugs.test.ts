// Shows that what the services in examples/chaos work around also happens on Apache Kafka.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import kafkajs from 'kafkajs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startApacheCluster, startOttlaCluster } from '../../support/clusters/broker-cluster.ts';
import { startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { brokersAt } from '../../support/clusters/user-project.ts';
import { runOrThrow } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { prepareService, startService, TOPICS } from './services.ts';

const java = await prepareJava();
const python = java.kind === 'missing' ? java : await prepareService('librdkafka');

/** With one partition, the leader of `__consumer_offsets` is the coordinator of every group. */
const ONE_COORDINATOR = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' };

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

  test.each([
    ['Apache Kafka', () => startApacheCluster(toolsOf(java), ONE_COORDINATOR)],
    ['Ottla', () => startOttlaCluster(ONE_COORDINATOR)],
  ])('hangs after the group coordinator of %s has stopped, and the service recovers', async (_, start) => {
    const cluster = await start();
    onTestFinished(() => cluster.remove());
    const kafka = new kafkajs.Kafka({ brokers: cluster.bootstrap.split(','), logLevel: kafkajs.logLevel.NOTHING });
    const admin = kafka.admin();
    const producer = kafka.producer({ allowAutoTopicCreation: false });
    onTestFinished(async () => void (await Promise.all([admin.disconnect(), producer.disconnect()])));
    await Promise.all([admin.connect(), producer.connect()]);
    const topics = TOPICS.map(({ name }) => ({ topic: name, numPartitions: 1, replicationFactor: 3 }));
    await admin.createTopics({ topics, waitForLeaders: false });
    const service = startService(toolsOf(python), 'transactional', cluster.bootstrap);
    onTestFinished(() => service.stop('SIGKILL'));
    const handleOrder = async (value: string) => {
      const [sent] = await until(() =>
        producer.send({ topic: 'orders', messages: [{ value }] }).catch(() => undefined),
      );
      await until(async () => {
        const [committed] = await admin.fetchOffsets({ groupId: 'billing', topics: ['orders'] }).catch(() => []);
        return Number(committed?.partitions[0]?.offset) > Number(sent!.baseOffset);
      });
    };
    await handleOrder('1');
    expect(service.output()).not.toContain('ignored its timeout');

    const metadata = await admin.fetchTopicMetadata({ topics: ['__consumer_offsets'] });
    await cluster.stopNode(metadata.topics[0]!.partitions[0]!.leader);
    // The hang needs a Metadata response without that broker, and the one that follows the disconnect may still list it.
    // An invalid amount goes to a topic that is new to the service's producer, which therefore sends another request.
    for (const port of cluster.runningPorts) await until(async () => (await brokersAt(port)).length === 2);
    await handleOrder('invalid');

    expect(service.output()).toContain('ignored its timeout');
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
