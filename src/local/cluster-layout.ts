/**
 * The layout of a cluster on one machine. Broker IDs start at 1, and the first three brokers are also controllers. A
 * cluster of one or two brokers has a single controller, because a quorum of two tolerates no failure. The cluster's
 * directory holds everything that must stay the same across restarts:
 *
 *     <data-dir>/cluster.json    the cluster ID, the broker count, and the controllers' ports and directory IDs
 *     <data-dir>/broker-1/ …     each broker's data
 *     <data-dir>/.lock           held by the process that runs the cluster
 */

import { asError } from '../base/error-text.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import { isUuid, randomUuid, type Uuid } from '../base/uuid.ts';
import { type Endpoint, formatEndpoint } from '../config/listeners.ts';
import { atomicWriteFile } from '../io/atomic-write.ts';
import { type FileLock, type FileSystem, isRefusal, type LockRefusal, lockRefusalMessage } from '../io/file-system.ts';
import { trustNamedDirectories } from '../io/link-ownership.ts';
import { makeIgnoredDirectory } from '../io/make-directory.ts';
import { MemoryFileSystem } from '../io/memory-file-system.ts';
import { META_PROPERTIES, readMetaProperties, readOwnFile } from '../log/directory/directory-files.ts';
import { isForeignLink, isLink } from '../log/directory/log-folders.ts';
import { CorruptFileError, withRemedy } from '../log/storage-error.ts';
import { CopyMarker } from '../node/copy-marker.ts';
import { ClusterError } from '../node/public-errors.ts';
import { hasMetadataRecords, refuseDamagedDirectory } from '../quorum/damaged-directory.ts';
import { CLUSTER_FILE, warnOfForeignEntries } from '../quorum/directory-contents.ts';
import { FirstStart } from '../quorum/first-start.ts';
import { FormatError, type FormatOptions } from '../quorum/format.ts';
import { ignoreBrokerFiles } from '../quorum/ignored-files.ts';
import { removeForeignLink } from '../quorum/linked-folders.ts';
import { lostVoters } from '../quorum/lost-voters.ts';
import { QuorumStorageError } from '../quorum/quorum-storage.ts';
import { refuseNewerRelease, releaseMismatch } from '../quorum/release-check.ts';
import { StoredLevels } from '../quorum/stored-levels.ts';
import { SUPPORTED_KRAFT_VERSIONS, type Voter } from '../raft/voter-set.ts';

const LOCK_FILE = '.lock';
const CONTROLLER_LISTENER = 'CONTROLLER';
const INTERNAL_LISTENER = 'INTERNAL';
const CONTROLLER_HOST = '127.0.0.1';
const CONTROLLERS_MAX = 3;
const PORT_MAX = 65_535;
export const BROKERS_MAX = 1000;

export { ClusterError };

export interface ClusterController {
  readonly nodeId: number;
  readonly port: number;
  /**
   * The directory ID that the cluster was bootstrapped with. A directory that is emptied or added later gets a new ID.
   */
  readonly directoryId: Uuid;
}

export interface ClusterLayout {
  readonly clusterId: Uuid;
  readonly brokers: number;
  readonly controllers: readonly ClusterController[];
}

export function controllerCount(brokers: number): number {
  return brokers < CONTROLLERS_MAX ? 1 : CONTROLLERS_MAX;
}

export function nodeIdsOf({ brokers, firstId = 1 }: Pick<ClusterDirectoryOptions, 'brokers' | 'firstId'>): number[] {
  return Array.from({ length: brokers }, (_, index) => index + firstId);
}

/**
 * Returns the initial quorum that is written when a member's directory is formatted. `isFormed` means that the initial
 * controllers have already been formatted once.
 */
export function memberQuorum(layout: ClusterLayout, nodeId: number, isFormed: boolean): FormatOptions['quorum'] {
  const isController = layout.controllers.some((controller) => controller.nodeId === nodeId);
  // If a controller's directory needs formatting after the cluster has formed, the controller has lost its disk. It
  // must not vote under its old identity, so it gets no initial voters and joins the quorum as a new voter.
  if (!isController || isFormed) return { kind: 'static' };
  return {
    kind: 'initialControllers',
    voters: layout.controllers.map(
      (controller): Voter => ({
        voterId: controller.nodeId,
        directoryId: controller.directoryId,
        endpoints: [{ name: CONTROLLER_LISTENER, host: CONTROLLER_HOST, port: controller.port }],
        kraftVersions: SUPPORTED_KRAFT_VERSIONS,
      }),
    ),
  };
}

