import { expect, it } from 'vitest';
import { ClientGate } from '../../../../src/testkit/faults/client-gate.ts';
import type { TestkitNode } from '../../../../src/testkit/link/cluster-links.ts';
import { ClientHold, LEASE_MS } from '../../../../src/testkit/reset/client-hold.ts';

it('releases the clients and shows the records again if the broker that began a reset stops renewing its lease', () => {
  const timers = new Map<() => void, number>();
  const held = new Set<string>();
  const partition = { topic: 'orders', resetOffset: 2, highWatermark: 7, log: { logStartOffset: 2 } };
  const node = {
    nodeId: 1,
    partitions: { online: () => [partition] },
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
  expect([[...held], partition.resetOffset, [...timers.values()]]).toEqual([['first'], 7, [LEASE_MS]]);

  for (const expire of timers.keys()) expire();
  hold.renew('first');
  expect([held.size, partition.resetOffset]).toEqual([0, 2]);
  expect(() => hold.assertHeld('first')).toThrow('stopped holding its clients');
  hold.lock('second', true);
});
