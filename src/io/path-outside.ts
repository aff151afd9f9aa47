/** Finds out whether a path leaves a folder, also through symbolic links. */
import { realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';

const PATH_LENGTH_MAX = 4096;

/** Returns the real path if it is outside the folder, and otherwise null. The path need not exist. */
export function pathOutside(folder: string, path: string): string | null {
  const real = realPath(path);
  const rest = relative(realPath(folder), real);
  return isAbsolute(rest) || rest.split(sep)[0] === '..' ? real : null;
}

function realPath(path: string): string {
  try {
    // Only the native function follows a link before it applies a later "..", as the kernel does.
    return realpathSync.native(path);
  } catch {
    return path.length > PATH_LENGTH_MAX || dirname(path) === path
      ? path
      : join(realPath(dirname(path)), basename(path));
  }
}
