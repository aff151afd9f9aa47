/** Creates the directories in which a broker or a cluster keeps its files. */
import type { FileSystem } from './file-system.ts';
import { NodeFileSystem } from './node-file-system.ts';

export const GITIGNORE = '.gitignore';
export const IGNORE_EVERYTHING = '# Ottla created this directory.\n*\n';

/**
 * Creates a directory and its missing parents. A new directory on the real disk hides itself from Git, because it may
 * get private keys. An existing directory may hold the user's own files, so it is left as it is.
 */
export function makeIgnoredDirectory(fileSystem: FileSystem, directory: string): void {
  const isNew = fileSystem instanceof NodeFileSystem && !fileSystem.exists(directory);
  fileSystem.makeDirectory(directory);
  try {
    if (isNew) fileSystem.writeFile(`${directory}/${GITIGNORE}`, IGNORE_EVERYTHING);
  } catch {
    // If the disk is full or has failed, the caller's next write reports it.
  }
}

/** Like `makeIgnoredDirectory`, and syncs the parent of each new directory so that it survives a power loss. */
export function makeDirectoryDurable(fileSystem: FileSystem, directory: string): void {
  const missing: string[] = [];
  for (let path = directory; path !== '' && path !== '.' && !fileSystem.exists(path); path = parentOf(path)) {
    missing.push(path);
  }
  makeIgnoredDirectory(fileSystem, directory);
  for (const path of missing) fileSystem.syncDirectory(parentOf(path));
}

function parentOf(path: string): string {
  const end = path.lastIndexOf('/');
  if (end === -1) return '.';
  return end === 0 ? '/' : path.slice(0, end);
}
