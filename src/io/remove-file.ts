import { unlinkSync } from 'node:fs';

/** Deletes a file if it exists. This avoids `rmSync`, which calls stat on the file twice and loads an extra module. */
export function removeFile(path: string): void {
  try {
    unlinkSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}
