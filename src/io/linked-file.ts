/**
 * Keeps writes inside a data directory. The directory may have come with a cloned repository, so any file in it may be
 * a symbolic link to an unrelated file. Links to folders are followed.
 */
import * as fs from 'node:fs';
import { basename } from 'node:path';
import { removeFile } from './remove-file.ts';

const TEMPORARY_FILE = /\.(tmp|part|cleaned)$/;
const SEGMENT_FILE = /^\d{20}\.(log|index|timeindex|txnindex)$/;

export function isLink(path: string): boolean {
  return fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
}

/**
 * Prepares a file for being changed in place, by replacing a link with a copy of its target. A link to a segment file
 * of the same name stays, because operators move segments to other disks in this way. Returns true if it made a copy,
 * whose directory entry the caller must sync.
 */
export function detachLink(path: string): boolean {
  if (!isLink(path)) return false;
  // A broken link to records or aborted transactions must fail below, because its disk may only be unmounted.
  const hasContent = fs.existsSync(path) ? fs.statSync(path).isFile() : /\.(log|txnindex)$/.test(path);
  if (TEMPORARY_FILE.test(path) || !hasContent) {
    removeFile(path);
    return false;
  }
  const target = fs.realpathSync.native(path);
  if (SEGMENT_FILE.test(basename(target)) && basename(target) === basename(path, '.deleted')) return false;
  const copy = `${path}.copy.tmp`;
  removeFile(copy);
  fs.copyFileSync(target, copy, fs.constants.COPYFILE_EXCL);
  fs.chmodSync(copy, (fs.statSync(target).mode & 0o644) | 0o600);
  const descriptor = fs.openSync(copy, 'r+');
  try {
    fs.fsyncSync(descriptor);
  } finally {
    fs.closeSync(descriptor);
  }
  fs.renameSync(copy, path);
  return true;
}
