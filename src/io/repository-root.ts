import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

/** Returns the top of the Git work tree that contains the folder, or null if there is none. */
export function repositoryRoot(folder: string): string | null {
  for (let path = resolve(folder); ; path = dirname(path)) {
    if (existsSync(join(path, '.git'))) return path;
    if (path === dirname(path)) return null;
  }
}
