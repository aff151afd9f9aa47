/** Scripted restarts of a cluster in which copies of a partition are damaged. */
import { describe, expect, test } from 'vitest';
import { segmentFileName } from '../../src/log/log-files.ts';
import { readAll } from '../support/disks/logs.ts';
import { clusterWithRecords } from './cluster-with-records.ts';
import { hostOf } from './simulated-cluster.ts';

const FOLDER = '/data/t-0';
const SEGMENT = `${FOLDER}/00000000000000000000.log`;
const SESSION_MS = 9000;

const DAMAGES = {
  'a new disk': (nodes, nodeId) => nodes.replaceDisk(nodeId, null),
  'a deleted folder': (nodes, nodeId) => nodes.diskOf(nodeId).removeDirectory(FOLDER),
  'a shortened segment': (nodes, nodeId) => {
    const disk = nodes.diskOf(nodeId);
    disk.writeFile(SEGMENT, Buffer.from(disk.readFile(SEGMENT).subarray(0, -20)));
  },
};

describe.each(Object.entries(DAMAGES))('%s', (_name, damage) => {
  test.each([1, 2, 3])('on broker %i loses nothing after all were killed', async (victim) => {
    const { nodes, killAll, start, restored, logged } = await clusterWithRecords();
    killAll();
    damage(nodes, victim);
    // The broker that registers last is the last known leader.
    await start(nodes.nodeIds.filter((nodeId) => nodeId !== victim));
    await start([victim]);

    expect(await restored()).toBe(3);
    expect(logged('out of range')).toEqual([]);
  });

  test.each([true, false])('on the broker that stopped last loses nothing, with ELR %s', async (hasElr) => {
    const { nodes, stop, start, restored, logged } = await clusterWithRecords({ replicas: [1, 4], minIsr: 1, hasElr });
    await stop([1, 4]);
    damage(nodes, 4);
    await start([4]);
    await start([1]);

    expect(await restored()).toBe(3);
    expect(logged('logs are missing or shorter')).toEqual([expect.stringMatching(/^node 4 .*"t-0"/)]);
  });

  test('does not keep a sole replica from starting', async () => {
    const { nodes, stop, start, restored, logged } = await clusterWithRecords({ replicas: [4] });
    await stop([4]);
    damage(nodes, 4);
    await start([4]);

    expect(await restored()).toBeLessThan(3);
    expect(logged('no other replica')).toHaveLength(1);
  });
});

test('the start of the last replica ends when the partition has a leader', async () => {
  const { nodes, killAll, start, state } = await clusterWithRecords();
  killAll();
  await start(nodes.nodeIds.slice(0, 3));

  expect(state()!.leader).not.toBe(-1);
});

test.each([
  [1, 2],
  [1, 3],
  [2, 3],
])('replicas %i and %i get a leader without the third', async (...nodeIds) => {
  const { cluster, killAll, start, leader, logged } = await clusterWithRecords();
  killAll();
  await start(nodeIds);
  await cluster.until(() => leader()?.highWatermark === 3);

  expect(logged('logs are missing')).toEqual([]);
});

test('the empty replicas of a reassignment wait for the one that has the records', async () => {
  const { cluster, nodes, quorum, state, start, leader } = await clusterWithRecords({ replicas: [4] });
  nodes.crash(4, 'kill');
  await cluster.until(() => state()!.leader === -1);
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, replicas: [1, 2] }] }];
  void quorum().controller.alterPartitionReassignments({ topics, allowReplicationFactorChange: true });
  await cluster.run(4 * SESSION_MS);
  expect(leader()).toBeUndefined();

  await start([4]);
  await cluster.until(() => state()!.replicas.length === 2 && leader() !== undefined);
  expect(leader()!.log.logEndOffset).toBe(3);
});

test('a higher min.insync.replicas does not make a stale replica eligible', async () => {
  const scene = await clusterWithRecords({ replicas: [4, 1], minIsr: 1 });
  const { cluster, nodes, quorum, append, start, leader, restored } = scene;
  await scene.stop([1]);
  await cluster.until(() => leader() !== undefined);
  append();
  await cluster.until(() => leader()?.highWatermark === 4);
  const configs = [{ name: 'min.insync.replicas', value: '2' }];
  void quorum().controller.alterConfigs([{ resourceType: 2, resourceName: 't', configs }], { validateOnly: false });
  await cluster.run(1000);
  nodes.crash(4, 'kill');
  await start([1]);
  await cluster.run(4 * SESSION_MS);
  expect(leader()).toBeUndefined();

  await start([4]);
  expect(await restored()).toBe(4);
});

