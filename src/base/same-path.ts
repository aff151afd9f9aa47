import { resolve } from 'node:path';

/** Returns the same text for two spellings of a path. Windows ignores case, and accepts either slash. Links are not followed. */
export function pathKey(path: string): string {
  return process.platform === 'win32' ? resolve(path).toLowerCase() : resolve(path);
}

export function isSamePath(one: string, other: string): boolean {
  return one === other || pathKey(one) === pathKey(other);
}
