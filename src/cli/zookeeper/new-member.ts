/** Collects what `decidePlacement` needs to know about a broker with empty directories, and words its result. */

import { unreachable } from '../../base/assert.ts';
import type { Logger } from '../../base/logger.ts';
import { sleep } from '../../base/sleep.ts';
import { systemClock, systemRandom, systemTimer } from '../../base/system.ts';
import { randomUuid } from '../../base/uuid.ts';
import { ConfigError, settingError } from '../../config/config-key.ts';
import { formatEndpoint } from '../../config/listeners.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { decidePlacement, lateStandInWaitMs, type Obstacle } from '../../membership/placement.ts';
import { acceptsConnections } from '../../net/text-sockets.ts';
import { controllerHost, freeControllerPort } from './member-settings.ts';
import { controllersOf, knownBrokers, type Member } from './membership.ts';
import { type Peer, runningBroker } from './protocol.ts';
import { type StandInClient, waitUntil } from './stand-in-client.ts';

export const RAN_ALONE = 'its data directory was formatted without the stand-in';

const QUIET_WAIT_MS = 3000;
const MAJORITY_WAIT_MS = 60_000;
const SILENCE_WAIT_MS = 60_000;
const RETRY_MS = 250;

interface NewBroker {
  /** The reason why the broker cannot have peers. */
  readonly aloneBecause: string | undefined;
  readonly logger: Logger;
}

/** Resolves with true if a stand-in responds in time. `waitMs` applies to an address beyond loopback. Rejects with ConfigError. */
export async function findStandIn(
  client: StandInClient,
  { waitMs, aloneBecause, logger }: NewBroker & { readonly waitMs: number },
): Promise<boolean> {
  await client.find(waitMs);
  const wasSilent = await waitWhileSilent(client, logger);
  // A server that has hung and then gone may be restarting.
  if (wasSilent) await client.find(waitMs);
  if (client.hasFoundStandIn) return true;

  const lateMs = lateStandInWaitMs({
    isOnLoopback: client.hasAddress && client.isOnLoopback,
    hasFoundZooKeeper: client.hasFoundZooKeeper,
    canHavePeers: aloneBecause === undefined,
  });
  if (lateMs === 0) return false;
  logger.info(
    `waiting up to ${lateMs / 1000} s for ZooKeeper's stand-in to listen at the address in zookeeper.connect`,
  );
  await waitUntil(() => client.hasFoundStandIn || client.hasFoundZooKeeper, lateMs);
  await waitWhileSilent(client, logger);
  return client.hasFoundStandIn;
}

/** A paused stand-in may know a cluster, so running alone could create a second one. Resolves with true if it waited. */
async function waitWhileSilent(client: StandInClient, logger: Logger): Promise<boolean> {
  const { silentAddress } = client;
  if (silentAddress === undefined) return false;
  const limit = `${SILENCE_WAIT_MS / 1000} s`;
  const cause = `the ZooKeeper address ${formatEndpoint(silentAddress)} accepts connections but does not respond`;
  logger.warn(`waiting up to ${limit}, because ${cause}`);
  if (await waitUntil(() => client.silentAddress === undefined, SILENCE_WAIT_MS)) return true;
  throw settingError(
    `After ${limit}, this broker cannot tell whether its cluster exists, because ${cause}. Nothing was written. Resume or restart that server, or correct zookeeper.connect.`,
    'zookeeper.connect',
  );
}

/** Resolves while this broker holds the lock, which its announcement then releases. Rejects with ConfigError. */
export async function placeNewBroker(
  client: StandInClient,
  config: NodeConfig,
  { aloneBecause, logger }: NewBroker,
): Promise<{ readonly member: Member; readonly expectsVote: boolean }> {
  const given = config.zooKeeperSettings!;
  const ownId = given.has('broker.id') || given.has('node.id') ? config.nodeId : null;
  // A name lookup can be slow, and must not keep other brokers from the lock.
  const host = await controllerHost(config);

  const lock = new Lock(client, ownId, logger);
  let wait: { readonly kind: Obstacle['kind']; readonly sinceMs: number } | undefined;
  for (;;) {
    await lock.acquire();

    const { brokers, awaitedIds } = client;
    const known = knownBrokers(brokers);
    const controllers = controllersOf(known).filter(({ nodeId }) => nodeId !== ownId);
    const isReached = await Promise.all(controllers.map((each) => acceptsConnections(each, systemTimer)));
    const knowledge = {
      ownId,
      ownClusterId: config.clusterId,
      aloneBecause,
      running: brokers.map(runningBroker),
      knownIds: known.map(({ nodeId }) => nodeId),
      reachedIds: controllers.filter((_, index) => isReached[index]).map(({ nodeId }) => nodeId),
      awaitedIds,
    };

    const nowMs = systemClock.monotonicMs();
    let action = decidePlacement({ ...knowledge, waitedMs: 0 });
    // Each obstacle has its own time, which begins when it appears.
    if (action.kind === 'wait' && action.obstacle.kind === wait?.kind) {
      action = decidePlacement({ ...knowledge, waitedMs: nowMs - wait.sinceMs });
    }

    if (action.kind === 'refuse') {
      const connect = given.get('zookeeper.connect')!;
      const { reason, remedy } = wordingOf(action.obstacle, config, known);
      throw settingError(
        `This broker cannot join the cluster at ${connect.text}, because ${reason}. Nothing was written. ${remedy} For a separate cluster, add a chroot such as /second to ${connect.typed}.`,
        connect.typed,
      );
    }

    if (action.kind === 'wait') {
      if (action.obstacle.kind !== wait?.kind) {
        wait = { kind: action.obstacle.kind, sinceMs: nowMs };
        const { reason } = wordingOf(action.obstacle, config, known);
        logger.info(`waiting up to ${action.limitMs / 1000} s, because ${reason}`);
      }
    } else if (lock.isHeld) {
      const { nodeId, voters, expectsVote } = action;
      const peers = known.filter((peer) => peer.nodeId !== nodeId);
      const clusterId = brokers[0]?.clusterId ?? config.clusterId ?? randomUuid(systemRandom);
      const controller = action.hasController ? { host, port: await freeControllerPort(config, peers) } : null;
      return { member: { nodeId, clusterId, controller, peers, voters }, expectsVote };
    }

    await sleep(systemTimer, RETRY_MS);
  }
}

