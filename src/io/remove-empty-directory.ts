import { rmdirSync } from 'node:fs';

/** Removes a directory from the real disk if it is empty. It never throws. */
export function removeEmptyDirectory(path: string): void {
  try {
    rmdirSync(path);
  } catch {
    // The directory is not empty or does not exist.
  }
}
