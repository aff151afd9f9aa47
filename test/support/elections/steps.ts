/** Everything that can happen next to the partition, except for an election by comparison. */
import { LOST_DIRECTORY } from '../../../src/metadata/directory-id.ts';
import { BROKERS, type World } from './world.ts';

export type Step = [name: string, run: () => void];

export const STEPS = {
  writes,
  partialWrites,
  retries,
  joins,
  lags,
  kills,
  stops,
  sessions,
  damage,
  reassignments,
  settings,
  controllers,
};

const ASSIGNMENTS = [[1], [2], [3], [1, 2], [1, 3], [2, 3], [1, 2, 3]];

function* writes(world: World): Generator<Step> {
  if (canCommit(world)) yield ['write', () => commit(world, extendedLog(world))];
}

/** These steps leave unacknowledged records on some replicas, so that logs can diverge. */
function* partialWrites(world: World): Generator<Step> {
  const { leader } = world.partition;
  if (!world.isRunning(leader)) return;
  yield ['write to the leader only', () => world.setLog(leader, extendedLog(world))];
  for (const id of followers(world).filter(world.isRunning)) yield [`${id} fetches`, () => fetch(world, id)];
}

function* joins(world: World): Generator<Step> {
  const { isr } = world.partition;
  for (const id of followers(world).filter(world.isRunning)) {
    if (!isr.includes(id))
      yield [
        `${id} joins`,
        all(
          () => fetch(world, id),
          () => world.alterIsr([...isr, id]),
        ),
      ];
  }
  for (const id of isr.filter(world.isLost).filter(world.isRunning)) {
    yield [`${id} reports its repair`, () => world.reportDirectory(id)];
  }
}

function* lags(world: World): Generator<Step> {
  const { isr } = world.partition;
  for (const id of followers(world)) {
    if (isr.includes(id)) yield [`${id} lags`, () => world.alterIsr(isr.filter((other) => other !== id))];
  }
}

/** The leader acknowledges an idempotent producer's retry without writing, if its log has the batch. */
function* retries(world: World): Generator<Step> {
  if (canCommit(world)) yield ['retry', () => commit(world, world.model.logs[world.partition.leader])];
}

function* kills(world: World): Generator<Step> {
  for (const id of running(world)) yield [`kill ${id}`, () => end(world, id, 'crashed')];
  for (const id of BROKERS) if (!world.isRunning(id)) yield [`start ${id}`, () => start(world, id)];
}

function* stops(world: World): Generator<Step> {
  for (const id of running(world)) yield [`stop ${id}`, () => end(world, id, 'stopped')];
}

/** The controller's view is wrong after these steps: a dead broker is unfenced, or a live one is fenced. */
function* sessions(world: World): Generator<Step> {
  for (const id of running(world)) {
    yield [`${id} crashes unnoticed`, () => world.setProcess(id, 'crashed')];
    if (!world.isActive(id)) yield [`unfence ${id}`, () => unfence(world, id)];
  }
  yield ['all crash unnoticed', all(...running(world).map((id) => () => world.setProcess(id, 'crashed')))];
  for (const id of world.partition.replicas.filter(world.isActive))
    yield [`fence ${id}`, () => world.send(id, 'fenceBroker')];
}

function* damage(world: World): Generator<Step> {
  if (world.model.damage !== null) return;
  for (const id of world.partition.replicas) {
    if (world.isRunning(id)) continue;
    const log = world.model.logs[id];
    // After a clean stop, the checkpoints prove every loss. Without ELR, nothing is promised for silent damage.
    const mayBeSilent = world.model.processes[id] === 'crashed' && world.machine.features.eligibleLeaderReplicasEnabled;
    const kinds = mayBeSilent ? ['reported', 'silent'] : ['reported'];
    for (const kind of kinds) {
      for (const length of log.keys()) {
        const note = () => world.update({ damage: kind, reporter: kind === 'reported' ? id : null });
        yield [
          `${kind} damage leaves ${id} ${length} records`,
          all(note, () => world.setLog(id, log.slice(0, length))),
        ];
      }
    }
  }
}

function* reassignments(world: World): Generator<Step> {
  for (const target of ASSIGNMENTS) yield [`reassign to ${target}`, () => world.reassign(target)];
  yield ['cancel', () => world.reassign(null)];
}

function* settings(world: World): Generator<Step> {
  for (const count of [1, 2, 3]) yield [`min.insync.replicas=${count}`, () => world.setMinInsyncReplicas(count)];
}

function* controllers(world: World): Generator<Step> {
  if (world.partition.witnesses?.length) yield ['a new controller loads a snapshot', () => world.loadSnapshot()];
}

/** Applies what the brokers do by themselves after each step. */
export function settle(world: World) {
  const { leader, leaderRecoveryState, isr } = world.partition;
  if (leaderRecoveryState === 'RECOVERING' && world.isRunning(leader)) world.alterIsr(isr);
  const { replicas } = world.partition;
  for (const id of BROKERS) if (!replicas.includes(id) && world.isRunning(id)) world.setLog(id, []);

  // Nothing is promised for a record whose only assigned copy was damaged.
  if (world.model.damage === null) return;
  world.update({ acknowledged: world.model.acknowledged.slice(0, Math.max(...replicas.map((id) => world.kept(id)))) });
}

function start(world: World, id) {
  world.register(id);
  world.setProcess(id, 'running');
  if (world.model.reporter === id) {
    world.update({ reporter: null });
    if (world.partition.replicas.length > 1) world.reportDirectory(id, LOST_DIRECTORY);
  }
  unfence(world, id);
}

function unfence(world: World, id) {
  world.send(id, 'unfenceBroker', { cordonedLogDirs: [] });
}

function end(world: World, id, state) {
  if (state === 'stopped') world.send(id, 'controlledShutdown');
  world.send(id, 'fenceBroker');
  world.setProcess(id, state);
}

function running(world: World) {
  return world.partition.replicas.filter(world.isRunning);
}

/** Returns the replicas that have a running leader. */
function followers(world: World) {
  const { leader, replicas } = world.partition;
  return world.isRunning(leader) ? replicas.filter((id) => id !== leader) : [];
}

function fetch(world: World, id) {
  world.setLog(id, world.model.logs[world.partition.leader]);
}

function extendedLog({ model, partition }: World) {
  return [...model.logs[partition.leader], partition.leaderEpoch];
}

function canCommit(world: World) {
  const { leader, isr, replicas } = world.partition;
  return [leader, ...isr].every(world.isRunning) && isr.length >= Math.min(world.minInsyncReplicas, replicas.length);
}

function commit(world: World, log) {
  for (const id of world.partition.isr) world.setLog(id, log);
  world.update({ acknowledged: log });
}

function all(...actions) {
  return () => {
    for (const action of actions) action();
  };
}
