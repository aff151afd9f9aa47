/** Opens a node's storage: its file system (a disk, or memory if it is ephemeral) and its data directories. */

import { resolve } from 'node:path';
import { together } from '../base/together.ts';
import { availableMemoryBytes } from '../io/available-memory.ts';
import { type FileSystem, isRefusal, lockRefusalMessage } from '../io/file-system.ts';
import { linkedDataDirectory, trustNamedDirectories } from '../io/link-ownership.ts';
import { MemoryFileSystem } from '../io/memory-file-system.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { DirectoryFailures } from '../log/directory/directory-failures.ts';
import { LogDirectories } from '../log/directory/log-directories.ts';
import { LogDirectory, type LogDirectoryOptions } from '../log/directory/log-directory.ts';
import { MemoryLimit } from '../log/directory/memory-limit.ts';
import { LOCK_FILE } from '../log/log-files.ts';
import type { PartitionLog } from '../log/partition-log.ts';
import { LogDirectoryLockedError, withRemedy } from '../log/storage-error.ts';
import { recoveryThreads } from '../log/workers/recovery-thread.ts';
import { LATEST_METADATA_VERSION, metadataVersionName } from '../metadata/features.ts';
import { refuseDamagedDirectory } from '../quorum/damaged-directory.ts';
import { FirstStart } from '../quorum/first-start.ts';
import {
  type IdentifiedDirectories,
  identifyDirectories,
  rejectClusterDirectories,
} from '../quorum/node-directories.ts';
import { refuseNewerRelease, releaseMismatch } from '../quorum/release-check.ts';
import type { NodeContext } from './node-context.ts';
import type { NodeOptions } from './node-options.ts';
import { hasThreads, type Platform } from './platform.ts';
import { StartError } from './public-errors.ts';
import { initialQuorum, isOnlyController } from './settings/quorum-settings.ts';

const OPEN_FILES_MAX = 500;
/**
 * The memory that a broker under load needs besides its data: code, heap, the tail cache, and request buffers that have
 * not been garbage-collected yet.
 */
const WORKING_BYTES = 192 * 1024 * 1024;
const DEFAULT_LIMIT_BYTES_MIN = 16 * 1024 * 1024;
/**
 * A log is synced one to two of these intervals after its last change. That is longer than the pauses between offset
 * commits, and leaves a slow disk half of a quiet minute for the work.
 */
const IDLE_SYNC_INTERVAL_MS = 15_000;

export interface NodeStorageOptions
  extends Pick<
    NodeOptions,
    | 'ephemeral'
    | 'fileSystem'
    | 'format'
    | 'clusterId'
    | 'releaseVersion'
    | 'quorum'
    | 'beforeFormatting'
    | 'onDirectoriesLocked'
  > {
  /** Returns the epoch to write into the clean-shutdown marker. */
  readonly brokerEpoch: () => number;
}

export class NodeStorage {
  readonly fileSystem: FileSystem;
  /** The resolved paths of `log.dirs`. */
  readonly paths: readonly string[];
  readonly failures: DirectoryFailures;
  /** Called when a log pauses its writes because there is no disk space or no file descriptor left. */
  onWritesPaused: (log: PartitionLog) => void = () => {};
  readonly #node: NodeContext;
  readonly #options: NodeStorageOptions;
  readonly #metadataPath: string;
  readonly #memoryLimit: MemoryLimit | undefined;
  #logDirectories: LogDirectories | null = null;
  /**
   * Tracks what a first start writes, so that a failed start can be undone. It is null if the directories were already
   * formatted, or if they belong to a local cluster, which cleans up after a failed start by itself.
   */
  #firstStart: FirstStart | null = null;

  constructor(node: NodeContext, options: NodeStorageOptions) {
    const { config, platform } = node;
    this.#node = node;
    this.#options = options;
    this.paths = [...new Set(config.logDirs.map((directory) => this.resolve(directory)))];
    this.#metadataPath = this.resolve(config.metadataLogDir);
    const fileSystem = options.fileSystem ?? (options.ephemeral ? newMemoryFileSystem(platform) : platform.fileSystem);
    this.fileSystem = fileSystem;
    if (options.ephemeral && fileSystem instanceof MemoryFileSystem) {
      this.#memoryLimit = newMemoryLimit(fileSystem, node);
      if (options.fileSystem === undefined) node.started.push({ name: 'memory', stop: () => fileSystem.clear() });
    }
    if (!options.ephemeral) this.#trustNamedDirectories();
    this.failures = new DirectoryFailures({
      metadataPath: this.#metadataPath,
      directories: () => this.#logDirectories,
      onFatal: node.fatal,
    });
  }

