import type { FileSystem } from '../io/file-system.ts';
import { DELETED_SUFFIX } from './log-files.ts';
import { isHeld } from './storage-error.ts';

/**
 * Calls `replace`, which renames a file onto `path`. An SMB share refuses that while a read or a sync has the old file
 * open, so that file is then moved aside first. The caller must tolerate a crash that leaves no file at `path`.
 */
export function replaceEvenIfOpen(fileSystem: FileSystem, path: string, replace: () => void): void {
  try {
    replace();
    return;
  } catch (error) {
    // On Windows, the file system has already retried, and the callers handle a file that stays open.
    if (fileSystem.protectsOpenFiles === true || !isHeld(error) || !fileSystem.exists(path)) throw error;
  }

  const aside = path + DELETED_SUFFIX;
  fileSystem.rename(path, aside);
  try {
    replace();
  } catch (error) {
    fileSystem.rename(aside, path);
    throw error;
  }
  fileSystem.remove(aside);
}
