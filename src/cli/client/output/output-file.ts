/** Writes a file that the user named. If that fails, as on a full disk, the earlier content stays. */
import * as fs from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { errorMessage } from '../../../base/error-text.ts';
import { systemClock } from '../../../base/system.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';

const REASONS: Record<string, string> = {
  ENOENT: 'its directory does not exist',
  EISDIR: 'it is a directory',
  EACCES: 'permission is denied',
  ENOSPC: 'the disk is full',
};
/** A file may be writable although its directory is not, it has another owner, or it is a mount point. */
const NOT_REPLACEABLE = ['EACCES', 'EPERM', 'EROFS', 'EBUSY', 'EXDEV', 'EINVAL', 'ENOTSUP', 'ENOSYS'];

const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? '';

export function writeOutputFile({ path, text }: { path: string; text: string }): void {
  try {
    const old = fs.statSync(path, { throwIfNoEntry: false });
    const target = old?.isFile() === false ? null : linkTarget(path);
    if (target === null) fs.writeFileSync(path, text);
    else if ((old?.nlink ?? 1) > 1 || !replace(target, text, old)) overwrite(target, text);
  } catch (cause) {
    const reason = REASONS[codeOf(cause)] ?? errorMessage(cause);
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `Cannot write ${path}: ${reason}.`, { cause });
  }
}

/** Follows symbolic links, even to a missing file. Returns null for an open descriptor, such as /dev/stdout. */
function linkTarget(path: string): string | null {
  if (/^\/(dev\/fd$|proc\/)/.test(fs.realpathSync.native(dirname(path)))) return null;
  if (fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  const next = fs.readlinkSync(path);
  // Joining would remove "..", which means another directory after a link.
  return linkTarget(isAbsolute(next) ? next : `${dirname(path)}/${next}`);
}

/** Returns false if the file can only be changed in place. */
function replace(path: string, text: string, old: fs.Stats | undefined): boolean {
  if (old) fs.accessSync(path, fs.constants.W_OK);
  const temporary = join(fs.realpathSync.native(dirname(path)), `.ottla-${process.pid}-${systemClock.nowMs()}.tmp`);
  try {
    fs.writeFileSync(temporary, text, { flag: 'wx', mode: old ? 0o600 : 0o666, flush: true });
    if (old) {
      fs.chownSync(temporary, old.uid, old.gid);
      fs.chmodSync(temporary, old.mode);
    }
    fs.renameSync(temporary, path);
    return true;
  } catch (error) {
    if (fs.existsSync(temporary)) fs.unlinkSync(temporary);
    if (old && NOT_REPLACEABLE.includes(codeOf(error))) return false;
    throw error;
  }
}

/** The file is truncated last, so it still has the space to restore its content. */
function overwrite(path: string, text: string): void {
  const old = fs.readFileSync(path);
  try {
    fs.writeFileSync(path, text, { flag: 'r+', flush: true });
    fs.truncateSync(path, Buffer.byteLength(text));
  } catch (error) {
    fs.truncateSync(path, old.length);
    fs.writeFileSync(path, old, { flag: 'r+' });
    throw error;
  }
}