// With a minimum of 1, the damaged broker was the only member of the ISR, and could have acknowledged records alone.
test.each([
  [2, false],
  [1, true],
])('with min.insync.replicas=%i, an election reports what it compared', async (minIsr, isLossPossible) => {
  const { nodes, killAll, start, restored, logged } = await clusterWithRecords({ minIsr });
  killAll();
  DAMAGES['a deleted folder'](nodes, 3);
  await start([1, 2]);
  await start([3]);
  await restored();

  const details = `"comparedBrokers":[1,2,3],"isLossPossible":${isLossPossible}`;
  expect(logged('unclean-election')).toEqual([expect.stringContaining(details)]);
});

test('a partition names the broker that it waits for, and an unclean election takes the best log', async () => {
  const { cluster, nodes, quorum, killAll, start, leader, logged } = await clusterWithRecords({ minIsr: 1 });
  killAll();
  DAMAGES['a shortened segment'](nodes, 1);
  await start([1, 2]);
  await cluster.run(4 * SESSION_MS);
  expect(leader()).toBeUndefined();
  expect(logged('partitions have no leader')).toEqual([expect.stringContaining('"waitingFor":[3]')]);

  void quorum().controller.electLeaders({ election: 'unclean', topicPartitions: null });
  await cluster.until(() => leader() !== undefined);
  expect(leader()!.log.logEndOffset).toBe(3);
});

test('a loss is remembered across restarts, until the intact replica returns', async () => {
  const { cluster, nodes, stop, start, leader, restored } = await clusterWithRecords({ replicas: [1, 4] });
  await stop([1, 4]);
  DAMAGES['a deleted folder'](nodes, 4);
  await start([4]);
  await stop([4, 2, 3]);
  await start([2, 3, 4]);
  await cluster.run(4 * SESSION_MS);
  expect(leader()).toBeUndefined();

  await start([1]);
  expect(await restored()).toBe(3);
});

test('the longest log wins if every copy is damaged', async () => {
  const { nodes, stop, start, restored } = await clusterWithRecords({ replicas: [1, 4] });
  await stop([4, 1]);
  DAMAGES['a deleted folder'](nodes, 1);
  DAMAGES['a shortened segment'](nodes, 4);
  await start([1, 4]);

  expect(await restored()).toBe(2);
});

test("a later epoch beats a former leader's longer log", async () => {
  const { cluster, nodes, leader, append, killAll, start, restored } = await clusterWithRecords({
    replicas: [4, 1, 2],
  });
  for (const nodeId of [1, 2]) cluster.network.block(hostOf(4), hostOf(nodeId));
  for (let count = 0; count < 5; count++) append();
  await cluster.until(() => leader()!.log.writtenEndOffset === 8);
  nodes.crash(4, 'kill');
  await cluster.until(() => leader() !== undefined);
  append();
  await cluster.until(() => leader()!.highWatermark === 4);
  killAll();
  cluster.network.heal();
  await start(nodes.nodeIds);

  expect(await restored()).toBe(4);
});

test('a topic that was deleted before a kill and created again after it is not reported as damaged', async () => {
  const { cluster, nodes, quorum, state, start, restored, logged } = await clusterWithRecords({ replicas: [1, 2, 4] });
  await cluster.run(SESSION_MS);
  void quorum().controller.deleteTopics({ topicIds: [quorum().image.topicsByName.get('t')!.topicId] });
  await cluster.until(() => !nodes.diskOf(4).exists(FOLDER));
  nodes.crash(4, 'kill');
  await cluster.run(2 * SESSION_MS);
  const assignments = [{ partitionIndex: 0, brokerIds: [1, 2, 4] }];
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
  void quorum().controller.createTopics({ topics, validateOnly: false });
  await cluster.until(() => state() !== undefined);
  await start([4]);

  expect(await restored()).toBe(0);
  expect(logged('logs are missing')).toEqual([]);
});

