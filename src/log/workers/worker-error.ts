/** Serializes errors from worker threads, because an error loses its class and properties when posted as a message. */

import { errorMessage } from '../../base/error-text.ts';
import { PackageLoadError } from '../../base/packages.ts';
import { UnsupportedFormatError } from '../storage-error.ts';

export interface ThrownInThread {
  readonly message: string;
  readonly isUnsupportedFormat: boolean;
  readonly isPackageMissing: boolean;
  /** `code` and `syscall` identify a disk failure or a shortage of space or file descriptors. */
  readonly code: string | null;
  readonly syscall: string | null;
}

export function thrownInThread(error: unknown): ThrownInThread {
  const property = (name: 'code' | 'syscall'): string | null =>
    error instanceof Error && name in error ? String((error as Error & Record<typeof name, unknown>)[name]) : null;
  return {
    message: errorMessage(error),
    isUnsupportedFormat: error instanceof UnsupportedFormatError,
    isPackageMissing: error instanceof PackageLoadError,
    code: property('code'),
    syscall: property('syscall'),
  };
}

export function errorOf({ message, isUnsupportedFormat, isPackageMissing, code, syscall }: ThrownInThread): Error {
  if (isUnsupportedFormat) return new UnsupportedFormatError(message);
  if (isPackageMissing) return new PackageLoadError(message);
  return Object.assign(new Error(message), code === null ? {} : { code }, syscall === null ? {} : { syscall });
}