/** Returns only the settings that make a node a member of this cluster. The rest are composed as for any other node. */
export function memberSettings(
  layout: ClusterLayout,
  member: {
    readonly nodeId: number;
    readonly host: string;
    readonly port: number;
    readonly dataDir: string;
    readonly advertise?: Endpoint | undefined;
  },
): Map<string, string> {
  const { nodeId, host, port, dataDir, advertise } = member;
  const own = layout.controllers.find((controller) => controller.nodeId === nodeId);
  const listeners = [`PLAINTEXT://${formatEndpoint({ host, port })}`];
  if (own !== undefined) {
    listeners.push(`${CONTROLLER_LISTENER}://${formatEndpoint({ host: CONTROLLER_HOST, port: own.port })}`);
  }
  const settings = new Map([
    ['node.id', String(nodeId)],
    ['process.roles', own === undefined ? 'broker' : 'broker,controller'],
    ['listeners', listeners.join(',')],
    ['controller.listener.names', CONTROLLER_LISTENER],
    [
      'controller.quorum.bootstrap.servers',
      layout.controllers.map((controller) => `${CONTROLLER_HOST}:${controller.port}`).join(','),
    ],
    ['log.dirs', dataDir],
  ]);
  if (own !== undefined) settings.set('controller.quorum.auto.join.enable', 'true');
  if (advertise !== undefined) {
    // The advertised address may be unreachable from inside a container, so the brokers reach each other on loopback.
    const internal = `${INTERNAL_LISTENER}://${CONTROLLER_HOST}:0`;
    settings.set('listeners', [...listeners, internal].join(','));
    settings.set('advertised.listeners', `PLAINTEXT://${formatEndpoint(advertise)},${internal}`);
    settings.set('inter.broker.listener.name', INTERNAL_LISTENER);
    const names = ['PLAINTEXT', INTERNAL_LISTENER, CONTROLLER_LISTENER];
    settings.set('listener.security.protocol.map', names.map((name) => `${name}:PLAINTEXT`).join(','));
  }
  return settings;
}

const memberSettingNames: ReadonlySet<string> = new Set([
  'node.id',
  'broker.id',
  'process.roles',
  'listeners',
  'advertised.listeners',
  'advertised.host.name',
  'advertised.port',
  'log.dirs',
  'log.dir',
  'metadata.log.dir',
  'controller.listener.names',
  'controller.quorum.voters',
  'controller.quorum.bootstrap.servers',
]);

/** Rejects settings that identify a single node, because a cluster chooses them for its brokers. */
export function refuseMemberSettings(
  brokers: number,
  names: Iterable<string>,
  typed = (name: string): string => name,
): void {
  const own = [...names].filter((name) => memberSettingNames.has(name)).map(typed);
  if (own.length === 0) return;
  const reason =
    brokers === 1
      ? "even a cluster of one chooses its broker's ID, listeners and directories. Remove the setting, or leave out the brokers option " +
        '(--brokers). To restart a broker without that option, stop it or kill its process, and start it with the same data directory and ports.'
      : 'each broker needs a different value. Remove the setting, or start each broker separately with its own server.properties.';
  throw new ClusterError(`${own.join(', ')} cannot be set for a cluster, because ${reason}`, {
    code: 'OTTLA_INVALID_CONFIG',
  });
}

/** Returns consecutive ports starting at `first`, or all zeros if `first` is 0. */
export function brokerPorts(first: number, brokers: number): number[] {
  if (!Number.isInteger(brokers) || brokers < 1 || brokers > BROKERS_MAX) {
    throw new ClusterError(`A cluster has 1 to ${BROKERS_MAX} brokers, not ${brokers}.`, {
      code: 'OTTLA_INVALID_OPTION',
    });
  }
  if (first + brokers - 1 > PORT_MAX) {
    throw new ClusterError(`${brokers} brokers starting at port ${first} would need ports above ${PORT_MAX}.`, {
      code: 'OTTLA_INVALID_OPTION',
    });
  }
  return Array.from({ length: brokers }, (_, index) => (first === 0 ? 0 : first + index));
}

