import { once } from 'node:events';
import { describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../../src/base/logger.ts';
import { parseCommandLine } from '../../../../src/cli/command-line.ts';
import { loadNodeConfig } from '../../../../src/config/node-config.ts';
import { textOf } from '../../../../src/local/start/given-options.ts';
import { expanded } from '../../../../src/local/start/option-table.ts';
import { Node } from '../../../../src/node/node.ts';
import { systemPlatform } from '../../../../src/node/platform.ts';
import { freePort } from '../../../support/processes.ts';
import { call, rawConnection, rawRequest } from './http-client.ts';

const INDEX = rawRequest('GET /api/v1');
const ENDLESS_WAIT = rawRequest('GET /api/v1/topics/absent/records?atLeast=1&timeoutMs=600000');

/** After `hurry()`, the node's timers of 30 seconds expire at once. */
async function startNode(settings = {}, platform = systemPlatform) {
  let isHurried = false;
  const schedule: typeof platform.timer.schedule = (delayMs, action) =>
    platform.timer.schedule(isHurried && delayMs === 30_000 ? 1 : delayMs, action);
  const config = loadNodeConfig({
    flags: new Map([['listeners', 'PLAINTEXT://127.0.0.1:0']]),
    overrides: new Map(Object.entries(settings)),
  });
  const options = { config, ephemeral: true, format: true, topics: [], logger: silentLogger };
  const node = await Node.start({ ...options, platform: { ...platform, timer: { schedule } } });
  onTestFinished(() => node.stop());
  const hurry = (): void => {
    isHurried = true;
  };
  return { node, address: node.bootstrapServers, hurry };
}

describe('an HTTP connection to the Kafka port', () => {
  it('may split its method, and pipeline requests, which are served in order', async () => {
    const { address } = await startNode();
    const connection = rawConnection(address, 'PO');
    await call(address, 'GET /');
    const produce = rawRequest('POST /api/v1/topics/a/records', '[{"value":"piped"}]');
    connection.socket.write(`${produce.slice(2)}${rawRequest('GET /api/v1/topics/a/records')}`);
    expect((await connection.until(/200 OK.*200 OK.*\]\n/s)).split('200 OK')[2]).toContain('"value":"piped"');

    connection.socket.write('GET / HTTP/1.1\r\nno header\r\n\r\n');
    expect(await connection.closed).toMatch(/HTTP\/1.1 400 .*not valid HTTP/s);
    expect(await rawConnection(address, `GET /${'a'.repeat(70_000)}`).closed).toMatch(/^HTTP\/1.1 431/);
  });

  it('responds to a complete request before it refuses the invalid input that follows', async () => {
    const { address } = await startNode();
    const produce = rawRequest('POST /api/v1/topics/a/records', '[{"value":"applied"}]');
    expect(await rawConnection(address, `${produce}garbage\r\n\r\n`).closed).toMatch(
      /^HTTP\/1.1 200 .*"offset":0.*HTTP\/1.1 400 .*not valid HTTP/s,
    );
  });

  it('is served after startup if it arrives earlier', async () => {
    let early: ReturnType<typeof rawConnection> | undefined;
    const listen: typeof systemPlatform.listen = async (address, events) => {
      const server = await systemPlatform.listen(address, events);
      early = rawConnection(`:${server.port}`, INDEX);
      await once(early.socket, 'connect');
      return server;
    };
    await startNode({}, { ...systemPlatform, listen });
    expect(await early!.until(/\}\n/)).toContain('"name":"Ottla"');
  });

  it('counts towards the connection limits', async () => {
    const { address } = await startNode({ 'max.connections.per.ip': '1' });
    const first = rawConnection(address, INDEX);
    await first.until(/200 OK/);
    expect(await rawConnection(address, INDEX).closed).toBe('');
    first.socket.destroy();
    await expect.poll(() => call(address, 'GET /'), { timeout: 60_000 }).toMatchObject({ status: 200 });
  });

  it('is closed when idle, but not during a wait', async () => {
    const { address } = await startNode({ 'connections.max.idle.ms': '250' });
    const waiting = rawConnection(address, ENDLESS_WAIT);
    await rawConnection(address, INDEX).closed;
    await rawConnection(address, INDEX).closed;
    expect(waiting.socket.destroyed).toBe(false);
  });

  it('is closed if its headers or its body are late, or if it does not read a long response', async () => {
    const accepted = [];
    const listen = (address, events) =>
      systemPlatform.listen(address, {
        ...events,
        connected(socket) {
          accepted.push(socket);
          events.connected(socket);
        },
      });
    const { address, hurry } = await startNode({}, { ...systemPlatform, listen });
    const body = Array.from({ length: 24 }, () => ({ value: 'x'.repeat(900_000) }));
    expect((await call(address, 'POST /api/v1/topics/large/records', { body })).status).toBe(200);
    hurry();
    expect(await rawConnection(address, 'GET / HTTP/1.1\r\nHost:').closed).toBe('');
    expect(await rawConnection(address, rawRequest('POST /api/v1/topics', '{', 9)).closed).toMatch(/^HTTP\/1.1 408/);

    accepted.length = 0;
    const stalled = rawConnection(address, rawRequest('GET /api/v1/topics/large/records'));
    stalled.socket.pause();
    // The client would notice only a reset, which Wine does not send.
    await expect.poll(() => accepted.at(0)?.destroyed).toBe(true);
  });

  it.each(['stop', 'kill'] as const)('closes on %s; waits and streams report a stop', async (how) => {
    const { node, address } = await startNode();
    const waiting = rawConnection(address, ENDLESS_WAIT);
    const idle = rawConnection(address, INDEX);
    const stream = rawConnection(
      address,
      'GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\nAccept: text/event-stream\r\n\r\n',
    );
    await Promise.all([idle.until(/200 OK/), stream.until(/id: /)]);
    await node[how]();
    const [waited, streamed] = await Promise.all([waiting.closed, stream.closed, idle.closed]);
    if (how === 'kill') return;
    expect(waited).toMatch(/^HTTP\/1.1 503 .*OTTLA_NOT_RUNNING/s);
    expect(streamed).toContain('event: error\ndata: {"code":"OTTLA_NOT_RUNNING"');
  });

  it('gets an error that explains how to enable the API, even in the middle of a long body', async () => {
    const { address } = await startNode({ 'ottla.http.enable': 'false' });
    expect(await call(address, 'POST /api/v1/topics', { body: ' '.repeat(2 ** 20) })).toMatchObject({
      status: 403,
      json: { code: 'OTTLA_NOT_ENABLED', message: expect.stringContaining('--http') },
    });
  });

  it('is never served on a controller listener', async () => {
    const controller = `127.0.0.1:${await freePort()}`;
    await startNode({
      'ottla.http.enable': 'true',
      listeners: `PLAINTEXT://127.0.0.1:0,CONTROLLER://${controller}`,
      'controller.listener.names': 'CONTROLLER',
    });
    expect(await rawConnection(controller, INDEX).closed).toBe('');
  });
});

