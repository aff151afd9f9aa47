/**
 * Loads the packages that are needed only on demand. One may be missing: most often `node_modules` was copied from
 * another platform, or installed without the optional dependencies that hold the native binaries.
 */

import { errorMessage } from './error-text.ts';
import type { Logger } from './logger.ts';

/**
 * This error has neither `code` nor `syscall`, so it is never mistaken for a disk failure. The message is safe to send
 * to a client.
 */
export class PackageLoadError extends Error {
  override name = 'PackageLoadError';
}

export interface OnDemandPackage {
  readonly name: string;
  /** What happens without it, as a clause: "snappy batches are rejected". */
  readonly consequence: string;
  /** The broker works without it, so the failure is only a warning. */
  readonly hasFallback?: boolean;
}

/**
 * Packages are shared by the process, so every node logs a failure. Each logger maps to the packages that it has
 * reported.
 */
const loggers = new Map<Logger, Set<string>>();
/** A failed load is not repeated: it would search the file system again for every batch. */
const failures = new Map<string, PackageLoadError>();

/** Logs each package that fails to load once, even where the caller has no logger. Returns a function that stops it. */
export function logPackageFailures(logger: Logger): () => void {
  loggers.set(logger, new Set());
  return () => void loggers.delete(logger);
}

/** Returns the result of `load`, which the caller keeps. Throws PackageLoadError. */
export function loadPackage<Loaded>({ name, consequence, hasFallback }: OnDemandPackage, load: () => Loaded): Loaded {
  let failure = failures.get(name);
  if (failure === undefined) {
    try {
      return load();
    } catch (cause) {
      failure = new PackageLoadError(
        `The package "${name}" cannot be loaded, so ${consequence}. Remove node_modules, run "npm install --include=optional" ` +
          'on the machine or in the image that runs the broker, and restart it.',
        { cause },
      );
      failures.set(name, failure);
    }
  }
  const reason = errorMessage(failure.cause);
  for (const [logger, reported] of loggers) {
    if (reported.has(name)) continue;
    reported.add(name);
    logger[hasFallback === true ? 'warn' : 'error'](failure.message, { package: name, reason });
  }
  throw failure;
}
