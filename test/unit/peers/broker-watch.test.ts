import { describe, expect, test } from 'vitest';
import { BrokerConnections, presenceClientId } from '../../../src/controller/broker-connections.ts';
import type { BrokerImage } from '../../../src/metadata/metadata-image.ts';
import type { NodeSocketFactory, SocketEvents } from '../../../src/net/node-socket.ts';
import { BrokerWatch } from '../../../src/peers/broker-watch.ts';
import { encodeInto } from '../../../src/wire/codec.ts';
import { brokerHeartbeatRequest } from '../../../src/wire/schema/broker-heartbeat.ts';
import { requestHeader } from '../../../src/wire/schema/request-header.ts';
import { Writer } from '../../../src/wire/writer.ts';
import { broker as brokerImage, image } from '../apis/api-fakes.ts';
import { FakeTime } from '../replication/fakes.ts';

const broker = (brokerId: number, change: Partial<BrokerImage> = {}): BrokerImage =>
  brokerImage(brokerId, {
    brokerEpoch: 10 + brokerId,
    listeners: [
      { name: 'OUTSIDE', host: 'localhost', port: 1, securityProtocol: 0 },
      { name: 'INSIDE', host: 'broker', port: 9000 + brokerId, securityProtocol: 0 },
    ],
    ...change,
  });

function heartbeatFrame(brokerEpoch: number): Buffer {
  const writer = new Writer();
  encodeInto(requestHeader, 2, { requestApiKey: 63, requestApiVersion: 1, correlationId: 1, clientId: '2' }, writer);
  const heartbeat = { brokerId: 2, brokerEpoch, currentMetadataOffset: 0, wantFence: false, wantShutDown: false };
  encodeInto(brokerHeartbeatRequest, 1, heartbeat, writer);
  return writer.toBuffer();
}

function presenceFrame(brokerEpoch: number): Buffer {
  const writer = new Writer();
  const clientId = presenceClientId({ brokerId: 2, brokerEpoch });
  encodeInto(requestHeader, 1, { requestApiKey: 18, requestApiVersion: 0, correlationId: 1, clientId }, writer);
  return writer.toBuffer();
}

class World {
  readonly connections = new BrokerConnections();
  readonly time = new FakeTime();
  /** The open sockets, by port. */
  readonly open = new Map<number, SocketEvents>();
  readonly down: number[] = [];
  readonly #openSocket: NodeSocketFactory = ({ port }, events) => {
    this.open.set(port, events);
    return { write: () => undefined, destroy: () => this.open.delete(port) };
  };
  readonly watch = new BrokerWatch({
    nodeId: 1,
    listenerName: 'INSIDE',
    openSocket: this.#openSocket,
    isAuthenticating: false,
    openVoterSocket: this.#openSocket,
    connections: this.connections,
    voterAddress: (nodeId) => (nodeId === 3 ? { host: 'broker', port: 9103 } : null),
    isDown: ({ brokerEpoch }) => this.down.push(brokerEpoch),
    clock: this.time,
    timer: this.time,
  });

  update(...brokers: BrokerImage[]): void {
    this.watch.update(image(brokers, []));
  }

  close(port: number, isRefused: boolean): void {
    const events = this.open.get(port)!;
    this.open.delete(port);
    events.closed('', isRefused);
  }

  /** A connection to the controller on which `frame` arrives. Returns the function that closes it. */
  inbound(frame: Buffer, mayActAsBroker = true): () => void {
    const peer = {};
    this.connections.received(frame, peer, () => mayActAsBroker);
    return () => this.connections.closed(peer);
  }

  /** Advances time until the watch reconnects, and returns the new socket. */
  again(port: number): SocketEvents {
    this.time.advance(1000);
    return this.open.get(port)!;
  }
}

test('a broker is down when its connection has closed and its port, which accepted before, refuses', () => {
  const world = new World();
  world.update(broker(1), broker(2), broker(3, { fenced: true }));
  expect([...world.open.keys()]).toEqual([9002]);
  world.open.get(9002)!.connected();
  world.inbound(presenceFrame(12))();
  // A lost connection alone does not prove that the broker is down.
  world.close(9002, false);
  world.again(9002).connected();
  world.close(9002, false);
  expect(world.down).toEqual([]);
  world.again(9002);
  world.close(9002, true);
  expect(world.down).toEqual([12]);
  world.again(9002);
  world.close(9002, true);
  expect(world.down).toEqual([12]);
  world.watch.controllerActivated();
  expect(world.down).toEqual([12, 12]);
  expect([2, 3].map((brokerId) => world.watch.isRefusing(brokerId))).toEqual([true, false]);
  // The refusal came from another machine, and the broker is still up.
  world.again(9002).connected();
  expect(world.watch.isRefusing(2)).toBe(false);
  world.watch.controllerActivated();
  expect(world.down).toEqual([12, 12]);
  world.watch.close();
  expect(world.open.size).toBe(0);
});

