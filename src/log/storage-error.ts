import { errorMessage } from '../base/error-text.ts';
import type { FileSystem } from '../io/file-system.ts';

/** The disk under a log failed; its directory is offline. Clients see KAFKA_STORAGE_ERROR. */
export class StorageError extends Error {
  override name = 'StorageError';
  /** Many callers log this error, and a stack trace would make it look like a bug. */
  override stack = this.message;
}

/** Returns a StorageError unchanged, and wraps any other error in one that has the same message. */
export function asStorageError(cause: unknown): StorageError {
  return cause instanceof StorageError ? cause : new StorageError(errorMessage(cause), { cause });
}

/** Returns the underlying cause of a StorageError, or the error itself if it is not wrapped. */
export function causeOf(error: unknown): unknown {
  return error instanceof StorageError ? (error.cause ?? error) : error;
}

/** Whether the error comes from a system call, as opposed to invalid file content. */
export function isDiskError(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error;
}

/**
 * Whether the disk is full, or the process is out of file descriptors. Such a shortage may be temporary, so
 * the operation is retried later and the directory stays online.
 */
export function isShortage(error: unknown): boolean {
  const code = codeOf(error);
  return code === 'ENOSPC' || code === 'EDQUOT' || isHandleShortage(error);
}

/** Whether work that may write an offset checkpoint has failed for a temporary cause: a shortage, or a held checkpoint. */
export function isTemporary(error: unknown): boolean {
  return isShortage(error) || error instanceof HeldCheckpointError;
}

/** Names a temporary cause for a log message. */
export function temporaryCauseText(error: unknown): string {
  return error instanceof HeldCheckpointError ? HELD_TEXT : 'no disk space or file descriptors left';
}

export function isHandleShortage(error: unknown): boolean {
  const code = codeOf(error);
  return code === 'EMFILE' || code === 'ENFILE';
}

export const RAISE_FILE_LIMIT =
  'Raise the limit on open files with "ulimit -n", LimitNOFILE in systemd or "--ulimit nofile" in Docker, or use fewer connections.';
const REMEDIES: Readonly<Record<string, string>> = {
  EBUSY: 'Another program probably has the file open. Close that program, or exclude the folder from scanning.',
  EMFILE: RAISE_FILE_LIMIT,
  ENFILE:
    'The whole machine has too many open files. Stop other programs, or raise fs.file-max (kern.maxfiles on macOS).',
};

/** Whether `withRemedy` knows what to do about the error. */
export function hasRemedy(error: Error): boolean {
  return String(codeOf(error)) in REMEDIES;
}

/** Returns the error's message, followed by the remedy if file descriptors ran out or a file is locked. */
export function withRemedy(error: Error): string {
  const remedy = REMEDIES[String(codeOf(error) ?? codeOf(error.cause))];
  return remedy === undefined ? error.message : `${error.message}. ${remedy}`;
}

/** Whether access was denied. Windows reports this while a file is open, so the refusal may be temporary. */
export function isHeld(error: unknown): boolean {
  const code = codeOf(error);
  return code === 'EPERM' || code === 'EACCES' || code === 'EBUSY';
}

/** Whether another program, such as a virus scanner, may have the file open. On other systems, a denial is permanent. */
export function isHeldOpen({ protectsOpenFiles }: FileSystem, error: unknown): boolean {
  return protectsOpenFiles === true && isHeld(error) && !isFailedSync(error);
}

export const HELD_TEXT = 'another program has a file open';

/** An offset checkpoint could not be replaced. It still has its old content, as after a write to a full disk. */
export class HeldCheckpointError extends Error {
  override name = 'HeldCheckpointError';
  override stack = this.message;
}

const codeOf = (error: unknown) => (error instanceof Error && 'code' in error ? error.code : undefined);

/** Whether an operation failed for a temporary cause, changed nothing, and can be retried. */
export function isPostponed(error: unknown): boolean {
  return error instanceof StorageError && isTemporary(error.cause);
}

/** A failed fsync must never be retried, because the retry can succeed even though data was lost. */
export function isFailedSync(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error && error.syscall === 'fsync';
}

/** A checkpoint, snapshot or metadata file has invalid content. */
export class CorruptFileError extends Error {
  override name = 'CorruptFileError';
}

/** An index is inconsistent with its segment. The index is then rebuilt from the segment. */
export class CorruptIndexError extends Error {
  override name = 'CorruptIndexError';
}

/** A log contains a format that this release cannot read. The log is not corrupt, so it is left untouched. */
export class UnsupportedFormatError extends Error {
  override name = 'UnsupportedFormatError';
}

/** The log directory is in use by another process, or by another broker in this process. */
export class LogDirectoryLockedError extends Error {
  override name = 'LogDirectoryLockedError';
}
