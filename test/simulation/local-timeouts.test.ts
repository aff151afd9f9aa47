// Checks that the timeouts of a local cluster tolerate a slow broker, and do not delay the replacement of a dead one. All times are virtual.
import { describe, expect, test } from 'vitest';
import { loadNodeConfig } from '../../src/config/node-config.ts';
import { QuietCluster } from './quiet-cluster.ts';
import { CONTROLLER_IDS } from './simulated-cluster.ts';

/** Starts a cluster whose timeouts are the developer profile's defaults, as with `--brokers 3`. */
function startLocal(seed: number, { syncMs = 0, handshakeMs = 0, settings = '' } = {}): Promise<QuietCluster> {
  return QuietCluster.start(seed, '', ({ nodes, network }) => {
    nodes.loadConfig = (file) => loadNodeConfig({ file: file.replace(/^.*\.ms=.*$/gm, '') + settings, clusterSize: 3 });
    nodes.syncMs = syncMs;
    network.handshakeMs = handshakeMs;
  });
}

function stall({ nodes, time }: QuietCluster, nodeIds: readonly number[], durationMs: number): void {
  for (const nodeId of nodeIds) nodes.running.get(nodeId)!.life.stoppedUntilMs = time.nowMs + durationMs;
}

test.each([
  ['the active controller', (leaderId: number) => [leaderId]],
  ['both standby controllers', (leaderId: number) => CONTROLLER_IDS.filter((id) => id !== leaderId)],
  ['all controllers', () => CONTROLLER_IDS],
])('twelve one-second stalls of %s cause no election and no fencing', async (_name, choose) => {
  const cluster = await startLocal(1);
  // An idle cluster writes no metadata, but every election and every fencing does.
  const metadataOffset = () => cluster.nodes.running.get(1)!.quorum!.image.highestOffset;
  const offsetAtStart = metadataOffset();

  for (let round = 0; round < 12; round++) {
    stall(cluster, choose(cluster.activeControllerId), 1000);
    // Each stall begins at another point of the followers' parked fetches.
    await cluster.run(2000 + round * 45);
    expect(metadataOffset()).toBe(offsetAtStart);
  }
});

test('an active controller that stays paused is replaced', async () => {
  const cluster = await startLocal(1);
  const paused = cluster.activeControllerId;
  stall(cluster, [paused], 60_000);
  expect(await cluster.until(() => cluster.isFenced(paused))).toBeLessThan(6500);
});

describe.each([2, 4])('no node waits for the fetch timeout (seed %i)', (seed) => {
  test.each(['killed', 'stopped'])('if the active controller is %s', async (how) => {
    const cluster = await startLocal(seed);
    const { nodes, activeControllerId: leaderId } = cluster;
    if (how === 'killed') nodes.crash(leaderId, 'kill');
    else void nodes.stop(leaderId);
    const isReplaced = () =>
      !nodes.running.has(leaderId) &&
      cluster.hasActiveController &&
      [...nodes.running.values()].every(({ quorum }) => quorum?.image.brokers.get(leaderId)?.fenced);
    expect(await cluster.until(isReplaced)).toBeLessThan(1400);
  });

  test('if the active controller restarts before it has refused a connection', async () => {
    const cluster = await startLocal(seed);
    const { nodes, activeControllerId: leaderId } = cluster;
    nodes.crash(leaderId, 'kill');
    nodes.start(leaderId);
    expect(await cluster.until(() => cluster.hasActiveController)).toBeLessThan(1400);
  });

  test('if the cluster restarts without its last active controller', async () => {
    const cluster = await startLocal(seed);
    const { nodes, activeControllerId: leaderId } = cluster;
    for (const nodeId of nodes.nodeIds) nodes.crash(nodeId, 'kill');
    for (const nodeId of nodes.nodeIds) if (nodeId !== leaderId) nodes.start(nodeId);
    await cluster.run(0);
    expect(await cluster.until(() => cluster.hasActiveController)).toBeLessThan(1400);
  });
});

test.each([
  { syncMs: 200 },
  { syncMs: 300 },
  { syncMs: 400 },
  { handshakeMs: 1900 },
  { handshakeMs: 2200 },
  { handshakeMs: 3900 },
  { handshakeMs: 8000 },
  { syncMs: 200, handshakeMs: 2200 },
])('a slow cluster starts, replaces a killed controller and settles: %o', async (slowness) => {
  const cluster = await startLocal(1, slowness);
  const { nodes } = cluster;
  await cluster.until(() => cluster.hasActiveController);
  const killed = cluster.activeControllerId;
  nodes.crash(killed, 'kill');
  await cluster.run(30_000);
  const { quorum } = nodes.running.get(cluster.activeControllerId)!;
  const { highestOffset } = quorum!.image;

  await cluster.run(10_000);
  expect(nodes.nodeIds.filter((nodeId) => cluster.isFenced(nodeId))).toEqual([killed]);
  expect(quorum!.image.highestOffset).toBe(highestOffset);
});

test('an explicit election timeout does not grow', async () => {
  const settings = 'controller.quorum.election.timeout.ms=300\ninitial.broker.registration.timeout.ms=600000';
  await expect(startLocal(1, { syncMs: 400, settings })).rejects.toThrow('never became true');
});

test('unclean recovery compares the logs although a handshake outlasts a broker session', async () => {
  const cluster = await startLocal(1);
  const { nodes, network, lines } = cluster;
  const topics = [{ name: 't', numPartitions: 1, replicationFactor: 3, assignments: [], configs: [] }];
  void nodes.running.get(cluster.activeControllerId)!.quorum!.controller.createTopics({ topics, validateOnly: false });
  await cluster.run(1000);

  for (const nodeId of nodes.nodeIds) nodes.crash(nodeId, 'kill');
  network.handshakeMs = 3500;
  for (const nodeId of nodes.nodeIds) nodes.start(nodeId);
  await cluster.run(0);
  const election = () => lines.find((line) => line.includes('elected leaders'));
  await cluster.until(() => election() !== undefined);
  expect(election()).toContain('by comparing the logs');
});
