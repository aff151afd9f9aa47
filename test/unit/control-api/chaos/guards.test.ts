/** Chaos changes a cluster only while that can neither lose a record nor undo someone else's change. */
import { describe, expect, test } from 'vitest';
import {
  moveLeader,
  quiesceBroker,
  restartBroker,
  resumeClients,
} from '../../../../src/toolkit/control-api/chaos/cluster-changes.ts';

/** Three healthy brokers. Broker 2 leads the only partition, and is the first choice for a restart. */
function fakeCluster() {
  const world = {
    partition: { leader: 2, replicas: [2, 1, 3], isr: [2, 1, 3], addingReplicas: [], removingReplicas: [] },
    third: { fenced: false, state: 'running' },
    steps: [] as string[],
    quiesce: () => true,
    onElection: () => {},
  };
  const brokers = new Map([
    [1, { fenced: false }],
    [2, { fenced: false }],
    [3, world.third],
  ]);
  const topicsByName = new Map([['orders', { partitions: new Map([[0, world.partition]]) }]]);
  const cluster = {
    home: { nodeId: 1, image: () => ({ brokers, topicsByName }) },
    brokerIds: () => [1, 2, 3],
    control: {
      stateOf: (nodeId) => (nodeId === 3 ? world.third.state : 'running'),
      change: async (nodeId, change) => world.steps.push(`${change} ${nodeId}`),
    },
    async call(_, operation) {
      if (operation !== resumeClients) world.steps.push(operation.name);
      return operation === quiesceBroker ? world.quiesce() : null;
    },
  };
  const client = {
    /** Reassignments succeed, and elections fail. */
    async sendToAny(_, { body }) {
      if (body.topics === undefined) world.onElection();
      else {
        world.partition.replicas = body.topics[0].partitions[0].replicas;
        world.steps.push(`reassign ${world.partition.replicas}`);
      }
      return { body: { responses: [{ partitions: [{ errorCode: 0 }] }], replicaElectionResults: [] } };
    },
  };
  return { world, session: { cluster, client } as never };
}

const move = (session) => moveLeader(session, { topic: 'orders', partition: 0 }, 0);

describe.each([
  ['a restart', (session) => restartBroker(session, 0)],
  ['a leader change', move],
])('%s is left out', (_, change) => {
  test.each([
    ['a broker is fenced', 'third', { fenced: true }],
    ['a broker is down but not yet fenced', 'third', { state: 'down' }],
    ['a broker is paused', 'third', { state: 'paused' }],
    ['a replica is out of sync', 'partition', { isr: [2, 1] }],
    ['a replica is being added', 'partition', { addingReplicas: [3] }],
    ['a replica is being removed', 'partition', { removingReplicas: [3] }],
  ])('if %s', async (_, part, fault) => {
    const { world, session } = fakeCluster();
    Object.assign(world[part], fault);
    expect(await change(session)).toBeNull();
    expect(world.steps).toEqual([]);
  });

  test("if the broker's requests do not finish", async () => {
    const { world, session } = fakeCluster();
    world.quiesce = () => false;
    expect(await change(session)).toBeNull();
    expect(world.steps).toEqual([quiesceBroker.name]);
  });

  test('if another broker fails while the clients are being held', async () => {
    const { world, session } = fakeCluster();
    world.quiesce = () => {
      world.third.state = 'down';
      return true;
    };
    expect(await change(session)).toBeNull();
    expect(world.steps).toEqual([quiesceBroker.name]);
  });
});

test.each(['quiesce', 'onElection'])("a leader change keeps another client's reassignment (%s)", async (moment) => {
  const { world, session } = fakeCluster();
  world[moment] = () => {
    world.partition.replicas = [3, 2, 1];
    return true;
  };
  await move(session);
  expect(world.partition.replicas).toEqual([3, 2, 1]);
});
