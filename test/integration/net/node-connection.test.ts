// Tests the client side of a connection between nodes, with real sockets for the bytes and a scripted socket for the timing.

import { afterEach, describe, expect, test } from 'vitest';
import { apiVersionsHandler } from '../../../src/apis/api-versions.ts';
import { noTimeQuota } from '../../../src/apis/pipeline/client-quotas.ts';
import { type Api, apiOf, createDispatch } from '../../../src/apis/pipeline/dispatch.ts';
import { silentLogger } from '../../../src/base/logger.ts';
import { systemClock, systemTimer } from '../../../src/base/system.ts';
import { NodeConnection, type NodeConnectionOptions } from '../../../src/net/node-connection.ts';
import { type NodeSocketFactory, openNodeSocket, type SocketEvents } from '../../../src/net/node-socket.ts';
import { NO_AUTHORIZER } from '../../../src/security/authorization/permissions.ts';
import { encode } from '../../../src/wire/codec.ts';
import { NodeUnavailableError, NodeVersionError } from '../../../src/wire/node-client.ts';
import { apiVersionsResponse } from '../../../src/wire/schema/api-versions.ts';
import { heartbeatRequest, heartbeatResponse } from '../../../src/wire/schema/heartbeat.ts';
import { voteRequest, voteResponse } from '../../../src/wire/schema/vote.ts';
import { seededRandom } from '../../support/disks/logs.ts';
import { ManualTime, startServer, stopServers } from '../../unit/net/fakes.ts';

const heartbeats = { request: heartbeatRequest, response: heartbeatResponse };
const votes = { request: voteRequest, response: voteResponse };
const clients: NodeConnection[] = [];

function newClient(options: Partial<NodeConnectionOptions> & { readonly port: number }): NodeConnection {
  const client = new NodeConnection({
    host: '127.0.0.1',
    clientId: 'node-1',
    softwareVersion: '1',
    openSocket: openNodeSocket,
    requestTimeoutMs: 30_000,
    reconnectBackoffMs: 50,
    reconnectBackoffMaxMs: 1000,
    requestsInFlightMax: 5,
    requestsWaitingMax: 100,
    clock: systemClock,
    timer: systemTimer,
    random: seededRandom(),
    logger: silentLogger,
    ...options,
  });
  clients.push(client);
  return client;
}

/** Serves Heartbeat v0-3 and returns the generation as the throttle time. Generation 13 never gets a response. */
async function startHeartbeatServer(): Promise<{ port: number; versions: number[] }> {
  const versions: number[] = [];
  const apis: Api[] = [
    apiOf({
      request: heartbeatRequest,
      response: heartbeatResponse,
      versions: { min: 0, max: 3 },
      handle: (request, context) => {
        versions.push(context.apiVersion);
        if (request.generationId === 13) return new Promise(() => {});
        return { throttleTimeMs: request.generationId };
      },
      failed: () => ({}),
    }),
    apiOf(
      apiVersionsHandler({
        apis: () => apis,
        features: () => ({
          supported: new Map([['kraft.version', { min: 0, max: 1 }]]),
          finalized: new Map(),
          finalizedEpoch: -1,
        }),
      }),
    ),
  ];
  const table = new Map(apis.map((api) => [api.apiKey, api]));
  const { port } = await startServer(
    createDispatch({ authorizer: NO_AUTHORIZER, quotas: noTimeQuota, table, clock: systemClock, logger: silentLogger }),
  );
  return { port, versions };
}

function heartbeat(generationId: number) {
  return { body: { groupId: 'g', generationId, memberId: 'm' } };
}

afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await stopServers();
});