test('a broker is not considered down if its port never accepted a connection from this node', () => {
  const world = new World();
  world.update(broker(2));
  world.inbound(presenceFrame(12))();
  world.close(9002, true);
  world.again(9002);
  world.close(9002, true);
  world.watch.controllerActivated();
  expect(world.down).toEqual([]);
  world.watch.close();
  expect(world.time.scheduled).toBe(0);
});

test('the watch starts over for each incarnation of a broker, and ignores fenced brokers', () => {
  const world = new World();
  world.update(broker(2));
  world.open.get(9002)!.connected();
  world.update(broker(2, { brokerEpoch: 20 }));
  world.inbound(presenceFrame(20))();
  world.close(9002, true);
  expect(world.down).toEqual([]);
  world.again(9002).connected();
  world.update(broker(2, { brokerEpoch: 20, fenced: true }));
  expect(world.open.size).toBe(0);
  world.watch.close();
  world.update(broker(2, { brokerEpoch: 30 }));
  expect(world.open.size).toBe(0);
});

describe("a broker with only a heartbeat connection, like Apache Kafka's,", () => {
  function watched() {
    const world = new World();
    world.update(broker(2));
    world.open.get(9002)!.connected();
    const refuse = () => {
      world.close(9002, true);
      world.time.advance(5000);
    };
    return { world, refuse };
  }

  test('is down when that connection has closed and its port refuses', () => {
    const { world, refuse } = watched();
    world.inbound(heartbeatFrame(12))();
    refuse();
    expect(world.down).toEqual([12]);
  });

  test('is not down while it is connected, nor when the connection is reset during an outage of its port', () => {
    const { world, refuse } = watched();
    world.inbound(heartbeatFrame(12))();
    const reset = world.inbound(heartbeatFrame(12));
    refuse();
    reset();
    world.time.advance(5000);
    expect(world.down).toEqual([]);
  });

  test('is not down for a controller that it left, and that becomes active again', () => {
    const { world, refuse } = watched();
    world.inbound(heartbeatFrame(12))();
    world.watch.controllerActivated();
    refuse();
    expect(world.down).toEqual([]);
  });

  test('is not kept alive by another incarnation, a malformed request or a request of a closed connection', () => {
    const { world, refuse } = watched();
    world.inbound(heartbeatFrame(12))();
    world.inbound(heartbeatFrame(11));
    for (const length of [1, 9, 20]) world.inbound(heartbeatFrame(12).subarray(0, length));
    const peer = {};
    world.connections.closed(peer);
    world.connections.received(heartbeatFrame(12), peer, () => true);
    refuse();
    expect(world.down).toEqual([12]);
  });
});

test.each([
  { controllerPort: 'refuses', down: [13] },
  { controllerPort: 'accepts', down: [] },
])('a voter that never connected is down only if its controller port refuses too: it $controllerPort', (row) => {
  const world = new World();
  world.update(broker(3));
  world.open.get(9003)!.connected();
  world.close(9003, true);
  expect(world.down).toEqual([]);
  const probe = world.again(9103);
  if (row.controllerPort === 'refuses') world.close(9103, true);
  else probe.connected();
  expect(world.down).toEqual(row.down);
  world.watch.close();
  expect([world.open.size, world.time.scheduled]).toEqual([0, 0]);
});

test('a client that may not act as a broker can neither have one fenced nor keep one from being fenced', () => {
  const world = new World();
  world.update(broker(2));
  world.open.get(9002)!.connected();
  world.inbound(presenceFrame(12), false)();
  world.inbound(heartbeatFrame(12), false)();
  world.close(9002, true);
  expect(world.down).toEqual([]);

  world.inbound(presenceFrame(12), false);
  world.inbound(presenceFrame(12))();
  world.time.advance(1000);
  expect(world.down).toEqual([12]);
});

test('a connection that cannot log in to a secured listener is renewed before the listener closes it', () => {
  const world = new World();
  world.update(broker(2, { listeners: [{ name: 'INSIDE', host: 'broker', port: 9002, securityProtocol: 3 }] }));
  const first = world.open.get(9002)!;
  first.connected();
  world.inbound(presenceFrame(12))();
  world.time.advance(3000);
  expect(world.open.get(9002)).not.toBe(first);
  world.close(9002, true);
  expect(world.down).toEqual([12]);
  world.watch.close();
  expect(world.time.scheduled).toBe(0);
});
