/** Evidence must come from a broker's current incarnation, and from the partition's current leader epoch. */
import { expect, test } from 'vitest';
import { LOST_DIRECTORY } from '../../../src/metadata/directory-id.ts';
import { UncleanRecovery } from '../../../src/peers/unclean-recovery.ts';
import { World } from '../../support/elections/world.ts';
import { TOPIC_IDS } from '../controller/fixture.ts';

const SESSION_MS = 1000;

/** Brokers 1 and 2 have returned from a crash, and 2 led last. Their responses are held until the test sends them. */
function leaderlessPartition() {
  const world = new World({ replicaCount: 2, minInsyncReplicas: 1, hasElr: true });
  const restart = (id) => {
    world.register(id);
    world.send(id, 'unfenceBroker', { cordonedLogDirs: [] });
  };
  restart(1);
  restart(2);

  const held = new Map();
  const connect = ({ brokerId }) => {
    const offset = new Promise((resolve) => held.set(brokerId, [...(held.get(brokerId) ?? []), resolve]));
    const send = async () => {
      const partitions = [{ partitionIndex: 0, errorCode: (await offset) === null ? -1 : 0, offset: await offset }];
      return { body: { topics: [{ name: 't', partitions }] } };
    };
    return { send, close() {} };
  };
  const { machine } = world;
  let nowMs = 0;
  const recovery = new UncleanRecovery({
    controller: {
      active: true,
      machine,
      hasSession: () => false,
      electRecoveredLeaders: async (leaders) => world.send(1, 'electRecoveredLeaders', { leaders }),
    },
    image: () => ({ brokers: new Map([1, 2].map((id) => [id, machine.brokers.broker(id)])) }),
    leaderless: () => [{ topic: 't', topicId: TOPIC_IDS[0], partition: 0, state: world.partition }],
    connect,
    toolFlags: () => [],
    sessionTimeoutMs: SESSION_MS,
    clock: { monotonicMs: () => nowMs },
    timer: { schedule: () => ({ cancel() {} }) },
    logger: { debug() {}, info() {}, warn() {} },
  });
  const pass = (durationMs = 0) => {
    nowMs += durationMs;
    recovery.check();
  };
  /** Ends the broker's oldest request with a log end offset, or with an error for null. Returns the leader. */
  const respond = async (id, offset) => {
    held.get(id).shift()(offset);
    await new Promise(setImmediate);
    pass();
    return world.partition.leader;
  };
  pass();
  return { world, restart, pass, respond };
}

test('a restart voids what the broker had reported', async () => {
  const { restart, pass, respond } = leaderlessPartition();
  await respond(1, 3);
  restart(1);
  pass();

  expect(await respond(2, 5)).toBe(-1);
  expect(await respond(1, 9)).toBe(1);
});

test('a late response of an earlier incarnation does not count', async () => {
  const { restart, pass, respond } = leaderlessPartition();
  await respond(2, 5);
  restart(1);
  pass();

  expect(await respond(1, 9)).toBe(-1);
  expect(await respond(1, 0)).toBe(2);
});

test('a leader in between voids what was reported before', async () => {
  const { world, restart, pass, respond } = leaderlessPartition();
  await respond(1, 9);
  world.elect(2);
  restart(2);
  pass();
  await respond(2, null);

  expect(await respond(2, 5)).toBe(-1);
  expect(await respond(1, 4)).toBe(2);
});

test('a broker that timed out is queried until it responds', async () => {
  const { world, pass, respond } = leaderlessPartition();
  world.reportDirectory(2, LOST_DIRECTORY);
  await respond(2, 0);
  pass(10 * SESSION_MS);

  expect(await respond(1, null)).toBe(-1);
  expect(await respond(1, 9)).toBe(1);
});
