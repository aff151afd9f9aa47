import { expect, it } from 'vitest';
import { systemRandom } from '../../../../src/base/system.ts';
import { ClientGate } from '../../../../src/toolkit/control-api/faults/client-gate.ts';
import type {
  ClusterLinks,
  NodeOperation,
  TestkitNode,
} from '../../../../src/toolkit/control-api/link/cluster-links.ts';
import { ClientHold, LEASE_MS } from '../../../../src/toolkit/control-api/reset/client-hold.ts';
import { HeldCluster } from '../../../../src/toolkit/control-api/reset/held-cluster.ts';

it('releases the clients and shows the records again if the broker that began a reset stops renewing its lease', () => {
  const timers = new Map<() => void, number>();
  const held = new Set<string>();
  const partition = { topic: 'orders', resetOffset: 2, highWatermark: 7, log: { logStartOffset: 2 } };
  const node = {
    nodeId: 1,
    partitions: { online: () => [partition] },
    shares: { pause: () => held.add('shares'), resume: () => held.delete('shares') },
    timer: {
      schedule(delayMs: number, action: () => void) {
        timers.set(action, delayMs);
        return { cancel: () => timers.delete(action) };
      },
    },
    service: (type: unknown) => type === ClientGate && { hold: held.add.bind(held), resume: held.delete.bind(held) },
  };
  const hold = new ClientHold(node as unknown as TestkitNode);
  hold.lock('first', true);
  hold.hold('first');
  hold.renew('first');
  expect(() => hold.lock('second', true)).toThrow('Another reset or snapshot is in progress.');
  expect([[...held], partition.resetOffset, [...timers.values()]]).toEqual([['shares', 'first'], 7, [LEASE_MS]]);

  for (const expire of timers.keys()) expire();
  hold.renew('first');
  expect([held.size, partition.resetOffset]).toEqual([0, 2]);
  expect(() => hold.assertHeld('first')).toThrow('stopped holding its clients');
  hold.lock('second', true);
});

it('hides no record on any broker if one of them does not allow a reset', async () => {
  const locked: number[] = [];
  const brokers = new Map([1, 2].map((nodeId) => [nodeId, { fenced: false }]));
  const nodeOf = (nodeId: number) =>
    ({
      nodeId,
      config: { isResetEnabled: nodeId === 1 },
      random: systemRandom,
      timer: { schedule: () => null },
      image: () => ({ brokers, topicsByName: new Map() }),
      service: () => ({ lock: () => locked.push(nodeId) }),
    }) as unknown as TestkitNode;
  const call = async (nodeId: number, { run }: NodeOperation<unknown, unknown>, args: unknown) =>
    run(nodeOf(nodeId), args);
  const links = { home: nodeOf(1), brokerIds: () => [1, 2], call } as unknown as ClusterLinks;
  await expect(new HeldCluster(links).hold({ action: 'reset', removesFaults: true })).rejects.toThrow(
    'broker 2 keeps its data on disk',
  );
  expect(locked).toEqual([]);
});
