// The rules by which brokers meet at the ZooKeeper stand-in, run in a model of the cluster.
import { expect, test } from 'vitest';
import { decidePlacement, type Knowledge } from '../../../src/membership/placement.ts';
import { nextVoterChange } from '../../../src/membership/voter-rules.ts';
import { fc } from '../../support/seeded-check.ts';
import { ClusterModel } from './cluster-model.ts';

function startAll(model: ClusterModel, durationMs: number): void {
  for (const broker of model.brokers) model.start(broker);
  model.run(durationMs);
}

function expectWhole(model: ClusterModel): void {
  expect(model.clusters).toHaveLength(1);
  expect(model.brokers.filter(({ state }) => state !== 'running')).toEqual([]);
  const [{ voters }] = model.clusters;
  expect(voters.map(model.isRunning)).toEqual(model.brokers.length < 3 ? [true] : [true, true, true]);
}

test('no second cluster forms, and a cluster that keeps a majority of its voters becomes whole', async () => {
  const step = fc.record({
    event: fc.constantFrom('start', 'start', 'start', 'kill', 'empty', 'recreate', 'stop all', 'restart stand-in'),
    index: fc.nat(59),
    thenMs: fc.constantFrom(0, 250, 250, 500, 1000, 2250, 4000, 35_000),
  });
  const scenario = fc.record({
    size: fc.integer({ min: 1, max: 5 }),
    hasIds: fc.boolean(),
    lateMs: fc.constantFrom(0, 3000),
    formingMs: fc.constantFrom(3500, 3750, 4000, 10_000, 10_000),
    steps: fc.array(step, { maxLength: 25, size: 'max' }),
  });
  const seen = new Set<string>();
  const property = fc.property(scenario, ({ size, hasIds, lateMs, formingMs, steps }) => {
    const model = new ClusterModel(size, hasIds, lateMs);
    startAll(model, formingMs);
    for (const { event, index, thenMs } of steps) {
      const broker = model.brokers[index % size];
      if (event === 'restart stand-in') model.restartStandIn(lateMs);
      else if (event === 'stop all') for (const each of model.brokers) model.kill(each);
      else if (event !== 'start') model.kill(broker, { empties: event !== 'kill' });
      if (event === 'start' || event === 'recreate') model.start(broker);
      model.run(thenMs);
    }
    startAll(model, 10_000);
    const [cluster, other] = model.clusters;
    if (cluster !== undefined && other === undefined && model.keepsMajority(cluster)) {
      // A broker may have been refused just before the voters returned.
      startAll(model, 10_000);
      expectWhole(model);
      seen.add('whole');
    }
    for (const each of model.seen) seen.add(each);
  });
  await fc.assert(property, { numRuns: 500 });
  const actions = ['found', 'join', 'replace', 'wait', 'refuse', 'whole'];
  const obstacles = ['cluster-stopped', 'own-vote-lost', 'voters-down'];
  expect([...seen]).toEqual(expect.arrayContaining([...actions, ...obstacles, '3 to 2 voters', '2 to 1 voters']));
});

test.each([true, false])('three brokers are recreated one by one, twice, and then together (ids: %s)', (hasIds) => {
  const model = new ClusterModel(3, hasIds, 3000);
  startAll(model, 10_000);
  const [cluster] = model.clusters;
  for (const broker of [...model.brokers, ...model.brokers]) {
    model.kill(broker, { empties: true });
    startAll(model, 3000);
    expectWhole(model);
    expect(model.clusters[0]).toBe(cluster);
  }
  for (const broker of model.brokers) model.kill(broker, { empties: true });
  startAll(model, 2000);
  expectWhole(model);
});

const replica = (nodeId: number, silentMs = 0) => ({ nodeId, silentMs });

test('no voter is removed while the others could not commit that', () => {
  const voters = [replica(1), replica(2, 9000), replica(3, 500)];
  expect(nextVoterChange({ leaderId: 1, voters, candidates: [replica(3)] })).toBeNull();
});

test('a refusal blames the network only if the voters are known to serve', () => {
  const voters = { ids: [1, 2, 3], offset: 5 };
  const broker = (nodeId: number) => ({ nodeId, clusterId: 'c', hasController: true, isStarting: false, voters });
  const known: Knowledge = {
    ownId: 4,
    running: [broker(1)],
    knownIds: [1, 2, 3],
    reachedIds: [1],
    awaitedIds: [],
    waitedMs: 30_000,
  };
  expect(decidePlacement(known)).toMatchObject({ kind: 'refuse', obstacle: { kind: 'voters-down', downIds: [2, 3] } });
  expect(decidePlacement({ ...known, running: [broker(1), broker(2)] })).toMatchObject({
    kind: 'refuse',
    obstacle: { kind: 'voters-unreachable', reached: 1 },
  });
});
