import { expect, test } from 'vitest';
import { silentLogger } from '../../../../src/base/logger.ts';
import { systemRandom } from '../../../../src/base/system.ts';
import { nodeClients } from '../../../../src/net/node-clients.ts';
import type { NodeSocketFactory } from '../../../../src/net/node-socket.ts';
import { encode } from '../../../../src/wire/codec.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../../../src/wire/schema/api-versions.ts';
import { FakeTime } from '../../replication/fakes.ts';

/** A client whose server responds to every request, and whose sessions are usable for `sessionMs`. */
function clientWith(sessionMs: number) {
  const time = new FakeTime();
  /** The number of requests on each connection, including its own ApiVersions. */
  const counts: number[] = [];
  const openSocket: NodeSocketFactory = (_address, events) => {
    const index = counts.push(0) - 1;
    queueMicrotask(() => events.connected(time.monotonicMs() + sessionMs));
    return {
      write: (chunks) => {
        counts[index]!++;
        const body = encode(apiVersionsResponse, 4, { apiKeys: [{ apiKey: 18, minVersion: 0, maxVersion: 4 }] });
        const frame = Buffer.concat([Buffer.alloc(4), Buffer.concat(chunks).subarray(8, 12), body]);
        frame.writeInt32BE(frame.length - 4);
        queueMicrotask(() => events.data(frame));
      },
      destroy: () => undefined,
    };
  };
  const client = nodeClients(
    { openSocket, clock: time, timer: time, random: systemRandom, logger: silentLogger },
    {
      clientId: 'test',
      requestTimeoutMs: 60_000,
      reconnectBackoffMs: 1,
      reconnectBackoffMaxMs: 1,
      requestsInFlightMax: 2,
    },
  )({ host: 'peer', port: 1 });
  const send = () => client.send({ request: apiVersionsRequest, response: apiVersionsResponse }, { body: {} });
  return { time, counts, send };
}

test('when a session is about to end, the request in flight completes and later ones use a new connection', async () => {
  const { time, counts, send } = clientWith(1000);
  await send();
  const inFlight = send();
  time.advance(1000);
  await Promise.all([inFlight, send(), send()]);
  expect(counts).toEqual([3, 3]);
});

test('a session that is over at once still carries one request', async () => {
  const { counts, send } = clientWith(0);
  await Promise.all([send(), send()]);
  expect(counts).toEqual([2, 2]);
});
