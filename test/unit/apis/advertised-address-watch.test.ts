import { expect, test } from 'vitest';
import { AdvertisedAddressWatch } from '../../../src/apis/events/advertised-address-watch.ts';
import type { BrokerEvent } from '../../../src/base/event-log.ts';
import { FakeTime } from '../replication/fakes.ts';

const [PRODUCE, METADATA, FIND_COORDINATOR] = [0, 3, 10];

function newWatch(advertised = { host: 'kafka', port: 9092 }, { localHost = '127.0.0.1', dialledHost = null } = {}) {
  const time = new FakeTime();
  const events: BrokerEvent[] = [];
  const brokers = new Map([[1, { brokerId: 1, listeners: [{ name: 'PLAINTEXT', ...advertised }] }]]);
  const metadata = { brokerId: 1, dialledHost, image: { brokers } };
  const watch = new AdvertisedAddressWatch({
    events: { report: (event) => events.push(event) },
    metadata: metadata as never,
    clock: time,
  });
  const observers = watch.observing(new Map());
  const connection = { listenerName: 'PLAINTEXT', clientAddress: '127.0.0.1', localHost, localPort: 9092 };
  const send = (apiKey: number, clientAddress = '127.0.0.1') => {
    const frame = Buffer.from([0, apiKey, 0, 0, 0, 0, 0, 0, 0, 3, ...Buffer.from('app')]);
    if (watch.isWaiting) watch.received(frame, { ...connection, clientAddress } as never);
  };
  const repeat = (apiKey: number, request: object, response: object, times: number, intervalMs: number) => {
    for (let i = 0; i < times; i++) {
      send(apiKey);
      observers.get(apiKey)!(request, response, { clientId: 'app', connection } as never);
      time.advance(intervalMs);
    }
  };
  return {
    events,
    watch,
    send,
    findCoordinator: (times: number, nodeId = 1) => repeat(FIND_COORDINATOR, {}, { nodeId }, times, 2000),
    findLeader({ times = 5, intervalMs = 1000, leaders = [1], allowAutoTopicCreation = true } = {}) {
      const topics = [{ name: 't', partitions: leaders.map((leaderId) => ({ leaderId })) }];
      repeat(METADATA, { topics, allowAutoTopicCreation }, { topics }, times, intervalMs);
    },
  };
}

test('a client that keeps looking up its leader or coordinator is reported', () => {
  const { events, findLeader, findCoordinator } = newWatch();
  findLeader();
  findCoordinator(3);
  expect(events.map(({ explanation }) => explanation)).toEqual([
    expect.stringContaining(
      'client app looked up its leader at least 5 times in 4000 ms and sent no other request, so it probably cannot reach kafka:9092',
    ),
    expect.stringContaining('its coordinator at least 3 times'),
  ]);
});

test('tools, health checks, admin clients and clients of other brokers are not reported', () => {
  for (const lookups of [
    { times: 2 },
    { times: 10, intervalMs: 10 },
    { times: 100, intervalMs: 5000 },
    { times: 100, allowAutoTopicCreation: false },
    { times: 100, leaders: [1, 2] },
    { times: 100, leaders: [] },
  ]) {
    const { events, findLeader, findCoordinator } = newWatch();
    findLeader(lookups);
    findCoordinator(10, 2);
    expect(events).toEqual([]);
  }
});

test('a health check that sends two requests every five seconds is not reported', () => {
  const { events, findLeader } = newWatch();
  for (let run = 0; run < 20; run++) for (const intervalMs of [5, 5000]) findLeader({ times: 1, intervalMs });
  expect(events).toEqual([]);
});

test('a client that reaches the broker is cleared, even from another address, and its host is not watched again', () => {
  const { events, watch, send, findLeader } = newWatch();
  findLeader({ times: 4 });
  send(PRODUCE, '::1');
  findLeader({ times: 4 });
  send(PRODUCE);
  findLeader({ times: 100 });
  expect([events, watch.isWaiting]).toEqual([[], false]);
});

test('a client that is connected to the advertised loopback address is not watched', () => {
  const { watch, findLeader } = newWatch({ host: 'localhost', port: 9092 });
  findLeader({ times: 1 });
  expect(watch.isWaiting).toBe(false);
});

test.each([
  ['::1', () => '127.0.0.1', false],
  ['::1', null, false],
  ['127.0.1.1', () => 'laptop', false],
  ['192.0.2.1', () => 'kafka', true],
])(
  'a client that arrives on %s and gets an equivalent host is watched only beyond loopback (%#)',
  (localHost, dialledHost, isWatched) => {
    const { watch, findLeader } = newWatch({ host: '127.0.0.1', port: 9092 }, { localHost, dialledHost });
    findLeader({ times: 1 });
    expect(watch.isWaiting).toBe(isWatched);
  },
);
