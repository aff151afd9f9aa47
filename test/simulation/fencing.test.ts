// Checks which brokers the controller fences before their session expires. All times are virtual.
import { describe, expect, test } from 'vitest';
import { supportedFeatures } from '../../src/metadata/features.ts';
import { QuietCluster } from './quiet-cluster.ts';
import { CLUSTER_ID, CONTROLLER_IDS, CONTROLLER_PORT, hostOf } from './simulated-cluster.ts';

const BROKER_PORT = 9092;
const BROKER_ONLY = 4;

const roles = {
  'a broker-only node': () => BROKER_ONLY,
  'a standby controller': (cluster: QuietCluster) => CONTROLLER_IDS.find((id) => id !== cluster.activeControllerId)!,
  'the active controller': (cluster: QuietCluster) => cluster.activeControllerId,
};

function fencedBrokers({ lines }: QuietCluster): number[] {
  return lines.flatMap((line) => /fencing a broker.*"brokerId":(\d+)/.exec(line)?.[1] ?? []).map(Number);
}

/** The time from when a controller is active until the broker is fenced; an election may come first. */
async function fencingDelayMs(cluster: QuietCluster, brokerId: number): Promise<number> {
  await cluster.until(() => cluster.hasActiveController);
  return cluster.until(() => cluster.isFenced(brokerId));
}

describe.each(Object.entries(roles))('the broker of %s', (_role, choose) => {
  test.each([300, 12_000])('is not fenced while its advertised port refuses connections for %i ms', async (downMs) => {
    const cluster = await QuietCluster.start();
    const repair = cluster.network.refuse(hostOf(choose(cluster)), BROKER_PORT);
    await cluster.run(downMs);
    repair();
    await cluster.run(3000);
    expect(fencedBrokers(cluster)).toEqual([]);
  });

  test('is not fenced when its own connections are reset during such an outage', async () => {
    const cluster = await QuietCluster.start();
    const host = hostOf(choose(cluster));
    cluster.network.refuse(host, BROKER_PORT);
    await cluster.run(1000);
    cluster.network.breakOutgoing(host);
    await cluster.run(10_000);
    expect(fencedBrokers(cluster)).toEqual([]);
  });

  test('is fenced at once after a kill', async () => {
    const cluster = await QuietCluster.start();
    const nodeId = choose(cluster);
    cluster.nodes.crash(nodeId, 'kill');
    expect(await fencingDelayMs(cluster, nodeId)).toBeLessThan(100);
  });

  test('is fenced within half a second of a kill during an outage of its port', async () => {
    const cluster = await QuietCluster.start();
    const nodeId = choose(cluster);
    cluster.network.refuse(hostOf(nodeId), BROKER_PORT);
    await cluster.run(3000);
    expect(fencedBrokers(cluster)).toEqual([]);
    cluster.nodes.crash(nodeId, 'kill');
    expect(await fencingDelayMs(cluster, nodeId)).toBeLessThan(500);
  });
});

describe('a newly elected controller, which has had no heartbeat yet,', () => {
  test('fences its killed predecessor, but no live broker whose port refuses', async () => {
    const cluster = await QuietCluster.start();
    const killed = cluster.activeControllerId;
    for (const nodeId of cluster.nodes.nodeIds) {
      if (nodeId !== killed) cluster.network.refuse(hostOf(nodeId), BROKER_PORT);
    }
    cluster.nodes.crash(killed, 'kill');
    await cluster.run(10_000);
    expect(fencedBrokers(cluster)).toEqual([killed]);
  });

  test('does not fence a live predecessor whose two ports refused for a moment', async () => {
    const cluster = await QuietCluster.start();
    const nodeId = cluster.activeControllerId;
    const repairs = [BROKER_PORT, CONTROLLER_PORT].map((port) => cluster.network.refuse(hostOf(nodeId), port));
    await cluster.run(1000);
    for (const repair of repairs) repair();
    await cluster.run(10_000);
    expect(cluster.activeControllerId).not.toBe(nodeId);
    expect(fencedBrokers(cluster)).toEqual([]);
  });

  test('at once fences a broker that was killed together with its predecessor', async () => {
    const cluster = await QuietCluster.start();
    for (const nodeId of [cluster.activeControllerId, BROKER_ONLY]) cluster.nodes.crash(nodeId, 'kill');
    expect(await fencingDelayMs(cluster, BROKER_ONLY)).toBeLessThan(100);
  });

  test('does not let a copy of the directories of a live broker replace that broker', async () => {
    const cluster = await QuietCluster.start();
    cluster.nodes.crash(cluster.activeControllerId, 'kill');
    await cluster.until(() => cluster.hasActiveController);
    const { controller, image } = cluster.nodes.running.get(cluster.activeControllerId)!.quorum!;
    const { listeners, logDirs } = image.brokers.get(BROKER_ONLY)!;
    const copy = { brokerId: BROKER_ONLY, incarnationId: 'AbCdEfGhIjKlMnOpQrStUg', listeners, logDirs };
    const response = controller.registerBroker(
      { ...copy, clusterId: CLUSTER_ID, supportedFeatures, rack: null, previousBrokerEpoch: -1 },
      { replaces: false },
    );
    await cluster.run(1000);
    expect(await response).toMatchObject({ error: 'DUPLICATE_BROKER_REGISTRATION' });
  });
});
