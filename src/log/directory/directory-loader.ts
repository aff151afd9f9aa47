/** Turns the folders of a log directory into logs. */

import { CLUSTER_METADATA_TOPIC } from '../../base/topic-name.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import { type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogEnvironment } from '../log-environment.ts';
import { PARTITION_METADATA, parseDirectoryName, partitionDirectoryName } from '../log-files.ts';
import { PartitionLog } from '../partition-log.ts';
import type { LogLoaderOptions } from '../recovery/log-folder.ts';
import { emptyLog, type LoadedLog, loadLog } from '../recovery/log-loader.ts';
import type { FoundFolder } from '../recovery/log-opener.ts';
import { type RemoteRecords, remoteRecordsOf } from '../recovery/remote-records.ts';
import type { DirectoryCheckpoints } from './directory-checkpoints.ts';
import { readPartitionMetadata, writePartitionMetadata } from './directory-files.ts';
import type { CreateLogOptions, FoundLog, SoleReplicaTopicId } from './directory-types.ts';
import type { FolderChanges } from './folder-changes.ts';
import { folderContent, isForeignLink, isLink } from './log-folders.ts';

/** What the scan at start-up needs to know about the other directories and replicas. */
export interface ScanContext {
  /** The paths of all online log directories, including this one. */
  readonly livePaths: readonly string[];
  readonly soleReplicaTopicId: SoleReplicaTopicId | undefined;
  readonly isReplicated: (log: FoundLog) => boolean;
}

/** The inputs of the scan at start-up, and the maps that receive its logs. */
interface DirectoryScan extends ScanContext {
  readonly path: string;
  readonly cleanShutdown: boolean;
  readonly configOf: (log: FoundLog) => LogConfig | null;
  readonly logs: Map<string, PartitionLog>;
  readonly futureLogs: Map<string, PartitionLog>;
}

export class DirectoryLoader {
  readonly #environment: LogEnvironment;
  readonly #checkpoints: DirectoryCheckpoints;
  readonly #folders: FolderChanges;

  constructor(environment: LogEnvironment, checkpoints: DirectoryCheckpoints, folders: FolderChanges) {
    this.#environment = environment;
    this.#checkpoints = checkpoints;
    this.#folders = folders;
  }