  /** Converts a directory as written in the config to the form that `paths` uses. */
  resolve(directory: string): string {
    return this.#options.ephemeral ? directory : resolve(directory);
  }

  /** Locks the log directories. Those whose disk fails are marked offline. */
  open(): LogDirectories {
    const { fileSystem, paths } = this;
    rejectClusterDirectories(fileSystem, paths);
    this.#checkRelease();
    if (!this.#options.ephemeral) this.#checkDamage();
    this.#lockLinkedDirectory();
    if (this.#options.quorum === undefined)
      this.#firstStart = FirstStart.begin(fileSystem, [...paths, this.#metadataPath]);
    const logDirectories = LogDirectories.open({
      ...this.#directoryOptions(),
      paths,
      onOffline: (failed) => this.failures.failed(failed),
      onWritesPaused: (log) => this.onWritesPaused(log),
    });
    this.#closeOnStop('log directories', logDirectories);
    this.#logDirectories = logDirectories;
    if (logDirectories.live.length === 0) {
      const reasons = this.failures.queued.map(({ error }) => withRemedy(error)).join('; ');
      throw new StartError(`None of the log directories ${paths.join(', ')} can be used: ${reasons}`, {
        cause: this.failures.queued[0]?.error,
      });
    }
    return logDirectories;
  }

  /**
   * Reads the directories' ids, and first formats the directories if needed. The directories are already locked, so no
   * other process can format them at the same time.
   */
  identify(logDirectories: LogDirectories): IdentifiedDirectories {
    const { config, platform, addresses } = this.#node;
    const { ephemeral, format, clusterId, quorum, releaseVersion } = this.#options;
    const logger = this.#node.logger.child('node');
    const metadataPath = this.#metadataPath;
    const live = [...logDirectories.live];
    if (!this.paths.includes(metadataPath)) {
      const separate = LogDirectory.open({
        ...this.#directoryOptions(),
        path: metadataPath,
        onOffline: this.#node.fatal,
      });
      this.#closeOnStop('metadata directory', separate);
      live.push(separate);
    }
    this.#options.beforeFormatting?.();
    const identified = identifyDirectories({
      live,
      metadataPath,
      fileSystem: this.fileSystem,
      nodeId: config.nodeId,
      format,
      clusterId,
      isWholeCluster: config.isController && config.quorumVoters.length <= 1,
      quorum: quorum ?? initialQuorum(config, addresses),
      releaseVersion: releaseVersion ?? (ephemeral ? metadataVersionName(LATEST_METADATA_VERSION) : undefined),
      random: platform.random,
      nowMs: platform.clock.nowMs(),
      logger,
    });
    if (identified.isNew && !ephemeral) {
      logger.info('formatted the data directory', { path: metadataPath, clusterId: identified.clusterId });
    }
    this.#options.onDirectoriesLocked?.();
    return identified;
  }

  /** Removes what a failed first start wrote. The data stays if other nodes may depend on it. */
  undoFirstStart({ isKnownToOthers }: { readonly isKnownToOthers: boolean }): void {
    if (this.#logDirectories === null) this.#firstStart?.removeEmptyDirectories();
    else if (!isKnownToOthers) this.#firstStart?.undo();
  }

  /** This runs before the directories are locked, because taking a lock creates a file. */
  #checkRelease(): void {
    const { quorum, releaseVersion } = this.#options;
    const stored = refuseNewerRelease(this.fileSystem, [this.#metadataPath]);
    // A local cluster compares the release once, when it starts. Its brokers must be able to restart after an upgrade.
    const mismatch = quorum === undefined ? releaseMismatch(this.#metadataPath, stored, releaseVersion) : null;
    if (mismatch !== null) throw new StartError(mismatch, { code: 'OTTLA_INVALID_OPTION' });
  }

  #trustNamedDirectories(): void {
    const { config, started } = this.#node;
    const found = config.origins?.directories.map(({ path }) => resolve(path)) ?? [];
    const stop = trustNamedDirectories([...this.paths, this.#metadataPath].filter((path) => !found.includes(path)));
    started.push({ name: 'named directories', stop, kill: stop });
  }

  #checkDamage(): void {
    const { config, addresses, platform } = this.#node;
    const { clusterId, quorum = initialQuorum(config, addresses) } = this.#options;
    refuseDamagedDirectory({
      fileSystem: this.fileSystem,
      path: this.#metadataPath,
      dataPaths: [...new Set([this.#metadataPath, ...this.paths])],
      nodeId: config.nodeId,
      clusterId,
      isIrreplaceable: isOnlyController(config, addresses),
      isStandalone: quorum.kind === 'standalone',
      random: platform.random,
    });
  }

  #lockLinkedDirectory(): void {
    const path = this.fileSystem instanceof NodeFileSystem ? linkedDataDirectory(this.#metadataPath) : null;
    if (path === null) return;
    const lockPath = `${path}/${LOCK_FILE}`;
    const lock = this.fileSystem.lock(lockPath);
    if (isRefusal(lock)) throw new LogDirectoryLockedError(lockRefusalMessage(path, lockPath, lock));
    this.#node.started.push({ name: 'linked directory', stop: () => lock.release() });
  }

  #closeOnStop(name: string, directory: LogDirectories | LogDirectory): void {
    this.#node.started.push({
      name,
      stop: () => directory.close({ brokerEpoch: this.#options.brokerEpoch() }),
      kill: () => directory.kill(),
    });
  }

  #directoryOptions(): Omit<LogDirectoryOptions, 'path' | 'onOffline'> {
    const { config, brokerConfig, platform, logger } = this.#node;
    const { fileSystem } = this;
    return {
      fileSystem,
      clock: platform.clock,
      timer: platform.timer,
      random: platform.random,
      logger: logger.child('log'),
      ages: this.#node.ages,
      producerIdExpirationMs: () => brokerConfig.current.number('producer.id.expiration.ms'),
      logStartOffsetCheckpointIntervalMs: config.number('log.flush.start.offset.checkpoint.interval.ms'),
      recoveryPointCheckpointIntervalMs: config.number('log.flush.offset.checkpoint.interval.ms'),
      idleSyncIntervalMs: this.#memoryLimit === undefined ? IDLE_SYNC_INTERVAL_MS : undefined,
      tailCacheBytesMax: this.#node.memorySizes.tailCacheBytes,
      tailCacheBytesMaxPerLog: this.#node.memorySizes.tailCacheBytesPerLog,
      openFilesMax: OPEN_FILES_MAX,
      descriptors: fileSystem instanceof MemoryFileSystem ? undefined : platform.descriptors,
      memoryLimit: this.#memoryLimit,
      endOfIteration: together(platform.nextIteration),
      hasDiskBacklog: fileSystem === platform.fileSystem ? platform.hasDiskBacklog : undefined,
      ...(hasThreads(fileSystem) && this.#node.memorySizes.allowsRecoveryThreads
        ? { recovery: recoveryThreads(() => brokerConfig.current.number('num.recovery.threads.per.data.dir')) }
        : {}),
    };
  }
}

export function newMemoryFileSystem({
  clock,
  nextIteration,
}: Pick<Platform, 'clock' | 'nextIteration'>): MemoryFileSystem {
  return new MemoryFileSystem({ nowMs: () => clock.nowMs(), nextIteration });
}

/**
 * Creates the limit on an ephemeral broker's data. By default, the available memory is divided equally among the
 * brokers of a local cluster. WORKING_BYTES is subtracted from each broker's share, and the limit is half of the rest.
 */
function newMemoryLimit(fileSystem: MemoryFileSystem, { config, logger, memoryLimitBytes }: NodeContext): MemoryLimit {
  const defaultBytes = (): number =>
    Math.floor((availableMemoryBytes(memoryLimitBytes) / config.clusterSize - WORKING_BYTES) / 2);
  const limitBytes = config.ephemeralMaxBytes ?? Math.max(DEFAULT_LIMIT_BYTES_MIN, defaultBytes());
  return new MemoryLimit({ limitBytes, usedBytes: () => fileSystem.usedBytes, logger: logger.child('log') });
}