export interface ClusterDirectoryOptions {
  readonly fileSystem: FileSystem;
  readonly path: string;
  /** Whether the user named the directory, and Ottla did not only find it. */
  readonly isNamed?: boolean;
  readonly brokers: number;
  /** The first broker's ID, which is 1 by default. It is not stored, so only an ephemeral cluster may set it. */
  readonly firstId?: number | undefined;
  /** The ID for a new cluster, which is random if omitted. An existing cluster must have this ID. */
  readonly clusterId?: string | undefined;
  /** The release that a new cluster is formatted for. An existing cluster must have its metadata.version. */
  readonly releaseVersion?: string | undefined;
  /** The topics to create at startup. */
  readonly topics?: readonly { readonly name: string; readonly replicationFactor: number }[];
  /**
   * Picks free ports that are not in `except`. `except` lists the ports that the cluster already uses, which would
   * appear to be free while the cluster is stopped.
   */
  readonly freePorts: (count: number, except: readonly number[]) => Promise<number[]>;
  readonly random: Random;
  readonly logger: Logger;
}

/** A cluster's data directory, which stays locked until `close` is called. */
export class ClusterDirectory {
  readonly layout: ClusterLayout;
  readonly copyMarker: CopyMarker;
  readonly #fileSystem: FileSystem;
  readonly #path: string;
  readonly #lock: FileLock;
  #firstStart: FirstStart | null = null;
  #isFormed: boolean;
  /**
   * The broker count in cluster.json. After brokers are added, this keeps the old count until every new broker has
   * started once, so that the cluster can still be started at its old size.
   */
  #storedBrokers: number;

  private constructor(options: ClusterDirectoryOptions, lock: FileLock, stored: StoredCluster, storedBrokers: number) {
    this.#fileSystem = options.fileSystem;
    this.#path = options.path;
    this.#lock = lock;
    this.copyMarker = new CopyMarker(options.fileSystem, options.path);
    const { isFormed, ...layout } = stored;
    this.layout = layout;
    this.#isFormed = isFormed;
    this.#storedBrokers = storedBrokers;
  }

  /** Rejects with ClusterError if the directory is in use or belongs to a different cluster. */
  static async open(options: ClusterDirectoryOptions): Promise<ClusterDirectory> {
    const { fileSystem, path, brokers } = options;
    if (fileSystem.exists(`${path}/${META_PROPERTIES}`)) {
      throw new ClusterError(notAClusterMessage(fileSystem, path));
    }
    const memberPaths = nodeIdsOf(options).map((nodeId) => memberPathOf(path, nodeId));
    checkRelease(options, memberPaths);

    const firstStart = FirstStart.begin(fileSystem, [path, ...memberPaths]);
    const lock = lockDirectory(fileSystem, path);
    if (isRefusal(lock)) {
      throw new ClusterError(
        lock.isCertain
          ? `The cluster in ${path} is already running. Stop it first, or choose another directory for a second one. It is held by ${lock.holder}.`
          : lockRefusalMessage(path, `${path}/${LOCK_FILE}`, lock),
        { code: 'OTTLA_DIRECTORY_LOCKED' },
      );
    }

    try {
      new CopyMarker(fileSystem, path).assertAbsent();
      const file = `${path}/${CLUSTER_FILE}`;
      const hasFile = fileSystem.exists(file);
      const known = hasFile ? readCluster(fileSystem, file) : clusterOfMembers(options);

      // The cluster cannot grow until all initial controllers are formatted. Otherwise the controllers could be
      // formatted with different sets of initial voters.
      if (known !== null && (brokers < known.brokers || (brokers > known.brokers && !known.isFormed))) {
        throw new ClusterError(
          `${path} holds a cluster of ${known.brokers} brokers, not ${brokers}. Start it with ${known.brokers}, or choose another ` +
            'directory for a new cluster.',
        );
      }
      if (known !== null && options.clusterId !== undefined && known.clusterId !== options.clusterId) {
        throw new ClusterError(
          `${path} holds the cluster ${known.clusterId}, but cluster ${options.clusterId} is expected.`,
        );
      }

      // The topics are checked before the cluster grows. A cluster cannot shrink again, so a start that is certain to
      // fail must not add brokers.
      const overReplicated = options.topics?.find(({ replicationFactor }) => replicationFactor > brokers);
      if (known !== null && brokers > known.brokers && overReplicated !== undefined) {
        throw new ClusterError(
          `Topic "${overReplicated.name}" needs ${overReplicated.replicationFactor} replicas, but the cluster would have ${brokers} brokers. ` +
            'Lower its replication factor, or start more brokers.',
          { code: 'OTTLA_INVALID_OPTION' },
        );
      }

      if (known !== null) refuseDamagedMembers(options, known);
      const lostQuorum = known?.isFormed ? lostQuorumError(fileSystem, path, known) : null;
      if (lostQuorum !== null) throw lostQuorum;

      const cluster = known?.brokers === brokers ? known : await clusterOf(options, known);
      for (const memberPath of memberPaths) checkMemberLink(options, memberPath, cluster.clusterId);
      const directory = new ClusterDirectory(options, lock, cluster, known?.brokers ?? brokers);
      directory.#firstStart = firstStart;
      if (known === null) {
        warnOfForeignEntries(options, path, memberPaths);
        ignoreBrokerFiles(fileSystem, path);
      } else if (!hasFile) options.logger.warn(`restored the missing ${CLUSTER_FILE} from the brokers' data`, { path });
      if (cluster !== known || !hasFile) directory.#write();
      return directory;
    } catch (error) {
      lock.release();
      firstStart?.removeEmptyDirectories();
      const isDamage =
        error instanceof FormatError || error instanceof CorruptFileError || error instanceof QuorumStorageError;
      throw isDamage ? new ClusterError(error.message, { cause: error }) : error;
    }
  }