/** A broker holds the lock if a majority of the ensemble's stand-ins have given it theirs. */
class Lock {
  readonly #client: StandInClient;
  readonly #newId: number | undefined;
  readonly #logger: Logger;
  #attempt = 0;

  constructor(client: StandInClient, ownId: number | null, logger: Logger) {
    this.#client = client;
    this.#newId = ownId ?? undefined;
    this.#logger = logger;
  }

  get isHeld(): boolean {
    return this.#client.locksHeld >= this.#client.majority;
  }

  async acquire(): Promise<void> {
    const client = this.#client;
    while (!this.isHeld) {
      // Brokers that each hold a minority try again after random delays.
      if (this.#attempt === 0 || client.locksHeld > 0) client.send({ attempt: ++this.#attempt, newId: this.#newId });
      const hasMajority = (): boolean => client.standIns >= client.majority;
      if (!(await waitUntil(hasMajority, QUIET_WAIT_MS))) {
        this.#logger.warn("waiting for ZooKeeper's stand-in", { needed: client.majority, responding: client.standIns });
      }
      if (!(await waitUntil(hasMajority, MAJORITY_WAIT_MS))) {
        throw new ConfigError(
          `A new broker needs ${client.majority} of the ZooKeeper stand-ins, so that only one cluster forms, but ${client.standIns} responded within ${MAJORITY_WAIT_MS / 1000} s. Start them with zookeeper-server-start.`,
        );
      }
      await waitUntil(() => this.isHeld, 500 + systemRandom.nextInt(1000));
    }
  }
}

function wordingOf(
  obstacle: Obstacle,
  { nodeId, clusterId }: NodeConfig,
  known: readonly Peer[],
): { readonly reason: string; readonly remedy: string } {
  const useKraft = 'Change that, or give all brokers KRaft settings.';
  const restore = 'Restore its data directory, or start all brokers with empty ones.';

  switch (obstacle.kind) {
    case 'other-runs-alone': {
      const reformat = 'Stop that broker, and start it with an empty data directory, which has none of its topics.';
      const remedy = obstacle.because === RAN_ALONE ? reformat : useKraft;
      return { reason: `broker ${obstacle.nodeId} runs alone: ${obstacle.because}`, remedy };
    }
    case 'must-run-alone':
      return { reason: obstacle.because, remedy: useKraft };
    case 'several-clusters':
      return { reason: 'its brokers belong to different clusters', remedy: 'Stop those that do not belong there.' };
    case 'other-cluster-id':
      return { reason: `its id is ${obstacle.clusterId}, not ${clusterId}`, remedy: 'Remove CLUSTER_ID.' };
    case 'id-in-use':
      return { reason: `broker ${nodeId} is already running`, remedy: 'Give each broker its own broker.id.' };
    case 'own-vote-lost': {
      const { length } = obstacle.voterIds;
      const role = length === 1 ? 'the only voter' : `one of only ${length} voters`;
      const reason = `broker ${nodeId} was ${role} and has lost its data, so the quorum cannot elect a leader`;
      return { reason, remedy: restore };
    }
    case 'voters-down': {
      const { voterIds, downIds } = obstacle;
      const down = `no controller responds for ${brokerList(downIds)}`;
      return {
        reason: `the quorum needs a majority of its voters (${voterIds.join(', ')}), and ${down}`,
        remedy: 'Start the missing voters with their data, or start all brokers with empty data directories.',
      };
    }
    case 'voters-unreachable': {
      const others = controllersOf(known).filter((each) => obstacle.otherIds.includes(each.nodeId));
      return {
        reason: `it reaches ${obstacle.reached} of the controllers at ${others.map(formatEndpoint).join(', ')}`,
        remedy:
          'A controller listens on a further port, which no port mapping covers. Give the brokers a common network, and an inter-broker listener that advertises their names in it.',
      };
    }
    case 'cluster-stopped':
      return {
        reason: `a cluster has met at this stand-in, and ${brokerList(obstacle.awaitedIds)} may still return with its data; if none does, this broker founds a new cluster`,
        remedy: 'Start those brokers.',
      };
    default:
      return unreachable(obstacle);
  }
}

function brokerList(ids: readonly number[]): string {
  return `${ids.length > 1 ? 'brokers' : 'broker'} ${ids.join(', ')}`;
}
