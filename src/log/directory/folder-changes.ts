/** Creates, renames and removes the folders of one directory's logs, and makes those changes durable. */

import type { TopicPartition } from '../../base/topic-partition.ts';
import { ONE_UUID, type Uuid, ZERO_UUID } from '../../base/uuid.ts';
import { partitionDirectoryName, renamedDirectoryName } from '../log-files.ts';
import type { PartitionLog } from '../partition-log.ts';
import { asStorageError, isFailedSync, isHandleShortage, isHeld, isShortage, isTemporary } from '../storage-error.ts';
import type { DirectoryCheckpoints } from './directory-checkpoints.ts';
import { readPartitionMetadata, writePartitionMetadata } from './directory-files.ts';
import type { CreateLogOptions, DirectoryHealth, FoundLog, LogDirectoryOptions } from './directory-types.ts';
import { checkFolder, FolderTakenError, makeFolder } from './folder-claim.ts';
import { FolderRetries } from './folder-retries.ts';
import { isLink, moveLogAway, removeEmptiedFolder, removeLogFolder } from './log-folders.ts';
import type { PendingRemovals } from './pending-removals.ts';

interface FolderChangesOptions extends LogDirectoryOptions, DirectoryHealth {
  readonly checkpoints: DirectoryCheckpoints;
  readonly pendingRemovals: PendingRemovals;
  readonly isCurrent: (log: PartitionLog) => boolean;
}

export class FolderChanges {
  readonly #options: FolderChangesOptions;
  readonly #path: string;
  readonly #retries: FolderRetries;
  /** The number of log folders created, and how many of them are known to be durable. */
  #foldersCreated = 0;
  #foldersSynced = 0;

  constructor(options: FolderChangesOptions) {
    this.#options = options;
    this.#path = options.path;
    this.#retries = new FolderRetries(options.timer);
  }