  /** True once all members have been formatted. */
  get isFormed(): boolean {
    return this.#isFormed;
  }

  memberPath(nodeId: number): string {
    return memberPathOf(this.#path, nodeId);
  }

  /**
   * True if any process holds the lock on a member's directory. That process may be a broker that is still stopping
   * after its supervisor was killed.
   */
  get isHeldByMembers(): boolean {
    return nodeIdsOf(this.layout).some((nodeId) => {
      const path = this.memberPath(nodeId);
      if (!this.#fileSystem.exists(path)) return false;
      const lock = this.#fileSystem.lock(`${path}/${LOCK_FILE}`);
      if (isRefusal(lock)) return lock.isCertain;
      lock.release();
      return false;
    });
  }

  /** Returns why no broker of a running cluster may be restarted now, or null. Confirm it with `lastingRefusal`. */
  restartRefusal(): ClusterError | null {
    if (this.#fileSystem instanceof MemoryFileSystem) return null;
    return this.lockLoss() ?? lostQuorumError(this.#fileSystem, this.#path, this.layout);
  }

  /** Returns an error if the directory now belongs to another process. A missing lock file does not show that. */
  lockLoss(): ClusterError | null {
    if (this.#lock.state?.() !== 'taken') return null;
    return new ClusterError(
      `The cluster cannot recover. Another process has taken or overwritten ${this.#path}/${LOCK_FILE}. ` +
        'Start the cluster again when no other one uses the directory, or choose another directory.',
      { code: 'OTTLA_DIRECTORY_LOCKED' },
    );
  }

  /**
   * Marks the cluster as formed, which means that all brokers have started. After this, a controller with an empty
   * directory joins as a new voter, and the cluster cannot start with fewer brokers.
   */
  formed(): void {
    const { brokers } = this.layout;
    if (this.#isFormed && this.#storedBrokers === brokers) return;
    this.#isFormed = true;
    this.#storedBrokers = brokers;
    this.#write();
  }

  close(): void {
    this.#lock.release();
  }

  /**
   * Removes what a failed first start wrote. Call this after `close`. It does nothing if the cluster existed before or
   * already holds records.
   */
  undoFirstStart(): void {
    this.#firstStart?.undo();
  }

  #write(): void {
    const loss = this.lockLoss();
    if (loss !== null) throw loss;
    const stored = { version: 1, ...this.layout, brokers: this.#storedBrokers, isFormed: this.#isFormed };
    const text = JSON.stringify(stored, null, 2);
    atomicWriteFile(this.#fileSystem, `${this.#path}/${CLUSTER_FILE}`, `${text}\n`);
  }
}

/** Without its quorum, a broker would format a new directory, and then wait in vain for a leader. */
function lostQuorumError(fileSystem: FileSystem, path: string, layout: ClusterLayout): ClusterError | null {
  const controllers = layout.controllers.slice(0, controllerCount(layout.brokers));
  const lost = lostVoters(fileSystem, {
    clusterId: layout.clusterId,
    paths: new Map(layout.controllers.map(({ nodeId }) => [nodeId, memberPathOf(path, nodeId)])),
    expectedIds: controllers.map(({ nodeId }) => nodeId),
  });
  if (lost === null) return null;
  return new ClusterError(
    'The cluster cannot recover, because no majority of its controllers is left. These directories were deleted, moved ' +
      `or formatted again, or have lost their ${META_PROPERTIES}: ${lost.join(', ')}. If you need the cluster's ` +
      `records, restore those directories. Otherwise move away what is left of ${path}. Then start the cluster again.`,
    { code: 'OTTLA_CLUSTER_FAILED' },
  );
}

/**
 * Explains why a single broker's directory cannot hold a cluster. If its meta.properties is unusable, as with
 * ZooKeeper-mode data, that error is returned instead, because omitting --brokers would not help.
 */
function notAClusterMessage(fileSystem: FileSystem, path: string): string {
  try {
    readMetaProperties(fileSystem, path);
  } catch (error) {
    if (error instanceof Error) return error.message;
  }
  return `${path} holds the data of a single broker. Start it without --brokers, or choose another directory for the cluster.`;
}

function checkRelease(
  { fileSystem, path, releaseVersion, isNamed }: ClusterDirectoryOptions,
  memberPaths: readonly string[],
): void {
  let stored: number | null;
  const endTrust = isNamed ? trustNamedDirectories(memberPaths) : null;
  try {
    stored = refuseNewerRelease(fileSystem, memberPaths);
  } catch (error) {
    throw error instanceof FormatError ? new ClusterError(error.message, { cause: error }) : error;
  } finally {
    endTrust?.();
  }
  const mismatch = releaseMismatch(path, stored, releaseVersion);
  if (mismatch !== null) throw new ClusterError(mismatch, { code: 'OTTLA_INVALID_OPTION' });
}

/** This runs before the member starts, because locking its directory already changes files there. */
function checkMemberLink(options: ClusterDirectoryOptions, path: string, clusterId: string): void {
  const { fileSystem } = options;
  const claim = { kind: 'member', clusterId } as const;
  if (fileSystem.exists(`${path}/${META_PROPERTIES}`) && isForeignLink(fileSystem, path, claim)) {
    throw new ClusterError(`${path} is a link to the data directory of another cluster. Remove the link.`);
  }
  removeForeignLink(options, path, claim);
}

export function memberPathOf(path: string, nodeId: number): string {
  return `${path}/broker-${nodeId}`;
}

function lockDirectory(fileSystem: FileSystem, path: string): FileLock | LockRefusal {
  try {
    makeIgnoredDirectory(fileSystem, path);
    return fileSystem.lock(`${path}/${LOCK_FILE}`);
  } catch (error) {
    const reason = withRemedy(asError(error));
    throw new ClusterError(`Cannot use ${path} as the cluster's data directory: ${reason}`, { cause: error });
  }
}

interface StoredCluster extends ClusterLayout {
  readonly isFormed: boolean;
}

/**
 * Returns the layout of a new cluster if `known` is null. Otherwise it adds brokers to `known`, and also controllers if
 * the larger cluster needs them. Added controllers join the quorum at startup.
 */
async function clusterOf(options: ClusterDirectoryOptions, known: StoredCluster | null): Promise<StoredCluster> {
  const { brokers, firstId = 1, clusterId, freePorts, random } = options;
  const controllers = [...(known?.controllers ?? [])];
  const ports = controllers.map(({ port }) => port);
  for (const port of await freePorts(controllerCount(brokers) - controllers.length, ports)) {
    controllers.push({ nodeId: controllers.length + firstId, port, directoryId: randomUuid(random) });
  }
  return {
    clusterId: known?.clusterId ?? clusterId ?? randomUuid(random),
    brokers,
    controllers,
    isFormed: known?.isFormed ?? false,
  };
}

/** Rebuilds a lost cluster.json from a member's metadata log. Returns null if no member is formatted. */
function clusterOfMembers({ fileSystem, path }: ClusterDirectoryOptions): StoredCluster | null {
  const nodeIds = fileSystem
    .list(path)
    .flatMap((name) => /^broker-(\d+)$/.exec(name)?.[1] ?? [])
    .map(Number)
    .filter((nodeId) => fileSystem.exists(`${memberPathOf(path, nodeId)}/${META_PROPERTIES}`));
  // A link may lead to another cluster.
  const members = nodeIds.map((nodeId) => memberPathOf(path, nodeId)).filter((member) => !isLink(fileSystem, member));
  if (members.length === 0) return null;

  for (const member of members) {
    const controllers = new StoredLevels(fileSystem, member).voters
      .map(({ voterId, directoryId, endpoints }) => ({
        nodeId: voterId,
        port: endpoints.find(({ host }) => host === CONTROLLER_HOST)?.port,
        directoryId,
      }))
      .sort((a, b) => a.nodeId - b.nodeId);
    const brokers = Math.max(controllers.length, ...nodeIds);
    const { clusterId } = readMetaProperties(fileSystem, member)!;
    const cluster: unknown = { version: 1, clusterId, brokers, controllers, isFormed: true };
    if (controllers.length === controllerCount(brokers) && isStoredCluster(cluster)) return cluster;
  }
  throw new ClusterError(
    `${path}/${CLUSTER_FILE} is missing, but ${members[0]} holds data. Restore the file, or choose another directory.`,
  );
}

/** Checks all members before the first one starts, so that a refusal leaves each of them unchanged. */
function refuseDamagedMembers({ fileSystem, path, random }: ClusterDirectoryOptions, cluster: StoredCluster): void {
  const voterIds = cluster.controllers.slice(0, controllerCount(cluster.brokers)).map(({ nodeId }) => nodeId);
  const formatted = voterIds
    .map((nodeId) => memberPathOf(path, nodeId))
    .filter((member) => fileSystem.exists(`${member}/${META_PROPERTIES}`));
  const intact = formatted.filter((member) => hasMetadataRecords(fileSystem, member));
  for (const nodeId of nodeIdsOf(cluster)) {
    const member = memberPathOf(path, nodeId);
    const othersHaveMajority = intact.filter((other) => other !== member).length > voterIds.length / 2;
    refuseDamagedDirectory({
      fileSystem,
      path: member,
      dataPaths: [path],
      nodeId,
      clusterId: cluster.clusterId,
      isIrreplaceable: cluster.isFormed && voterIds.includes(nodeId) && !othersHaveMajority,
      isStandalone: false,
      hasRun: cluster.isFormed,
      random,
    });
  }
}

function readCluster(fileSystem: FileSystem, file: string): StoredCluster {
  const unreadable = new ClusterError(
    `${file} is corrupt. It holds the ports and IDs of the cluster's controllers; restore it, or delete it, so that ` +
      "the next start rebuilds it from the brokers' data.",
  );
  let parsed: unknown;
  try {
    parsed = JSON.parse(readOwnFile(fileSystem, file));
  } catch (error) {
    if (error instanceof CorruptFileError) throw new ClusterError(error.message);
    throw error instanceof SyntaxError ? unreadable : error;
  }
  if (!isStoredCluster(parsed)) throw unreadable;
  const { clusterId, brokers, controllers, isFormed } = parsed;
  return { clusterId, brokers, controllers, isFormed };
}

function isStoredCluster(value: unknown): value is StoredCluster {
  if (typeof value !== 'object' || value === null) return false;
  const { version, clusterId, brokers, controllers, isFormed } = value as Record<string, unknown>;
  return (
    version === 1 &&
    typeof clusterId === 'string' &&
    Number.isInteger(brokers) &&
    typeof isFormed === 'boolean' &&
    Array.isArray(controllers) &&
    controllers.length > 0 &&
    controllers.every(isController)
  );
}

function isController(value: unknown): value is ClusterController {
  if (typeof value !== 'object' || value === null) return false;
  const { nodeId, port, directoryId } = value as Record<string, unknown>;
  return (
    Number.isInteger(nodeId) &&
    Number.isInteger(port) &&
    Number(port) > 0 &&
    Number(port) <= PORT_MAX &&
    typeof directoryId === 'string' &&
    isUuid(directoryId)
  );
}