  /** Returns how to open the folder `name`, or null if it holds no log to open. Disposes of deleted and stray logs. */
  find(name: string, scan: DirectoryScan): FoundFolder | null {
    const { fileSystem, pendingRemovals, logger } = this.#environment;
    const parsed = parseDirectoryName(name);
    if (parsed.kind === 'other' || parsed.kind === 'stray' || parsed.topic === CLUSTER_METADATA_TOPIC) return null;
    const directory = `${scan.path}/${name}`;
    const content = folderContent(fileSystem, directory);
    if (content === 'unusable') return null;

    if (parsed.kind === 'delete' && isLink(fileSystem, directory)) {
      logger.warn('ignoring a link that is named like a deleted log; nothing is removed through it', { directory });
      return null;
    }

    const key = partitionDirectoryName(parsed.topic, parsed.partition);
    if (parsed.kind === 'delete') {
      // The broker deleted this log itself, and may have been killed before it removed the log's checkpoints.
      if (!fileSystem.exists(`${scan.path}/${key}`)) this.#checkpoints.endOffsets.delete(key);
      // The folder was marked for deletion before the restart, so it is removed without a further delay.
      pendingRemovals.removeDirectoryLater(directory, 0);
      return null;
    }

    // Other programs may share the directory, so ignore a folder that is named like a partition (`app-2`) but holds no
    // log.
    if (content !== 'log') return null;

    const { topic, partition } = parsed;
    const isFuture = parsed.kind === 'future';
    const topicId =
      readPartitionMetadata(fileSystem, directory) ?? this.#restoreTopicId(name, parsed, scan) ?? ZERO_UUID;
    const config = scan.configOf({ topic, partition, topicId, isFuture });
    if (config === null) {
      // The checkpoints of a deleted topic say nothing about a new topic of the same name.
      if (topicId !== ZERO_UUID && !isFuture) this.#checkpoints.endOffsets.delete(key);
      this.#folders.markStray(directory, { topic, partition, topicId, isFuture });
      return null;
    }

    if (isForeignLink(fileSystem, directory, { kind: 'partition', topicId })) {
      logger.warn("ignoring a link to a log in another broker's data directory", { directory, topicId });
      return null;
    }
    // A current log can have a future log's name. If the current log is elsewhere, the link is only a leftover.
    const holdsCurrent = (path: string): boolean => this.#holdsLogOf(`${path}/${key}`, topicId);
    if (isFuture && isLink(fileSystem, directory) && scan.livePaths.some(holdsCurrent)) {
      logger.warn('ignoring a link that is named like an unfinished copy of a log', { directory, topicId });
      return null;
    }

    const found = { topic, partition, topicId, config };
    return {
      options: {
        ...this.#loaderOptions(directory, found, scan.cleanShutdown),
        isReplicated: scan.isReplicated({ topic, partition, topicId, isFuture }),
      },
      opened: (loaded) => {
        const logs = isFuture ? scan.futureLogs : scan.logs;
        const duplicate = logs.get(key);
        if (duplicate !== undefined) {
          throw new Error(`${directory} and ${duplicate.directory} hold the same partition. Move one of them away.`);
        }
        logs.set(key, this.#newLog(directory, found, loaded));
      },
    };
  }

  /**
   * Rewrites the lost `partition.metadata` of a sole replica. A recovery point proves that the folder held a live log,
   * and its topic cannot have been recreated on this broker alone while the broker was fenced.
   */
  #restoreTopicId(name: string, { topic, partition }: TopicPartition, scan: DirectoryScan): Uuid | null {
    const { fileSystem, logger } = this.#environment;
    const directory = `${scan.path}/${name}`;
    if (this.#checkpoints.recoveryPoint(name) === 0 || isLink(fileSystem, directory)) return null;
    const topicId = scan.soleReplicaTopicId?.(topic, partition) ?? null;
    if (topicId === null || scan.livePaths.some((path) => this.#holdsLogOf(`${path}/${name}`, topicId))) return null;
    fileSystem.remove(`${directory}/${PARTITION_METADATA}`);
    writePartitionMetadata(fileSystem, directory, topicId);
    logger.warn(`restored a missing or empty ${PARTITION_METADATA} from the cluster metadata`, { directory, topicId });
    return topicId;
  }

  /** Inspects the folder `name` of the log directory at `path`, without changing it. */
  remoteRecords(path: string, name: string, topicId: Uuid): RemoteRecords | null {
    const { fileSystem } = this.#environment;
    const folder = `${path}/${name}`;
    if (!this.#holdsLogOf(folder, topicId)) return null;
    return remoteRecordsOf(fileSystem, folder, this.#checkpoints.logStartOffset(name));
  }

  #holdsLogOf(folder: string, topicId: Uuid): boolean {
    const { fileSystem } = this.#environment;
    if (!fileSystem.exists(folder) || folderContent(fileSystem, folder) !== 'log') return false;
    return readPartitionMetadata(fileSystem, folder) === topicId;
  }

  load(directory: string, log: CreateLogOptions, cleanShutdown: boolean): PartitionLog {
    return this.#newLog(directory, log, loadLog(this.#loaderOptions(directory, log, cleanShutdown)));
  }

  /** Opens a folder that was just created. Only a checkpoint can make its log start above offset 0. */
  loadNew(directory: string, log: CreateLogOptions): PartitionLog {
    const options = this.#loaderOptions(directory, log, true);
    return this.#newLog(directory, log, options.logStartOffsetCheckpoint === 0 ? emptyLog(options) : loadLog(options));
  }

  #loaderOptions(directory: string, log: CreateLogOptions, cleanShutdown: boolean): LogLoaderOptions {
    const { topic, partition, config } = log;
    const name = partitionDirectoryName(topic, partition);
    const metadata = topic === CLUSTER_METADATA_TOPIC;
    return {
      topicPartition: { topic, partition },
      environment: this.#environment,
      directory,
      config,
      nowMs: this.#environment.clock.nowMs(),
      cleanShutdown,
      isReplicated: false,
      logStartOffsetCheckpoint: metadata ? 0 : this.#checkpoints.logStartOffset(name),
      recoveryPointCheckpoint: metadata ? 0 : this.#checkpoints.recoveryPoint(name),
      highWatermarkCheckpoint: metadata ? 0 : (this.#checkpoints.highWatermarks.get(name) ?? 0),
      maybeCompacted: config.cleanupPolicy.compact || this.#checkpoints.wasCleaned(name),
    };
  }

  #newLog(directory: string, log: CreateLogOptions, loaded: LoadedLog): PartitionLog {
    const { topic, partition, topicId, config } = log;
    const environment = this.#environment;
    return new PartitionLog({ topicPartition: { topic, partition }, topicId, directory, config, environment, loaded });
  }
}
