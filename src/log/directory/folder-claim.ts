/** Prevents a new log from being created in a folder that belongs to something else. */
import type { Uuid } from '../../base/uuid.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { holdsLog } from '../log-files.ts';
import { StorageError } from '../storage-error.ts';
import { META_PROPERTIES, readPartitionMetadata } from './directory-files.ts';

/**
 * A partition's folder name is already used by something else. Only that partition is affected, and only until the
 * folder is removed. The log directory stays online.
 */
export class FolderTakenError extends StorageError {
  override name = 'FolderTakenError';
}

/** Whether the file system of a log directory is case-insensitive. The directory must already be formatted. */
export function ignoresCase(fileSystem: FileSystem, directory: string): boolean {
  return fileSystem.exists(`${directory}/${META_PROPERTIES.toUpperCase()}`);
}

/** Returns whether the folder `name` exists. Throws FolderTakenError if it exists but cannot hold this topic's log. */
export function checkFolder(fileSystem: FileSystem, directory: string, name: string, topicId: Uuid): boolean {
  const path = `${directory}/${name}`;
  if (!fileSystem.exists(path)) return false;
  const names = fileSystem.list(directory);
  if (!names.includes(name)) {
    // The existing folder's name differs from `name` only in letter case. The folder cannot be used, because the next
    // start would derive a different topic name from it.
    const existing = names.find((other) => other.toLowerCase() === name.toLowerCase()) ?? name;
    throw new FolderTakenError(
      `The folder for ${name} is taken by ${directory}/${existing}, because the file system is case-insensitive. ` +
        'Delete one of the two topics, or use a case-sensitive file system.',
    );
  }
  if (!fileSystem.stat(path).isDirectory) {
    throw new FolderTakenError(`${path} is a file, but the partition needs a folder of that name. Move the file away.`);
  }
  if (holdsLog(fileSystem.list(path)) && readPartitionMetadata(fileSystem, path) !== topicId) {
    throw new FolderTakenError(`${path} holds the log of a topic other than ${topicId}. Move the folder away.`);
  }
  return true;
}
