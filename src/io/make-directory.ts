/** Creates directories so that they survive a power loss. */
import type { FileSystem } from './file-system.ts';

/** Creates a directory and its missing parents, and syncs the parent of each new directory to make it durable. */
export function makeDirectoryDurable(fileSystem: FileSystem, directory: string): void {
  const missing: string[] = [];
  for (let path = directory; path !== '' && path !== '.' && !fileSystem.exists(path); path = parentOf(path)) {
    missing.push(path);
  }
  fileSystem.makeDirectory(directory);
  for (const path of missing) fileSystem.syncDirectory(parentOf(path));
}

function parentOf(path: string): string {
  const end = path.lastIndexOf('/');
  if (end === -1) return '.';
  return end === 0 ? '/' : path.slice(0, end);
}
