import { unlinkSync } from 'node:fs';

/** No error when it is absent. `rmSync` would look at the file twice before, and load a module for that. */
export function removeFile(path: string): void {
  try {
    unlinkSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}