describe('the listeners that serve HTTP', () => {
  function namesFor(args: string[], sources = {}): string[] {
    const command = parseCommandLine(args, '0.0.0');
    if (command.kind !== 'start') throw new Error('not a start command');
    const { config, host, port, advertise } = expanded(command);
    const overrides = textOf(config);
    return [...loadNodeConfig({ overrides, listenerFlags: { host, port, advertise }, ...sources }).httpListenerNames];
  }

  it('are those on loopback in the developer profile, and all with --http or its variable', () => {
    const file =
      'process.roles=broker,controller\nnode.id=1\ncontroller.listener.names=CONTROLLER\n' +
      'controller.quorum.voters=1@localhost:9093\nlisteners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093';
    const exposed = ['--host', '0.0.0.0'];
    expect(namesFor([])).toEqual(['PLAINTEXT']);
    expect(namesFor(exposed)).toEqual([]);
    expect(namesFor([...exposed, '--http'])).toEqual(['PLAINTEXT']);
    expect(namesFor(exposed, { environment: { KAFKA_OTTLA_HTTP_ENABLE: 'true' } })).toEqual(['PLAINTEXT']);
    expect(namesFor([], { file })).toEqual([]);
    expect(namesFor(['--http'], { file })).toEqual(['PLAINTEXT']);
  });
});
