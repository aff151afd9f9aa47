// The stand-in for ZooKeeper and its client survive whatever the other side sends. An uncaught error fails the run.
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../../src/base/logger.ts';
import { knownBrokers } from '../../../../src/cli/zookeeper/membership.ts';
import { STAND_IN_NAME } from '../../../../src/cli/zookeeper/protocol.ts';
import { StandIn } from '../../../../src/cli/zookeeper/stand-in.ts';
import { StandInClient } from '../../../../src/cli/zookeeper/stand-in-client.ts';
import { openTextSocket } from '../../../../src/net/text-sockets.ts';
import { openMany } from '../../../support/clients/many-connections.ts';
import { fc } from '../../../support/seeded-check.ts';
import { until } from '../../../support/until.ts';

const HOST = '127.0.0.1';
const LISTENER = { name: 'A', securityProtocol: 'PLAINTEXT', host: HOST, port: 1 };
const BROKER = {
  nodeId: 1,
  clusterId: 'c',
  controller: { host: HOST, port: 1 },
  listeners: [LISTENER],
  peers: [],
  voters: { ids: [1], offset: -1 },
};
const VIEW = { standInId: 's', ensemble: [], newBrokers: 0, brokers: [BROKER] };

const nested = (depth: number) => '['.repeat(depth) + ']'.repeat(depth);
/** Returns the JSON of a broker with one field replaced by, or added as, this JSON text. */
const brokerWith = (field: string, json: string) => `${JSON.stringify(BROKER).slice(0, -1)},"${field}":${json}}`;
const request = (broker: string, chroot = '') => `{"chroot":${JSON.stringify(chroot)},"broker":${broker}}\n`;
const view = (broker: string) => `{"standInId":"s","ensemble":[],"newBrokers":0,"brokers":[${broker}]}\n`;

const BAD_BROKERS = Object.entries({
  'deep nesting': brokerWith('extra', nested(7000)),
  'numbers that grow when they are written again': brokerWith('extra', `[${Array(3000).fill('1e20')}]`),
  'more bytes than characters': brokerWith('extra', `"${'€'.repeat(8000)}"`),
  'control characters in a reason': brokerWith('aloneBecause', '"\\u001b[2J"'),
  'a flag that is an object': brokerWith('isStarting', '{}'),
});

const anyBroker = fc
  .tuple(
    fc.constantFrom(...Object.keys(BROKER), 'extra', 'aloneBecause', 'isStarting', '__proto__', 'toJSON'),
    fc.oneof(fc.json({ maxDepth: 3 }), fc.nat(8000).map(nested), fc.string()),
  )
  .map(([field, json]) => brokerWith(field, json));
const anyBytes = fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes));

