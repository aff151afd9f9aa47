/**
 * Reads and writes small files that hold keys or passwords. This module uses node:fs directly, because the FileSystem
 * interface cannot set permissions.
 */
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readLimited } from './limited-read.ts';
import { removeFile } from './remove-file.ts';

export const OWNER_ONLY = 0o600;
export const WORLD_READABLE = 0o644;

const TEXT_BYTES_MAX = 1024 * 1024;

/** Returns null if there is no such file. Throws an error with the code EFBIG if it is too large. */
export function readTextIfPresent(path: string): string | null {
  try {
    return fs.existsSync(path) ? readLimited(path, TEXT_BYTES_MAX).toString() : null;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
}

/** Whether anything has this name, even a broken link. */
export function isPresent(path: string): boolean {
  return fs.lstatSync(path, { throwIfNoEntry: false }) !== undefined;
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
