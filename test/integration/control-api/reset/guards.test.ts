/** A reset that is refused, or a step of it that comes too late, deletes nothing. */

import { expect, onTestFinished, test, vi } from 'vitest';
import { systemRandom } from '../../../../src/base/system.ts';
import { Broker, connect } from '../../../../src/index.ts';
import { startBroker } from '../../../../src/local/embedded-start.ts';
import { ClientHold } from '../../../../src/toolkit/control-api/reset/client-hold.ts';
import { finishReset } from '../../../../src/toolkit/control-api/reset/finish-reset.ts';
import { HeldCluster } from '../../../../src/toolkit/control-api/reset/held-cluster.ts';
import { restoreLogs } from '../../../../src/toolkit/control-api/reset/restore-logs.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { planOfOptions } from '../../../support/start-plan.ts';

/** The snapshot is empty, so a step that runs deletes the record or the group. */
async function start() {
  const { node } = await startBroker(await planOfOptions({ port: 0, ephemeral: true, topics: [{ name: 'orders' }] }));
  onTestFinished(() => node.stop());
  const kafka = await connect(node.bootstrapServers);
  const { id: snapshotId } = await kafka.snapshot();
  await kafka.produce('orders', [{ value: 'kept' }]);
  await kafka.seek('billing', { topic: 'orders', to: 'latest' });
  const { home } = node.testkit.cluster;
  const step = {
    key: 'reset',
    snapshotId,
    keptTopics: [],
    continued: [],
    metadataOffset: 0,
    deletedEndOffsets: [],
    topics: [],
  };
  return { kafka, home, step, hold: home.service(ClientHold) };
}

test.each([restoreLogs, finishReset])('$name changes nothing after the clients were released', async (operation) => {
  const { kafka, home, step } = await start();
  const dropShares = vi.spyOn(home.shares, 'dropPartitions');
  await expect(operation.run(home, step)).rejects.toThrow('stopped holding its clients');
  expect(await kafka.records('orders')).toHaveLength(1);
  expect(await kafka.groups()).toHaveLength(1);
  expect(dropShares).not.toHaveBeenCalled();
});

test('no further log is emptied if the clients are released during the step', async () => {
  const { kafka, home, step, hold } = await start();
  hold.lock(step.key, false);
  vi.spyOn(home.shares, 'dropPartitions').mockImplementationOnce(() => hold.release(step.key));
  await expect(restoreLogs.run(home, step)).rejects.toThrow('stopped holding its clients');
  expect(await kafka.records('orders')).toHaveLength(1);
});

test('a new start offset is applied only to the topic and the leader epoch for which it was chosen', async () => {
  const { home, step, hold } = await start();
  const partition = home.partitions.find('orders', 0);
  const { topicId, leaderEpoch, resetOffset } = partition;
  const finish = (topicId, leaderEpoch) => {
    const logs = [{ topic: 'orders', partition: 0, isr: [1], leaderEpoch, startOffset: 1, restoredOffset: 1 }];
    return finishReset.run(home, { ...step, topics: [{ name: 'orders', topicId, logs }] });
  };
  hold.lock(step.key, false);
  await finish('AAAAAAAAAAAAAAAAAAAABQ', leaderEpoch);
  expect(partition.resetOffset).toBe(resetOffset);
  await expect(finish(topicId, leaderEpoch + 1)).rejects.toThrow('LEADER_EPOCH');
  hold.release(step.key);
});

test('no broker is asked to hide its records while a partition has no leader', async () => {
  const image = () => ({
    brokers: new Map([[1, { fenced: false }]]),
    topicsByName: new Map([
      ['orders', { name: 'orders', partitions: new Map([[0, { leader: -1, replicas: [2], isr: [2] }]]) }],
    ]),
  });
  const home = { nodeId: 1, random: systemRandom, timer: { schedule: () => null }, image };
  const cluster = new HeldCluster({ home, brokerIds: () => [1], call: () => expect.unreachable() } as never);
  await expect(cluster.hold({ action: 'reset', removesFaults: true })).rejects.toThrow('0 of topic "orders"');
});

test('a reset that is not enabled leaves chaos running', async () => {
  const folder = temporaryFolder('reset-guards');
  onTestFinished(() => folder.remove());
  await using kafka = await Broker.start({ port: 0, dataDir: folder.path });
  const chaos = await kafka.chaos({ seed: 1, kinds: ['delay'] });
  await expect(kafka.reset()).rejects.toMatchObject({ code: 'OTTLA_NOT_ENABLED' });
  expect(await chaos.report()).toMatchObject({ state: 'running' });
});
