import { describe, expect, it } from 'vitest';
import { Interception } from '../../../../src/apis/pipeline/interception.ts';
import { ClientGate, WAITING_REQUESTS_MAX } from '../../../../src/toolkit/control-api/faults/client-gate.ts';
import { fetchRequest } from '../../../../src/wire/schema/fetch.ts';
import { produceRequest } from '../../../../src/wire/schema/produce.ts';
import { VirtualTime } from '../../../support/disks/logs.ts';

function newGate() {
  const time = new VirtualTime();
  const interception = new Interception();
  const gate = new ClientGate({ interception, clock: time, timer: time, stopped: new AbortController().signal });
  const applied = [];
  const send = (body, { connection = {}, request = produceRequest } = {}) =>
    gate.handle({ request, handle: () => applied.push(body) }, body, { connection, usage: { requestSize: 10 } });
  return { gate, time, interception, applied, send };
}

describe('a hold on the client gate', () => {
  it("keeps a connection's requests in order, and lasts until every holder has resumed", async () => {
    const { gate, applied, send } = newGate();
    const connection = {};
    gate.hold('one', 1000);
    gate.hold('other', 1000);
    const sent = [send('a', { connection }), send('b', { connection })];
    gate.resume('one');
    await new Promise(setImmediate);
    expect(applied).toEqual([]);
    gate.resume('other');
    await Promise.all([...sent, send('c', { connection })]);
    expect(applied).toEqual(['a', 'b', 'c']);
  });

  it("times out, and never holds a follower's fetch", async () => {
    const { gate, time, applied, send } = newGate();
    gate.hold('reset', 1000);
    const sent = send('a');
    const follower = { replicaId: -1, replicaState: { replicaId: 2 } };
    send(follower, { request: fetchRequest });
    await time.advance(1000);
    await sent;
    expect(applied).toEqual([follower, 'a']);
  });

  it('drops the requests beyond its limit', async () => {
    const { gate, applied, send } = newGate();
    gate.hold('reset', 1000);
    const sent = Array.from({ length: WAITING_REQUESTS_MAX }, () => send('held'));
    await expect(send('dropped')).rejects.toThrow('too many requests are held');
    gate.resume('reset');
    await Promise.all(sent);
    expect(applied).toHaveLength(WAITING_REQUESTS_MAX);
  });

  it('drains in-flight requests, but not held requests or fetches', async () => {
    const { gate, interception, send } = newGate();
    const { pendingCounts } = interception;
    gate.hold('reset', 1000);
    void send('held');
    pendingCounts[produceRequest.apiKey] = 2;
    pendingCounts[fetchRequest.apiKey] = 1;
    expect(await gate.drain(0)).toBe(false);
    pendingCounts[produceRequest.apiKey] = 1;
    expect(await gate.drain(0)).toBe(true);
  });
});
