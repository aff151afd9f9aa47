/** Elections among logs that have different records at one offset, with real nodes on virtual time. */
import { describe, expect, test } from 'vitest';
import { clusterWithRecords } from '../../simulation/cluster-with-records.ts';
import { backUp, damage } from '../../simulation/damage.ts';
import { hostOf } from '../../simulation/simulated-cluster.ts';
import { storedRecords } from '../../simulation/stored-records.ts';

const FOLDER = '/data/t-0';
const PRODUCER = { producerId: 7, producerEpoch: 0, baseSequence: 0 };

/** Returns the values after the three records with which every log starts. */
function valuesOn({ nodes }, nodeId, directory = FOLDER) {
  const records = [...storedRecords(nodes.diskOf(nodeId), directory)];
  return records.filter(({ offset }) => offset >= 3).map(({ value }) => value);
}

async function served(scene) {
  await scene.cluster.until(() => scene.leader()?.highWatermark >= 4);
  return valuesOn(scene, scene.state().leader);
}

/** Broker 4 replicates a write to all but broker 1, which then leads and replicates its own write to none. */
async function killTwoLeaders(options) {
  const scene = await clusterWithRecords(options);
  const { cluster, nodes, state, leader, append } = scene;
  cluster.network.block(hostOf(4), hostOf(1));
  append('first', PRODUCER);
  await cluster.run(100);
  nodes.crash(4, 'kill');

  await cluster.until(() => state()?.leader === 1 && leader() !== undefined);
  append('second');
  await cluster.until(() => valuesOn(scene, 1).length > 0);
  nodes.crash(1, 'kill');
  cluster.network.heal();

  await cluster.until(() => state()?.leader === 2 && leader() !== undefined);
  expect([1, 2].map((nodeId) => valuesOn(scene, nodeId))).toEqual([['second'], ['first']]);
  return scene;
}

async function killAllAfterRetry(options) {
  const scene = await killTwoLeaders(options);
  scene.append('first', PRODUCER);
  expect(await served(scene)).toEqual(['first']);
  scene.killAll();
  return scene;
}

describe('after two leaders were killed with a write in flight', () => {
  test('a retry that the third leader acknowledged is served', async () => {
    const scene = await killAllAfterRetry({ replicas: [4, 1, 2], minIsr: 1 });
    await scene.start([1, 2, 3, 4]);
    await scene.restored();

    expect(await served(scene)).toEqual(['first']);
    expect(valuesOn(scene, 1)).toEqual(['first']);
  });

  test.each([
    [4, 1],
    [4, 2],
    [1, 2],
  ])('replicas %i and %i recover without the third, if min.insync.replicas is 2', async (...nodeIds) => {
    const scene = await killTwoLeaders({ replicas: [4, 1, 2], minIsr: 2 });
    scene.killAll();
    await scene.start([3, ...nodeIds]);

    expect(await served(scene)).toHaveLength(1);
  });

  test.each([
    ['it returns', ({ start }) => start([3])],
    [
      'the advised election is held',
      ({ quorum }) => void quorum().controller.electLeaders({ election: 'unclean', topicPartitions: null }),
    ],
  ])('a contradicted witness waits for the last leader until %s', async (_name, remedy) => {
    const scene = await killAllAfterRetry({ replicas: [4, 1, 2, 3], minIsr: 2 });
    await scene.start([1, 2]);
    await scene.cluster.run(40_000);
    expect(scene.state()).toMatchObject({ leader: -1, lastKnownElr: [3] });
    expect(scene.logged('partitions have no leader')).toEqual([expect.stringContaining('"waitingFor":[3]')]);

    await remedy(scene);
    expect(await served(scene)).toEqual(['first']);
  });
});

describe.each(['running', 'cleanly stopped'])(
  'a copy of a %s replica with a record that was later truncated',
  (kind) => {
    async function restoreOnOnlyWitness(checkpointIntervalMs) {
      const settings = `replica.high.watermark.checkpoint.interval.ms=${checkpointIntervalMs}`;
      const scene = await clusterWithRecords({ replicas: [4, 1], minIsr: 1, settings });
      const { cluster, nodes, state, leader, append } = scene;
      cluster.network.block(hostOf(4), hostOf(1));
      append('truncated');
      await cluster.run(100);
      if (kind === 'cleanly stopped') await scene.stop([4]);
      const backup = backUp(nodes.diskOf(4), FOLDER);
      nodes.crash(4, 'kill');

      await cluster.until(() => state()?.leader === 1 && leader() !== undefined);
      cluster.network.heal();
      append('acknowledged');
      await scene.start([4]);
      await scene.restored();
      await cluster.run(2000);
      expect(await served(scene)).toEqual(['acknowledged']);

      nodes.crash(1, 'kill');
      await cluster.until(() => state()?.leader === 4);
      nodes.crash(4, 'kill');
      damage('older copy', { disk: nodes.diskOf(4), directory: FOLDER, backup });
      await scene.start([1, 4]);
      await scene.restored();
      return scene;
    }

    test('wins in place of the only witness, and the displaced record is saved', async () => {
      const scene = await restoreOnOnlyWitness(3_600_000);
      expect(await served(scene)).toEqual(['truncated']);

      const warning = scene.logged('saved records that').find((line) => line.startsWith('node 1'));
      const { directory } = JSON.parse(warning.slice(warning.indexOf('{')));
      expect(valuesOn(scene, 1, directory)).toEqual(['acknowledged']);
    });

    test('loses to a replica that had checkpointed a later high watermark', async () => {
      expect(await served(await restoreOnOnlyWitness(1000))).toEqual(['acknowledged']);
    });
  },
);