describe('with a responsive node', () => {
  test('the highest common version is used, and many requests keep their order', async () => {
    const { port, versions } = await startHeartbeatServer();
    const client = newClient({ port });
    const generations = Array.from({ length: 20 }, (_, index) => index + 100);
    const answers = await Promise.all(generations.map((generation) => client.send(heartbeats, heartbeat(generation))));
    expect(answers.map(({ body }) => body.throttleTimeMs)).toEqual(generations);
    expect(answers.every(({ apiVersion }) => apiVersion === 3)).toBe(true);
    const old = await client.send(heartbeats, { ...heartbeat(7), versions: { min: 0, max: 1 } });
    expect(old).toMatchObject({ apiVersion: 1, body: { throttleTimeMs: 7 } });
    expect(versions.at(-1)).toBe(1);
  });

  test('the body may depend on the version', async () => {
    const { port } = await startHeartbeatServer();
    const answer = await newClient({ port }).send(heartbeats, {
      body: (apiVersion) => heartbeat(apiVersion + 40).body,
    });
    expect(answer.body.throttleTimeMs).toBe(43);
  });

  test("versions() returns the node's supported APIs and features", async () => {
    const { port } = await startHeartbeatServer();
    const versions = await newClient({ port }).versions();
    expect(versions.apis.get(12)).toEqual({ min: 0, max: 3 });
    expect(versions.supportedFeatures.get('kraft.version')).toEqual({ min: 0, max: 1 });
  });

  test('an unsupported API or version fails only that request', async () => {
    const { port } = await startHeartbeatServer();
    const client = newClient({ port });
    const [vote, newer, fine] = await Promise.allSettled([
      client.send(votes, { body: {} }),
      client.send(heartbeats, { ...heartbeat(1), versions: { min: 4, max: 4 } }),
      client.send(heartbeats, heartbeat(2)),
    ]);
    expect(vote).toMatchObject({ status: 'rejected', reason: expect.any(NodeVersionError) });
    expect(newer).toMatchObject({ status: 'rejected', reason: expect.any(NodeVersionError) });
    expect(fine).toMatchObject({ status: 'fulfilled' });
  });

  test('a request that times out closes its connection, and the next request reconnects', async () => {
    const { port } = await startHeartbeatServer();
    const client = newClient({ port, reconnectBackoffMs: 1 });
    await client.send(heartbeats, heartbeat(1));
    const [stuck, behind] = await Promise.allSettled([
      client.send(heartbeats, { ...heartbeat(13), timeoutMs: 20 }),
      client.send(heartbeats, heartbeat(2)),
    ]);
    expect(stuck).toMatchObject({ status: 'rejected', reason: expect.any(NodeUnavailableError) });
    expect(behind).toMatchObject({ status: 'rejected', reason: expect.any(NodeUnavailableError) });
    expect((await client.send(heartbeats, heartbeat(3))).body.throttleTimeMs).toBe(3);
  });

  test('closing rejects pending requests', async () => {
    const { port } = await startHeartbeatServer();
    const client = newClient({ port });
    const pending = client.send(heartbeats, heartbeat(13));
    client.close();
    await expect(pending).rejects.toThrow('this client is closed');
    await expect(client.send(heartbeats, heartbeat(1))).rejects.toBeInstanceOf(NodeUnavailableError);
  });
});

test('a refused connection fails the request at once', async () => {
  const { server, port } = await startServer(() => null);
  await server.stop(0);
  await expect(newClient({ port }).send(heartbeats, heartbeat(1))).rejects.toBeInstanceOf(NodeUnavailableError);
});

