import { afterEach, describe, expect, it } from 'vitest';
import { systemRandom, systemTimer } from '../../../src/base/system.ts';
import type { Dispatch } from '../../../src/net/connection.ts';
import { unlimitedConnections } from '../../../src/net/connection-limits.ts';
import { FreePorts } from '../../../src/net/free-ports.ts';
import { listenTcp } from '../../../src/net/listening-socket.ts';
import { SocketServer, type SocketServerOptions } from '../../../src/net/socket-server.ts';
import type { ConnectionContext } from '../../../src/wire/connection-context.ts';
import { budgetOf } from '../../support/budgets.ts';
import { hasIpv6 } from '../../support/ipv6.ts';
import {
  CollectingLogger,
  framed,
  limitsOf,
  memoryOf,
  RawClient,
  request,
  startServer,
  stopServers,
  textOf,
} from '../../unit/net/fakes.ts';

const FETCH = 1;
const echo: Dispatch = (frame) => [framed(frame)];

afterEach(stopServers);

function listener(addresses: string[], port = 0, name = 'PLAINTEXT') {
  return { name, securityProtocol: 'PLAINTEXT' as const, addresses, port };
}

/** Not bound yet. */
function newServer(listeners: SocketServerOptions['listeners'], dispatch = echo, listen = listenTcp): SocketServer {
  return new SocketServer({
    listeners,
    listen,
    frameSizeMax: 1000,
    connectionsMaxIdleMs: -1,
    limits: limitsOf({}),
    memory: memoryOf({}),
    timeBudget: budgetOf({ nowMs: () => 0, monotonicMs: () => 0 }, setImmediate),
    dispatch,
    clock: { nowMs: () => 0, monotonicMs: () => 0 },
    timer: systemTimer,
    logger: new CollectingLogger(),
  });
}