describe('a hole', () => {
  const REPLICAS = [1, 2, 3];
  const HOLES = {
    deleted: (disk, path) => disk.remove(path),
    emptied: (disk, path) => disk.writeFile(path, ''),
    torn: (disk, path) => disk.writeFile(path, Buffer.from(disk.readFile(path).subarray(0, 30))),
  };
  const offsetsWithout = (lost) => [0, 3, 6, 9].flatMap((base) => (base === lost ? [] : [base, base + 1, base + 2]));

  /** Each replica has the segments 0, 3, 6 and 9. */
  async function clusterWithSegments() {
    const scene = await clusterWithRecords();
    const logOf = (nodeId) => scene.nodes.running.get(nodeId)!.broker!.partitions.find('t', 0).log;
    for (const end of [6, 9, 12]) {
      for (const nodeId of REPLICAS) logOf(nodeId).roll();
      for (let count = 0; count < 3; count++) scene.append();
      await scene.cluster.until(() => scene.leader()!.highWatermark === end);
    }
    return {
      ...scene,
      stopAll: () => scene.cluster.settled(Promise.all(scene.nodes.nodeIds.map((nodeId) => scene.nodes.stop(nodeId)))),
      offsetsOf: async (nodeId) => (await scene.cluster.settled(readAll(logOf(nodeId)))).map(({ offset }) => offset),
      lose: (kind, baseOffsets) => {
        for (const [index, base] of baseOffsets.entries()) {
          if (base !== null) HOLES[kind](scene.nodes.diskOf(index + 1), `${FOLDER}/${segmentFileName(base, '.log')}`);
        }
      },
    };
  }

  describe.each([
    ['deleted', 'stopAll'],
    ['deleted', 'killAll'],
    ['emptied', 'stopAll'],
    ['torn', 'stopAll'],
  ])('from a segment that is %s after %s', (kind, outage) => {
    test.each([
      ['one copy', [0, null, null], null],
      ['two copies', [3, null, 0], null],
      ['the start of all copies', [0, 0, 0], 0],
      ['the middle of all copies', [3, 3, 3], 3],
      ['different places of all copies', [0, 6, 3], 6],
    ])('in %s costs only what the best copy lacks, and is reported once', async (_name, baseOffsets, lost) => {
      const scene = await clusterWithSegments();
      const { nodes, start, restored, logged, offsetsOf } = scene;
      await scene[outage]();
      scene.lose(kind, baseOffsets);
      const damaged = baseOffsets.filter((base) => base !== null).length;
      const elected = lost === null ? 0 : 1;

      for (const next of [scene.killAll, scene.stopAll, () => {}]) {
        await start(nodes.nodeIds);
        expect(await restored()).toBe(12);
        for (const nodeId of REPLICAS) expect(await offsetsOf(nodeId)).toEqual(offsetsWithout(lost));
        await next();
      }
      expect(logged('logs are missing')).toHaveLength(damaged);
      expect(logged('serving the records after')).toHaveLength(elected);
      expect(logged('saved records')).toHaveLength(damaged - elected);
      expect(logged('may be readable again')).toEqual([]);
    });
  });

  test.each(['an empty copy', 'a shorter copy with the same hole'])('does not let %s win a tie', async (rival) => {
    const { nodes, stopAll, lose, start, restored, offsetsOf } = await clusterWithSegments();
    await stopAll();
    lose('deleted', [0, 0, 0]);
    if (rival === 'an empty copy') DAMAGES['a deleted folder'](nodes, 1);
    else lose('emptied', [9]);
    await start(nodes.nodeIds);

    expect(await restored()).toBe(12);
    expect(await offsetsOf(1)).toEqual(offsetsWithout(0));
  });

  test.each([0, null])('outlasts restarts while the election waits for a copy with the hole %s', async (lost) => {
    const { cluster, killAll, lose, start, restored, offsetsOf, logged } = await clusterWithSegments();
    killAll();
    lose('deleted', [lost, 0, 0]);
    for (let restarts = 0; restarts < 2; restarts++) {
      await start([2, 3]);
      await cluster.run(2 * SESSION_MS);
      killAll();
    }
    expect(logged('saved records')).toEqual([]);

    await start(REPLICAS);
    await restored();
    for (const nodeId of REPLICAS) expect(await offsetsOf(nodeId)).toEqual(offsetsWithout(lost));
  });

  test('in the leader does not make a whole copy that returns later delete anything', async () => {
    const { cluster, quorum, leader, killAll, lose, start, restored, offsetsOf } = await clusterWithSegments();
    killAll();
    lose('deleted', [0, 0, null]);
    await start([1, 2]);
    await cluster.run(4 * SESSION_MS);
    void quorum().controller.electLeaders({ election: 'unclean', topicPartitions: null });
    await cluster.until(() => leader() !== undefined);
    await start([3]);

    expect(await restored()).toBe(12);
    expect(await offsetsOf(1)).toEqual(offsetsWithout(0));
    expect(await offsetsOf(3)).toEqual(offsetsWithout(null));
  });
});