describe('on a scripted socket', () => {
  /** The test controls the other end of the socket. */
  function scripted(options: Partial<NodeConnectionOptions> = {}) {
    const sockets: { events: SocketEvents; written: Buffer[]; destroyed: boolean }[] = [];
    const openSocket: NodeSocketFactory = (_address, events) => {
      const socket = { events, written: [] as Buffer[], destroyed: false };
      sockets.push(socket);
      return {
        write: (chunks) => socket.written.push(Buffer.concat(chunks)),
        destroy: () => {
          socket.destroyed = true;
        },
      };
    };
    const time = new ManualTime();
    const client = newClient({ port: 1, openSocket, clock: time, timer: time, requestTimeoutMs: 1000, ...options });
    return { sockets, time, client };
  }

  function answer(frame: Buffer, headerVersion: number, body: Buffer): Buffer {
    const head = Buffer.alloc(headerVersion === 0 ? 8 : 9);
    head.writeInt32BE(head.length - 4 + body.length, 0);
    frame.copy(head, 4, 8, 12); // the correlation id
    return Buffer.concat([head, body]);
  }

  function offers(apiVersion: number): Buffer {
    return encode(apiVersionsResponse, apiVersion, { apiKeys: [{ apiKey: 12, minVersion: 0, maxVersion: 4 }] });
  }

  async function outcome(promise: Promise<unknown>): Promise<string> {
    return promise.then(
      () => 'answered',
      (error: unknown) => String(error),
    );
  }

  test('connection attempts back off exponentially', async () => {
    const { sockets, time, client } = scripted();
    const pauses: number[] = [];
    for (let attempt = 0; attempt < 8; attempt++) {
      const sent = outcome(client.send(heartbeats, { ...heartbeat(1), timeoutMs: 60_000 }));
      const startMs = time.nowMs();
      while (sockets.length === attempt) time.advance(1);
      pauses.push(time.nowMs() - startMs);
      sockets[attempt]!.events.closed('refused', true);
      expect(await sent).toContain('refused');
    }
    expect(pauses[0]).toBe(0);
    for (const [index, nominal] of [50, 100, 200, 400, 800, 1000, 1000].entries()) {
      expect(pauses[index + 1]).toBeGreaterThanOrEqual(Math.floor(nominal * 0.8));
      expect(pauses[index + 1]).toBeLessThanOrEqual(Math.ceil(nominal * 1.2));
    }
  });

  test('ApiVersions is retried with version 0 if the node rejects its version', async () => {
    const { sockets, client } = scripted();
    const sent = client.send(heartbeats, heartbeat(1));
    const [socket] = sockets;
    socket!.events.connected();
    const refusal = encode(apiVersionsResponse, 0, { errorCode: 35 });
    socket!.events.data(answer(socket!.written[0]!, 0, refusal));
    expect(socket!.written[1]!.readInt16BE(6)).toBe(0);
    socket!.events.data(answer(socket!.written[1]!, 0, offers(0)));
    // Heartbeat v4 is flexible: its header has tagged fields.
    socket!.events.data(answer(socket!.written[2]!, 1, encode(heartbeatResponse, 4, { throttleTimeMs: 9 })));
    expect((await sent).body.throttleTimeMs).toBe(9);
  });

  test('ApiVersions is retried with the version that the node names, but never with a rejected one', () => {
    const { sockets, client } = scripted();
    void outcome(client.versions());
    const [{ events, written }] = sockets;
    events.connected();
    const refusal = encode(apiVersionsResponse, 0, { errorCode: 35, apiKeys: [{ apiKey: 18, maxVersion: 3 }] });
    for (const index of [0, 1]) events.data(answer(written[index], 0, refusal));
    expect(written.slice(1).map((frame) => frame.readInt16BE(6))).toEqual([3, 0]);
    expect(written[1].includes('ottla')).toBe(true);
  });

  test('in-flight and queued requests are both limited', async () => {
    const { sockets, client } = scripted();
    const sent = Array.from({ length: 101 }, () => outcome(client.send(heartbeats, heartbeat(1))));
    expect(await sent[100]).toContain('100 requests are already queued');
    const [socket] = sockets;
    socket!.events.connected();
    socket!.events.data(answer(socket!.written[0]!, 0, offers(4)));
    expect(socket!.written.length).toBe(1 + 5);
    const response = encode(heartbeatResponse, 4, {});
    socket!.events.data(answer(socket!.written[1]!, 1, response));
    expect(socket!.written.length).toBe(1 + 6);
    expect(await sent[0]).toBe('answered');
  });

  test('a response that is malformed or has the wrong correlation id closes the connection', async () => {
    for (const spoil of [(frame: Buffer) => frame.writeInt32BE(77, 4), (frame: Buffer) => frame.fill(0xff, 9)]) {
      const { sockets, client } = scripted();
      const sent = outcome(client.send(heartbeats, heartbeat(1)));
      const [socket] = sockets;
      socket!.events.connected();
      socket!.events.data(answer(socket!.written[0]!, 0, offers(4)));
      const frame = answer(socket!.written[1]!, 1, encode(heartbeatResponse, 4, {}));
      spoil(frame);
      socket!.events.data(frame);
      expect(await sent).toContain('invalid response');
      expect(socket!.destroyed).toBe(true);
    }
  });

  test('the setup timeout doubles up to its maximum', async () => {
    const { time, client } = scripted({ setupTimeout: { initialMs: 3000, maxMs: 7000 } });
    for (const timeoutMs of [3000, 6000, 7000]) {
      const versions = outcome(client.versions());
      time.advance(timeoutMs);
      expect(await versions).toContain(`no connection within ${timeoutMs} ms`);
      time.advance(1000);
    }
  });

  test('a request has its whole timeout after a slow setup', async () => {
    const { sockets, time, client } = scripted({ setupTimeout: { initialMs: 3000, maxMs: 3000 } });
    const sent = outcome(client.send(heartbeats, { body: {} }));
    const socket = sockets[0]!;
    time.advance(900);
    socket.events.connected();
    socket.events.data(answer(socket.written[0]!, 0, offers(4)));
    time.advance(999);
    expect(socket.destroyed).toBe(false);
    time.advance(1);
    expect(await sent).toContain('timed out');
  });

  test('a connection attempt times out', async () => {
    const { sockets, time, client } = scripted();
    const versions = outcome(client.versions());
    time.advance(1000);
    expect(await versions).toContain('no connection within 1000 ms');
    expect(sockets[0]!.destroyed).toBe(true);
    expect(time.scheduledCount).toBe(0);
  });
});
