import { errorMessage } from '../base/error-text.ts';

/** The disk under a log failed; its directory is offline. Clients see KAFKA_STORAGE_ERROR. */
export class StorageError extends Error {
  override name = 'StorageError';
}

/** Returns a StorageError unchanged, and wraps any other error in one that has the same message. */
export function asStorageError(cause: unknown): StorageError {
  return cause instanceof StorageError ? cause : new StorageError(errorMessage(cause), { cause });
}

/** What went wrong below: the error itself where nobody wrapped it. */
export function causeOf(error: unknown): unknown {
  return error instanceof StorageError ? (error.cause ?? error) : error;
}

/** Said by the operating system, not about what stands in a file. */
export function isDiskError(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error;
}

/**
 * The disk is full, or the process has no file handle left: nothing is broken, and it may pass. What failed is done again later;
 * the directory stays online.
 */
export function isShortage(error: unknown): boolean {
  const code = codeOf(error);
  return code === 'ENOSPC' || code === 'EDQUOT' || isHandleShortage(error);
}

export function isHandleShortage(error: unknown): boolean {
  const code = codeOf(error);
  return code === 'EMFILE' || code === 'ENFILE';
}

const codeOf = (error: unknown) => (error instanceof Error && 'code' in error ? error.code : undefined);

/** What was asked for did not happen, for want of room or of a file handle, and can be asked for again: nothing has changed. */
export function isPostponed(error: unknown): boolean {
  return error instanceof StorageError && isShortage(error.cause);
}

/** Never to be tried again: it would not fail twice, whatever was lost. */
export function isFailedSync(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error && error.syscall === 'fsync';
}

/** A checkpoint, snapshot or metadata file whose content cannot be. */
export class CorruptFileError extends Error {
  override name = 'CorruptFileError';
}

/** An index that does not fit its segment; it is rebuilt from the segment. */
export class CorruptIndexError extends Error {
  override name = 'CorruptIndexError';
}

/** A log has what this release does not read. Nothing is wrong with it, so nothing of it is touched. */
export class UnsupportedFormatError extends Error {
  override name = 'UnsupportedFormatError';
}

/** Another process, or another broker in this one, uses the log directory. */
export class LogDirectoryLockedError extends Error {
  override name = 'LogDirectoryLockedError';
}
