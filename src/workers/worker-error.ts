/** An error loses its class and its properties on the way from a worker thread: this is what of it counts. */

import { errorMessage } from '../base/error-text.ts';
import { UnsupportedFormatError } from '../log/storage-error.ts';

export interface ThrownInThread {
  readonly message: string;
  readonly isUnsupportedFormat: boolean;
  /** These say that the disk failed, or that there was no room, and how. */
  readonly code: string | null;
  readonly syscall: string | null;
}

export function thrownInThread(error: unknown): ThrownInThread {
  const property = (name: 'code' | 'syscall'): string | null =>
    error instanceof Error && name in error ? String((error as Error & Record<typeof name, unknown>)[name]) : null;
  return {
    message: errorMessage(error),
    isUnsupportedFormat: error instanceof UnsupportedFormatError,
    code: property('code'),
    syscall: property('syscall'),
  };
}

export function errorOf({ message, isUnsupportedFormat, code, syscall }: ThrownInThread): Error {
  if (isUnsupportedFormat) return new UnsupportedFormatError(message);
  return Object.assign(new Error(message), code === null ? {} : { code }, syscall === null ? {} : { syscall });
}
