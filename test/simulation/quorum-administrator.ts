/**
 * An admin client for the quorum. It upgrades kraft.version to allow voter changes, then removes and re-adds voters as
 * `kafka-metadata-quorum remove-controller` and `add-controller` do. At least two voters always remain, and a removed one continues as an
 * observer. If a voter returns with a new disk, its old directory id is removed first, and its new one is added.
 */
import { errorName } from '../../src/wire/errors.ts';
import { addRaftVoterRequest, addRaftVoterResponse } from '../../src/wire/schema/add-raft-voter.ts';
import { describeQuorumRequest, describeQuorumResponse } from '../../src/wire/schema/describe-quorum.ts';
import { removeRaftVoterRequest, removeRaftVoterResponse } from '../../src/wire/schema/remove-raft-voter.ts';
import { updateFeaturesRequest, updateFeaturesResponse } from '../../src/wire/schema/update-features.ts';
import { Client, type ClientOptions } from './client.ts';
import { CLUSTER_ID, CONTROLLER_IDS, CONTROLLER_LISTENER, CONTROLLER_PORT, hostOf } from './simulated-cluster.ts';

const VOTERS_MIN = 2;
const TIMEOUT_MS = 1500;
const PAUSE_MS_MAX = 3000;
const UPGRADE = 1;
const METADATA_TOPIC = '__cluster_metadata';

export interface QuorumAdministratorOptions {
  readonly stopped: () => boolean;
  /** Whether a controller may have lost its disk, in which case no other voter may be removed. */
  readonly isCareful: () => boolean;
  readonly busy: (isBusy: boolean) => void;
}

/** Runs until `stopped`, and finishes only when all controllers are voters again. */
export async function runQuorumAdministrator(
  options: ClientOptions,
  { stopped, isCareful, busy }: QuorumAdministratorOptions,
): Promise<void> {
  const client = new Client(options);
  const { random } = options;
  while (!(await raiseKraftVersion(client))) await client.pause();
  for (;;) {
    const quorum = await describe(client);
    const isLast = stopped();
    if (quorum !== null) {
      const { voters, observers } = quorum;
      const present = newestOfEach([...voters, ...observers]);
      const missing = observers.filter((observer) => present.has(observer) && isController(observer));
      const gone = voters.find((voter) => !present.has(voter));
      if (isLast && gone === undefined && voters.length === CONTROLLER_IDS.length) return;
      busy(true);
      if (gone !== undefined) await remove(client, gone);
      else if (missing.length > 0 && (isLast || random.oneIn(2))) await add(client, random.pick(missing));
      else if (!isLast && !isCareful() && voters.length > VOTERS_MIN) await remove(client, random.pick(voters));
      busy(false);
    }
    await client.think(isLast ? TIMEOUT_MS : random.nextInt(PAUSE_MS_MAX));
  }
}

async function raiseKraftVersion(client: Client): Promise<boolean> {
  const answer = await client.ask(
    client.anyBroker(),
    { request: updateFeaturesRequest, response: updateFeaturesResponse },
    {
      versions: { min: 1, max: 2 },
      body: {
        timeoutMs: TIMEOUT_MS,
        featureUpdates: [{ feature: 'kraft.version', maxVersionLevel: 1, upgradeType: UPGRADE }],
      },
    },
  );
  return answer !== null && errorName(answer.errorCode) === 'NONE';
}

interface ReplicaState {
  readonly replicaId: number;
  readonly replicaDirectoryId: string;
  readonly lastFetchTimestamp: number;
}

async function describe(
  client: Client,
): Promise<{ readonly voters: readonly ReplicaState[]; readonly observers: readonly ReplicaState[] } | null> {
  const answer = await client.ask(
    client.anyBroker(),
    { request: describeQuorumRequest, response: describeQuorumResponse },
    {
      versions: { min: 2, max: 2 },
      body: { topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] },
    },
  );
  const partition = answer?.topics[0]?.partitions[0];
  if (partition === undefined || errorName(partition.errorCode) !== 'NONE') return null;
  return { voters: partition.currentVoters, observers: partition.observers };
}

function isController({ replicaId }: ReplicaState): boolean {
  return CONTROLLER_IDS.includes(replicaId);
}

/** A node whose disk was replaced is also listed with its old directory id for a while. */
function newestOfEach(replicas: readonly ReplicaState[]): ReadonlySet<ReplicaState> {
  const newest = new Map<number, ReplicaState>();
  for (const replica of replicas) {
    const other = newest.get(replica.replicaId);
    if (other === undefined || other.lastFetchTimestamp < replica.lastFetchTimestamp) {
      newest.set(replica.replicaId, replica);
    }
  }
  return new Set(newest.values());
}

async function add(client: Client, { replicaId, replicaDirectoryId }: ReplicaState): Promise<void> {
  await client.ask(
    client.anyBroker(),
    { request: addRaftVoterRequest, response: addRaftVoterResponse },
    {
      body: {
        ...{ clusterId: CLUSTER_ID, timeoutMs: TIMEOUT_MS, voterId: replicaId, voterDirectoryId: replicaDirectoryId },
        listeners: [{ name: CONTROLLER_LISTENER, host: hostOf(replicaId), port: CONTROLLER_PORT }],
      },
    },
  );
}

async function remove(client: Client, { replicaId, replicaDirectoryId }: ReplicaState): Promise<void> {
  await client.ask(
    client.anyBroker(),
    { request: removeRaftVoterRequest, response: removeRaftVoterResponse },
    { body: { clusterId: CLUSTER_ID, voterId: replicaId, voterDirectoryId: replicaDirectoryId } },
  );
}