async function listen(server: ReturnType<typeof createServer>) {
  const sockets: Socket[] = [];
  await once(server.on('connection', (socket) => sockets.push(socket)).listen(0, HOST), 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return { port: server.address().port, sockets };
}

const startStandIn = () => listen(new StandIn([], silentLogger).newServer());

function open(port: number, input: string | Buffer) {
  const socket = connect(port, HOST).on('error', () => {});
  onTestFinished(() => void socket.destroy());
  socket.write(input);
  return socket;
}

/** Resolves with the whole response, once the stand-in has closed the connection. */
async function responseOf(socket: Socket) {
  let response = '';
  await new Promise((resolve) => socket.on('data', (chunk) => (response += chunk)).on('close', resolve));
  return response;
}

function newClient(port: number) {
  const client = new StandInClient({ addresses: [{ host: HOST, port }], chroot: '' });
  onTestFinished(() => client.close());
  return client;
}

async function announced(port: number) {
  const client = newClient(port);
  client.send({ broker: BROKER });
  await until(() => client.brokers.length > 0);
  return client;
}

/** A server that calls itself the stand-in, and then sends what `response` returns. */
const startImpostor = (response: () => string | Buffer) =>
  listen(
    createServer((socket) => {
      socket.on('error', () => {});
      socket.once('data', (word) => socket.end(String(word) === 'srvr' ? STAND_IN_NAME : response()));
    }),
  );

it.each(BAD_BROKERS)('closes only the connection that sends %s', async (_, broker) => {
  const { port } = await startStandIn();
  const client = await announced(port);
  const socket = open(port, `otla${request(broker)}`);
  expect(await responseOf(socket.on('data', () => socket.destroy()))).toBe('');
  expect(client.brokers).toEqual([BROKER]);
});

it.each(BAD_BROKERS)('has a client that rejects a view with %s', async (_, broker) => {
  const { port } = await startImpostor(() => view(broker));
  expect(await newClient(port).find(0)).toBe(false);
});

it('passes on fields of a later release up to the depth limit, which a broker does not remember', async () => {
  const { port } = await startStandIn();
  const client = newClient(port);
  const controller = `{"host":"a","port":1,"text":"\\"${'['.repeat(50)}","extra":${nested(13)}}`;
  open(port, `otla${request(brokerWith('controller', controller))}`);
  await until(() => client.brokers.length > 0);
  expect(client.brokers[0].controller).toEqual(JSON.parse(controller));
  expect(knownBrokers(client.brokers)).toEqual([{ nodeId: 1, controller: { host: 'a', port: 1 } }]);
});

it('keeps serving a broker through arbitrary input on both protocols', async () => {
  const { port } = await startStandIn();
  const client = await announced(port);
  const word = fc.constantFrom('otla', 'otla', 'otla', 'dump', 'srvr', '\0\0\0-', '');
  const line = fc.oneof(
    anyBytes,
    fc.tuple(anyBroker, fc.constantFrom('', '', '/a', '\n\ud800')).map((each) => request(...each)),
  );
  const send = async (start, lines) =>
    void (await responseOf(open(port, Buffer.concat([start, ...lines].map((each) => Buffer.from(each)))).end()));
  const inputs = await fc.sample(fc.tuple(word, fc.array(line, { maxLength: 3 })), { numRuns: 200 });
  await Promise.all(inputs.map((input) => send(...input)));
  expect(await responseOf(open(port, 'ruok'))).toBe('imok');
  await until(() => JSON.stringify(client.brokers) === JSON.stringify([BROKER]));
});

it('has a client that takes only well-formed brokers from arbitrary responses', async () => {
  const responses = await fc.sample(fc.oneof(anyBytes, anyBroker.map(view), anyBroker.map(view)), { numRuns: 100 });
  const { port } = await startImpostor(() => responses.pop() ?? `${JSON.stringify(VIEW)}\n`);
  const seen = [];
  const follow = (client: StandInClient) => {
    client.onChange = () => seen.push(...JSON.parse(JSON.stringify(knownBrokers(client.brokers))));
    return client.find(0).finally(() => client.close());
  };
  await Promise.all(responses.map(() => follow(newClient(port))));
  expect(seen.length).toBeGreaterThan(0);
  for (const peer of seen) expect(Number.isInteger(peer.nodeId)).toBe(true);
});

it('drops the largest requests when all together are too large, and buffers one view for a client that does not read', async () => {
  const { port, sockets } = await startStandIn();
  const large = (nodeId: number) => request(JSON.stringify({ ...BROKER, nodeId, extra: 'x'.repeat(16_000) }));
  for (let nodeId = 2; nodeId < 42; nodeId++) open(port, `otla${large(nodeId)}`);
  await until(() => sockets.filter(({ bytesRead }) => bytesRead > 16_000).length === 40);
  const client = await announced(port);
  for (let nodeId = 100; nodeId < 115; nodeId++) {
    client.send({ broker: { ...BROKER, nodeId } });
    await new Promise((resolve) => {
      client.onChange = () => client.brokers.some((each) => each.nodeId === nodeId) && resolve(null);
    });
  }
  expect(client.brokers).toHaveLength(33);
  expect(Math.max(...sockets.map(({ writableLength }) => writableLength))).toBeLessThan(600_000);
});

it('limits the connections of all its ports together', async () => {
  const standIn = new StandIn([], silentLogger);
  const [first, second] = [await listen(standIn.newServer()), await listen(standIn.newServer())];
  const [oldest] = await openMany(256, () => ({ socket: open(first.port, '') }));
  await until(() => first.sockets.length === 256);
  expect(await responseOf(open(second.port, 'ruok'))).toBe('');
  oldest.socket.destroy();
  await until(async () => (await responseOf(open(second.port, 'ruok'))) === 'imok');
});

it('escapes control characters in the response to dump', async () => {
  const { port } = await startStandIn();
  await once(open(port, `otla${request(JSON.stringify(BROKER), '/a\n\x1b')}`), 'data');
  expect(await responseOf(open(port, 'dump'))).toBe('\t/a\\u000a\\u001b/brokers/ids/1\n');
});

it('gives up on a server that never finishes its first line', async () => {
  const { port } = await listen(createServer((socket) => socket.on('error', () => {}).write('{')));
  const timeouts = new Set<() => void>();
  const timer = { schedule: (_, action) => timeouts.add(action) && { cancel: () => timeouts.delete(action) } };
  const socket = openTextSocket({ host: HOST, port }, timer);
  await once(socket, 'data');
  for (const action of timeouts) action();
  expect(socket.destroyed).toBe(true);
});
