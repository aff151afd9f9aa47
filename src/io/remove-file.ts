import { unlinkSync } from 'node:fs';

/** Deletes a file if it exists. `rmSync` would stat the file twice first, and load an extra module. */
export function removeFile(path: string): void {
  try {
    unlinkSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}