describe('listeners', () => {
  it('bind both loopback addresses on one free port', async () => {
    const peers: ConnectionContext[] = [];
    const { port } = await startServer(
      (frame, peer) => {
        peers.push(peer);
        return [framed(frame)];
      },
      { listeners: [listener(['127.0.0.1', '::1'])] },
    );
    expect(port).toBeGreaterThan(0);
    const hosts = hasIpv6 ? ['127.0.0.1', '::1'] : ['127.0.0.1'];
    for (const host of hosts) {
      const client = await RawClient.connect(port, host);
      client.send(request(FETCH, 'x'));
      await client.receive();
    }
    expect(peers.map(({ localHost, clientAddress }) => [localHost, clientAddress])).toEqual(
      hosts.map((host) => [host, host]),
    );
    for (const peer of peers) {
      expect(peer).toMatchObject({ listenerName: 'PLAINTEXT', localPort: port, principal: 'User:ANONYMOUS' });
      expect(peer.connectionId).toContain(`:${port}-`);
    }
  });

  it('tag connections with their name, and bind all addresses if the host is empty', async () => {
    const names: string[] = [];
    const server = newServer([listener(['127.0.0.1'], 0, 'INSIDE'), listener([''], 0, 'OUTSIDE')], (frame, peer) => {
      names.push(`${peer.listenerName} ${peer.clientAddress}`);
      return [framed(frame)];
    });
    const bound = await server.bind();
    server.open();
    for (const { port } of bound) {
      const client = await RawClient.connect(port);
      client.send(request(FETCH, 'x'));
      await client.receive();
    }
    expect(names).toEqual(['INSIDE 127.0.0.1', 'OUTSIDE 127.0.0.1']);
    await server.stop(100);
  });

  it('explain that a port is in use, and leave nothing bound', async () => {
    const { port } = await startServer(echo);
    const free = listener(['127.0.0.1'], 0, 'FIRST');
    await expect(startServer(echo, { listeners: [free, listener(['127.0.0.1'], port, 'SECOND')] })).rejects.toThrow(
      `Cannot listen on port ${port} for listener SECOND (127.0.0.1): the port is already in use. Is another broker running?`,
    );
  });

  it('report a port in use before the broker starts too', async () => {
    const { port } = await startServer(echo);
    const second = newServer([listener(['127.0.0.1'], 0, 'FIRST'), listener(['127.0.0.1'], port, 'SECOND')]);
    await expect(second.reserve()).rejects.toThrow('the port is already in use');
    await second.stop(0);
  });

  it('refuse clients until they are bound, except on ports that the kernel picks', async () => {
    const [port] = await new FreePorts(systemRandom).take(1);
    const server = newServer([listener(['127.0.0.1'], port, 'CONFIGURED'), listener(['127.0.0.1'], 0, 'PICKED')]);
    const [picked, ...others] = await server.reserve();
    expect([picked!.name, others]).toEqual(['PICKED', []]);
    const early = await RawClient.connect(picked!.port);
    await expect(RawClient.connect(port!)).rejects.toThrow('ECONNREFUSED');
    expect(await server.bind()).toMatchObject([{ name: 'CONFIGURED', port }]);
    server.open();
    for (const client of [early, await RawClient.connect(port!)]) {
      client.send(request(FETCH, 'in'));
      expect(textOf((await client.receive())!)).toBe('in');
    }
    await server.stop(100);
  });

  it('never open a configured port only to close it again', async () => {
    const [port] = await new FreePorts(systemRandom).take(1);
    const listened: number[] = [];
    const server = newServer([listener(['127.0.0.1'], port)], echo, (address, events) => {
      listened.push(address.port);
      return listenTcp(address, events);
    });
    await server.reserve();
    await server.bind();
    await server.stop(0);
    expect(listened.filter((each) => each === port)).toHaveLength(1);
  });

  it('let early clients wait until the broker serves', async () => {
    const server = newServer([listener(['127.0.0.1'])]);
    const [bound] = await server.bind();
    const client = await RawClient.connect(bound!.port);
    client.send(request(FETCH, 'early'));
    const answer = client.receive();
    const first = await Promise.race([answer, new Promise((resolve) => setTimeout(resolve, 100, 'nothing yet'))]);
    expect(first).toBe('nothing yet');
    server.open();
    expect(textOf((await answer)!)).toBe('early');
    await server.stop(100);
  });

  it('close a connection beyond max.connections.per.ip', async () => {
    const logger = new CollectingLogger();
    const { port, server } = await startServer(echo, { limits: limitsOf({ countPerAddressMax: 2 }), logger });
    const first = await RawClient.connect(port);
    await RawClient.connect(port);
    const third = await RawClient.connect(port);
    await third.closed();
    expect(logger.lines).toHaveLength(1);
    expect(logger.lines[0]).toContain('max.connections.per.ip');
    first.destroy();
    while (server.connectionCount === 2) await new Promise((resolve) => setImmediate(resolve));
    const fourth = await RawClient.connect(port);
    fourth.send(request(FETCH, 'in'));
    expect(textOf((await fourth.receive())!)).toBe('in');
  });

  it.each(['another one closes', 'the limit is raised'])(
    'keep a connection beyond max.connections waiting until %s',
    async (event) => {
      const logger = new CollectingLogger();
      const limits = limitsOf({ countMax: 1 });
      const { port, server } = await startServer(echo, { limits, logger });
      const first = await RawClient.connect(port);
      const second = await RawClient.connect(port);
      second.send(request(FETCH, 'waited'));
      while (logger.lines.length === 0) await new Promise((resolve) => setImmediate(resolve));
      expect(logger.lines[0]).toContain('max.connections (1)');
      expect(server.connectionCount).toBe(1);
      if (event === 'another one closes') first.destroy();
      else {
        limits.update({ ...unlimitedConnections, countMax: 2 });
        server.limitsChanged();
      }
      expect(textOf((await second.receive())!)).toBe('waited');
    },
  );
});

describe('stop', () => {
  it('finishes the request in flight, accepts no more, and frees the port', async () => {
    let finish: () => void = () => {};
    const handled: string[] = [];
    const { port, server } = await startServer((frame) => {
      handled.push(textOf(frame));
      return new Promise((resolve) => {
        finish = () => resolve([framed(frame)]);
      });
    });
    const client = await RawClient.connect(port);
    const idle = await RawClient.connect(port);
    client.send(Buffer.concat([request(FETCH, 'in hand'), request(FETCH, 'too late')]));
    while (handled.length === 0) await new Promise((resolve) => setImmediate(resolve));
    const stopped = server.stop(5000);
    await idle.closed();
    finish();
    expect(textOf((await client.receive())!)).toBe('in hand');
    await stopped;
    await client.closed();
    expect(handled).toEqual(['in hand']);
    await expect(RawClient.connect(port)).rejects.toThrow('ECONNREFUSED');
  });

  it('closes connections that do not finish in time', async () => {
    const { port, server } = await startServer(() => new Promise(() => {}));
    const client = await RawClient.connect(port);
    client.send(request(FETCH, 'for ever'));
    await new Promise((resolve) => setTimeout(resolve, 30));
    await server.stop(30);
    await client.closed();
    expect(server.connectionCount).toBe(0);
  });
});
