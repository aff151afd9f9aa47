// Folders held in memory, which are read from and written to disk, tar files and zip files.
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export interface TreeFile {
  /** A relative path with forward slashes. */
  readonly path: string;
  readonly content: Buffer;
  readonly isExecutable?: boolean;
}

export const modeOf = (file: TreeFile): number => (file.isExecutable === true ? 0o755 : 0o644);

export function moveInto(folder: string, files: readonly TreeFile[]): TreeFile[] {
  return files.map((file) => ({ ...file, path: `${folder}/${file.path}` }));
}

/** Returns the files sorted by path. None is marked as executable, because Windows has no such permission. */
export function readTree(folder: string): TreeFile[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => statSync(join(folder, path)).isFile())
    .sort()
    .map((path) => ({ path, content: readFileSync(join(folder, path)) }));
}

export function writeTree(folder: string, files: readonly TreeFile[]): void {
  for (const file of files) {
    const path = join(folder, file.path);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, file.content, { mode: modeOf(file) });
  }
}