  /** Creates the folder of a new log unless it exists, and calls `open` with its path. Throws StorageError. */
  create(
    options: CreateLogOptions,
    isFuture: boolean,
    open: (directory: string, isNew: boolean) => PartitionLog,
  ): PartitionLog {
    const { fileSystem, checkpoints } = this.#options;
    const name = partitionDirectoryName(options.topic, options.partition);
    if (this.#retries.has(`${this.#path}/${name}`)) {
      throw new FolderTakenError(
        `${this.#path}/${name} is still being deleted. Close the program that uses its files.`,
      );
    }
    let created: string | null = null;
    try {
      // Check the folder name without the `-future` suffix, because a future log is renamed to it after catching up.
      const content = checkFolder(fileSystem, this.#path, name, options.topicId);
      // If the user has a folder of that name, the log lives under a future log's name, which a start also recognises.
      const folder = !isFuture && content !== 'foreign' ? name : this.#uniqueName(options, 'future');
      const directory = `${this.#path}/${folder}`;
      if (folder !== name && content === 'foreign') this.#checkNameLength(options, folder);
      if (folder !== name || content === 'missing') created = directory;
      checkpoints.forget(name);
      makeFolder(fileSystem, this.#path, folder);
      this.#foldersCreated++;
      writePartitionMetadata(fileSystem, directory, options.topicId);
      const log = open(directory, created !== null);
      if (!isFuture && folder !== name) this.#warnOfTakenName(log);
      return log;
    } catch (error) {
      if (error instanceof FolderTakenError) throw error;
      if (!isTemporary(error)) throw this.#options.goOffline(error);
      if (created !== null) this.#removeNow(created);
      throw asStorageError(error);
    }
  }

  /** A start could not find a log whose folder has only a part of the topic's name. */
  #checkNameLength({ topic, partition }: TopicPartition, folder: string): void {
    const name = partitionDirectoryName(topic, partition);
    if (folder.startsWith(`${name}.`)) return;
    const path = `${this.#path}/${name}`;
    throw new FolderTakenError(
      isLink(this.#options.fileSystem, path)
        ? `${path} is a link that does not lead to this partition's log. Remove the link.`
        : `${path} holds files that no broker wrote. Move the folder away.`,
    );
  }

  #warnOfTakenName({ topicPartition: { topic, partition }, directory }: PartitionLog): void {
    const { fileSystem, logger } = this.#options;
    const taken = `${this.#path}/${partitionDirectoryName(topic, partition)}`;
    const holder = isLink(fileSystem, taken) ? 'a link that does not lead to its log' : 'files that no broker wrote';
    logger.warn(`a partition's folder name is taken by ${holder}; using another folder`, { taken, directory });
  }

  /** Creates whatever is missing of the metadata log's folder. Returns whether the folder is new. */
  prepareMetadataLog(directory: string): boolean {
    const { fileSystem } = this.#options;
    const existed = fileSystem.exists(directory);
    if (!existed) {
      fileSystem.makeDirectory(directory);
      this.#foldersCreated++;
    }
    if (readPartitionMetadata(fileSystem, directory) === null) {
      writePartitionMetadata(fileSystem, directory, ONE_UUID);
    }
    return !existed;
  }

  /** Makes the folders that were created or renamed since the last call durable. */
  sync(): void {
    const made = this.#foldersCreated;
    if (made === this.#foldersSynced) return;
    this.#options.fileSystem.syncDirectory(this.#path);
    this.#foldersSynced = made;
  }

  markStray(directory: string, { topic, partition, topicId }: FoundLog): void {
    const { fileSystem, logger } = this.#options;
    if (isLink(fileSystem, directory)) {
      logger.warn('ignoring a link to a log that is not in the cluster metadata', { directory, topicId });
      return;
    }
    const renamedTo = this.#uniqueName({ topic, partition }, 'stray');
    const cause = topicId === ZERO_UUID ? { reason: 'its partition.metadata is missing or empty' } : { topicId };
    // A crash during the creation of a log leaves a folder without any content.
    const isUnused =
      topicId === ZERO_UUID &&
      fileSystem.list(directory).every((name) => fileSystem.stat(`${directory}/${name}`).size === 0);
    logger[isUnused ? 'info' : 'warn']('marked a log as stray: it is not in the cluster metadata', {
      directory,
      ...cause,
      renamedTo,
    });
    moveLogAway(fileSystem, directory, `${this.#path}/${renamedTo}`);
  }

  #uniqueName({ topic, partition }: TopicPartition, suffix: 'delete' | 'stray' | 'future'): string {
    return renamedDirectoryName(topic, partition, this.#options.random.bytes(16).toString('hex'), suffix);
  }

  /** Renames a stopped log's folder to `….<uuid>-delete`. Returns whether its removal has been scheduled. */
  removeLater(log: PartitionLog, isLeftover: boolean): boolean {
    const { fileSystem, pendingRemovals, logger } = this.#options;
    const directory = `${this.#path}/${this.#uniqueName(log.topicPartition, 'delete')}`;
    try {
      if (isLeftover && isLink(fileSystem, log.directory)) {
        // If the link stayed, a later start could take the outdated copy for the current log.
        fileSystem.remove(log.directory);
        logger.warn('removed a link to an outdated copy of a log; the files that it led to are kept', {
          directory: log.directory,
        });
        return false;
      }
      moveLogAway(fileSystem, log.directory, directory, log.topicId);
    } catch (error) {
      // A rename fails on a full disk, while another program holds a file on Windows, and if the folder is a link to
      // another disk. Delete the files immediately instead, which also frees space.
      if (isShortage(error) || isHeld(error) || (error as NodeJS.ErrnoException).code === 'EXDEV') {
        for (const folder of [log.directory, directory]) this.#removeNow(folder, log.topicId);
      } else this.#options.goOffline(error);
      return false;
    }
    log.moveTo(directory);
    pendingRemovals.removeDirectoryLater(directory, log.config.fileDeleteDelayMs);
    return true;
  }

  #removeNow(directory: string, topicId?: Uuid): void {
    try {
      removeLogFolder(this.#options.fileSystem, directory, topicId);
    } catch (error) {
      if (isHeld(error) || isHandleShortage(error))
        this.#retries.later(directory, () => this.#removeNow(directory, topicId));
      else this.#options.goOffline(error);
    }
  }

  /**
   * Renames the folder of an adopted future log to its final name. If the user has a folder of that name, the log stays
   * where it is until the next start. If Windows refuses because a file is open, the rename is retried. The log is
   * durable under either name.
   */
  renameToCurrent(log: PartitionLog): void {
    const { topic, partition } = log.topicPartition;
    const directory = `${this.#path}/${partitionDirectoryName(topic, partition)}`;
    const { fileSystem } = this.#options;
    try {
      if (fileSystem.exists(directory) && !removeEmptiedFolder(fileSystem, directory)) {
        this.#warnOfTakenName(log);
        return;
      }
      log.closeFiles();
      fileSystem.rename(log.directory, directory);
      log.moveTo(directory);
    } catch (error) {
      if (!isHeld(error) && !isHandleShortage(error)) throw this.#options.goOffline(error);
      this.#retries.later(log.directory, () => this.#retryRename(log));
      return;
    }
    this.#foldersCreated++;
    log.created();
    try {
      this.sync();
    } catch (error) {
      // If the directory could not be synced for lack of disk space or file descriptors, the log's next sync makes the
      // rename durable. A power loss before that sync is safe: it leaves a future log in the directory that the
      // metadata names, and the next start adopts that log.
      if (!isShortage(error) || isFailedSync(error)) throw this.#options.goOffline(error);
    }
  }

  #retryRename(log: PartitionLog): void {
    if (!this.#options.isCurrent(log)) return;
    // The log cleaner refers to files by path.
    log.pauseCleaning();
    try {
      this.renameToCurrent(log);
    } catch (error) {
      this.#options.goOffline(error);
    }
    log.resumeCleaning();
  }

  stop(): void {
    this.#retries.stop();
  }
}
