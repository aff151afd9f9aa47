/** Explains a path that does not exist. */
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';

/** Returns the first missing part of an absolute path, with the names that its folder has. Returns null if it exists. */
export function missingPart(path: string): { folder: string; name: string; names: string[] } | null {
  const folder = dirname(path);
  if (folder === path || existsSync(path)) return null;
  return missingPart(folder) ?? { folder, name: basename(path), names: readdirSync(folder) };
}
