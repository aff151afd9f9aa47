import { expect, test, vi } from 'vitest';
import { ClientGate } from '../../../src/toolkit/control-api/faults/client-gate.ts';
import { fetchRequest } from '../../../src/wire/schema/fetch.ts';

test('a run of chaos sees the response to a fetch that has waited since the previous run ended', async () => {
  const gate = new ClientGate({ interception: {} } as never);
  const handler = { request: fetchRequest, handle: async () => 'records' };
  const body = { replicaId: -1, replicaState: { replicaId: -1 } };
  const fetch = () => gate.handle(handler as never, body as never, { connection: {}, clientId: 'billing' } as never);
  const [first, second] = [vi.fn(), vi.fn()];
  gate.observer = first;
  await fetch();
  gate.observer = null;

  const waiting = fetch();
  gate.observer = second;
  await waiting;
  for (const observer of [first, second]) expect(observer.mock.calls).toEqual([[expect.anything(), 'records']]);
});
