import { expect, test } from 'vitest';
import { QuietCluster } from './quiet-cluster.ts';

const BROKER_ONLY = 4;

// A stale leader would append in its old leader epoch, at offsets whose records it lost and its followers still have.
test('a restarted broker does not lead until its metadata contains its new registration', async () => {
  const cluster = await QuietCluster.start();
  const { nodes } = cluster;
  const active = nodes.running.get(cluster.activeControllerId)!.quorum!;
  const broker = () => nodes.running.get(BROKER_ONLY)!;
  const leads = (): boolean => {
    const partition = broker().broker?.partitions.find('t', 0);
    return typeof partition === 'object' && partition.isLeader;
  };
  const assignments = [{ partitionIndex: 0, brokerIds: [BROKER_ONLY, 1, 2] }];
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
  void active.controller.createTopics({ topics, validateOnly: false });
  await cluster.until(leads);
  const previousEpoch = active.image.brokers.get(BROKER_ONLY)!.brokerEpoch;

  nodes.crash(BROKER_ONLY, 'power-loss');
  nodes.start(BROKER_ONLY);
  await cluster.until(() => broker().quorum !== null);
  // A pending listener blocks later images, so the metadata stops advancing just before the broker registers.
  const quorum = broker().quorum!;
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => {
    resume = resolve;
  });
  quorum.onImage(() => (quorum.hasCaughtUp ? resumed : undefined));
  await cluster.until(() => active.image.brokers.get(BROKER_ONLY)!.brokerEpoch > previousEpoch);
  await cluster.run(1000);

  expect(quorum.image.topicsByName.get('t')?.partitions.get(0)?.leader).toBe(BROKER_ONLY);
  expect(leads()).toBe(false);
  resume();
  await cluster.until(() => nodes.isWhole);
  expect(broker().broker!.partitions.find('t', 0)).toMatchObject({ isLeader: false });
});
