// A replica loses data in a cluster of Apache Kafka and Ottla, under a controller of either kind.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { type RunningBroker, startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { ControllerQuorum } from '../../support/clusters/controllers.ts';
import { tearLastBatch } from '../../support/disks/torn-segment.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { clusterIdOf, expectSameBytes, MixedClients } from './mixed-cluster.ts';

const toolchain = await prepareJava();
const properties = { 'broker.heartbeat.interval.ms': '500', 'replica.fetch.backoff.ms': '200' };
const PATIENCE = { timeout: 60_000 };

async function started(starting: Promise<RunningBroker>) {
  const broker = await starting;
  onTestFinished(() => broker.remove());
  return broker;
}

async function connect(broker: RunningBroker) {
  const clients = await MixedClients.connect(broker);
  onTestFinished(() => clients.close());
  return clients;
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('a damaged copy beside Apache Kafka', toolchain), () => {
  test('an Ottla controller elects the complete log, whichever kind of broker has it', async () => {
    const [OTTLA, APACHE] = [2, 3];
    const quorum = await ControllerQuorum.start(['ottla'], null, { 'broker.session.timeout.ms': '9000' });
    onTestFinished(() => quorum.remove());
    const [controller] = quorum.controllers;
    const joining = (nodeId: number) => ({
      joins: { nodeId, clusterId: quorum.clusterId, controllers: controller.address },
      properties,
    });
    const [ottla, apache] = await Promise.all([
      started(startOttla(joining(OTTLA))),
      started(startApacheKafka(toolsOf(toolchain), joining(APACHE))),
    ]);
    const clients = await connect(apache);
    const topics = ['torn-on-ottla', 'torn-on-apache'];
    const configEntries = [{ name: 'min.insync.replicas', value: '2' }];
    const replicaAssignment = [{ partition: 0, replicas: [OTTLA, APACHE] }];
    await clients.admin.createTopics({
      topics: topics.map((topic) => ({ topic, replicaAssignment, configEntries })),
      waitForLeaders: false,
    });
    await clients.untilInSync(...topics);
    for (const topic of topics) await clients.write(topic, 5);
    // The last batches get a leader epoch that is neither the first nor the current one, so a wrong epoch elects a torn log.
    await ottla.stop();
    for (const topic of topics) await clients.untilLeadersAre(topic, APACHE);
    await ottla.restart();
    await clients.untilInSync(...topics);
    for (const topic of [...topics, ...topics]) await clients.write(topic, 5);

    await Promise.all([apache.kill(), ottla.kill()]);
    tearLastBatch(join(ottla.dataPath, 'torn-on-ottla-0'));
    tearLastBatch(join(apache.dataPath, 'torn-on-apache-0'));
    // The JVM starts first, because it can take longer than a session.
    await apache.restart();
    await ottla.restart();

    await clients.untilInSync(...topics);
    for (const topic of topics) {
      await expectSameBytes(ottla, apache, topic);
      await expect.poll(() => clients.admin.fetchTopicOffsets(topic), PATIENCE).toMatchObject([{ high: '15' }]);
    }
    expect(controller.output()).toContain('elected leaders by comparing the logs of their replicas');
  });

  test('under an Apache Kafka controller, an Ottla broker replicates a deleted log again, and then leads', async () => {
    const [APACHE, OTTLA] = [1, 2];
    const apache = await started(startApacheKafka(toolsOf(toolchain), { properties }));
    const joins = { nodeId: OTTLA, clusterId: clusterIdOf(apache), controllers: `127.0.0.1:${apache.controllerPort}` };
    const ottla = await started(startOttla({ joins, properties }));
    const clients = await connect(apache);
    await clients.createTopic('orders', [OTTLA, APACHE]);
    await clients.untilInSync('orders');
    const values = await clients.write('orders', 10);

    await ottla.stop();
    await clients.untilLeadersAre('orders', APACHE);
    rmSync(join(ottla.dataPath, 'orders-0'), { recursive: true });
    await ottla.restart();

    await clients.untilInSync('orders');
    expect(ottla.output()).toContain('logs are missing or shorter');
    await expect.poll(() => clients.partitionsOf('orders'), PATIENCE).toMatchObject([{ offlineReplicas: [] }]);
    await clients.electPreferredLeaders(apache);
    await clients.untilLeadersAre('orders', OTTLA);
    expect(await clients.read('orders', values.length)).toEqual(values);
  });
});
