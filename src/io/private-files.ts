/**
 * Reads and writes small files that hold keys or passwords. This module uses node:fs directly, because the FileSystem
 * interface cannot set permissions.
 */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeFile } from './remove-file.ts';

export const OWNER_ONLY = 0o600;
export const WORLD_READABLE = 0o644;

/** Returns null if there is no such file. */
export function readTextIfPresent(path: string): string | null {
  try {
    return fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : null;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/**
 * Replaces a file atomically. The temporary file is newly created with the permissions in `mode`, so no other user can
 * have opened it under weaker permissions.
 */
export function replaceFileWithMode(path: string, text: string, mode: number): void {
  const temporary = `${path}.tmp`;
  removeFile(temporary);
  fs.writeFileSync(temporary, text, { flag: 'wx', mode, flush: true });
  fs.renameSync(temporary, path);
}

/** Creates a directory that only its owner can enter, and deletes it when the process exits. */
export function privateTemporaryDirectory(): string {
  const path = fs.mkdtempSync(join(tmpdir(), 'ottla-client-'));
  process.once('exit', () => fs.rmSync(path, { recursive: true, force: true }));
  return path;
}
