import { readdirSync, rmdirSync, unlinkSync } from 'node:fs';
import { GITIGNORE } from './make-directory.ts';

/** Removes a directory that this process created on the real disk, if it holds at most a .gitignore. It never throws. */
export function removeEmptyDirectory(path: string): void {
  try {
    if (readdirSync(path).join() === GITIGNORE) unlinkSync(`${path}/${GITIGNORE}`);
    rmdirSync(path);
  } catch {
    // The directory is not empty or does not exist.
  }
}
