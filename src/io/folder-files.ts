/** Lists the files of a folder that a user names. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';

export { existsSync as fileExists } from 'node:fs';

const ENTRIES_MAX = 100_000;

/** Returns false for a folder, a FIFO, a device and a link that leads nowhere. */
export function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/** Returns sorted paths. It follows symbolic links, and skips hidden entries and node_modules. */
export function folderFiles(root: string, isRecursive: boolean, isExcluded?: (path: string) => boolean): string[] {
  const visited = new Set<string>();
  let entries = 0;
  const visit = (folder: string): string[] => {
    // A symbolic link may lead back to a parent.
    const realPath = realpathSync(folder);
    if (visited.has(realPath)) return [];
    visited.add(realPath);

    const names = readdirSync(folder).filter((name) => !name.startsWith('.') && name !== 'node_modules');
    entries += names.length;
    if (entries > ENTRIES_MAX) throw new Error(`it has more than ${ENTRIES_MAX} entries, so choose a subfolder`);
    return names.sort().flatMap((name) => {
      const path = join(folder, name);
      if (isExcluded?.(path)) return [];
      if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) return isRecursive ? visit(path) : [];
      return path;
    });
  };
  return visit(root);
}
