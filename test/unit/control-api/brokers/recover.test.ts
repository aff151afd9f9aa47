import { expect, test } from 'vitest';
import { systemTimer } from '../../../../src/base/system.ts';
import type { BrokerControl } from '../../../../src/toolkit/control-api/brokers/broker-control.ts';
import { recover } from '../../../../src/toolkit/control-api/brokers/recover.ts';
import type { Session } from '../../../../src/toolkit/control-api/session.ts';

test.each([
  ['down', [1, 1], 'broker 1 has not started'],
  ['running', [1, 'orders-0 has replicas outside its ISR'], 'orders-0 has replicas outside its ISR'],
  ['running', [1, 2], 'the brokers disagree about the active controller'],
])('recover fails if the brokers are %s and report %j', async (state, views, problem) => {
  let nowMs = 0;
  const session = {
    cluster: { memberIds: () => [1, 2], call: async (nodeId: number) => views[nodeId - 1] },
    clock: { monotonicMs: () => (nowMs += 200_000) },
    timer: systemTimer,
  };
  const control = { change: async () => {}, stateOf: () => state };
  await expect(recover(session as unknown as Session, control as unknown as BrokerControl)).rejects.toThrow(
    `The cluster did not recover in 100 s: ${problem}.`,
  );
});
