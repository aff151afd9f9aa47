/**
 * Loads the packages that are needed only on demand. Such a package may be missing. The usual cause is that
 * `node_modules` was copied from another platform, or was installed without the optional dependencies that hold the
 * native binaries. It is also missing for a while during a reinstallation, so a failed load is retried.
 */

import { errorMessage } from './error-text.ts';
import type { Logger } from './logger.ts';
import { requireFrom } from './require.ts';
import { systemClock } from './system.ts';

/**
 * Thrown if a package cannot be loaded. The error has neither a `code` nor a `syscall` property, so it is never
 * mistaken for a disk failure. The message is safe to send to a client.
 */
export class PackageLoadError extends Error {
  override name = 'PackageLoadError';
}

export interface OnDemandPackage {
  readonly name: string;
  /** What happens if the package is missing, as a clause such as "snappy batches are rejected". */
  readonly consequence: string;
  /** True if the broker works without the package. A failure to load it is then logged only as a warning. */
  readonly hasFallback?: boolean;
}

/**
 * Maps the logger of each node in this process to the names of the packages whose load failure it has already logged.
 * All nodes share the same packages, so every node logs each failure.
 */
const loggers = new Map<Logger, Set<string>>();
/** Each attempt searches the file system, which is too slow to repeat for every record batch. */
const RETRY_MS = 3000;
/** The last failed load of each package, by name. */
const failures = new Map<string, { readonly error: PackageLoadError; readonly retryAtMs: number }>();
// A test of the program that embeds the broker may replace this function later.
const { existsSync } = process.getBuiltinModule('node:fs');

const REINSTALL_ADVICE =
  'If the installation has changed since the start, try again when it is complete, or restart the broker. ' +
  'Otherwise remove node_modules, run "npm install --include=optional" on the machine or in the image that ' +
  'runs Ottla, and restart it.';
const DLL_ADVICE =
  'VCRUNTIME140.dll is missing. Install the Microsoft Visual C++ Redistributable, and restart the broker.';

function recentFailure(name: string): PackageLoadError | undefined {
  const failure = failures.get(name);
  return failure !== undefined && systemClock.monotonicMs() < failure.retryAtMs ? failure.error : undefined;
}

/**
 * Registers `logger` to receive one line for each package that fails to load, even if the code that loads the package
 * has no logger. Returns a function that unregisters the logger.
 */
export function logPackageFailures(logger: Logger): () => void {
  loggers.set(logger, new Set());
  return () => void loggers.delete(logger);
}

/**
 * Calls `load` and returns its result. The result is not cached, so the caller should keep it. Throws PackageLoadError.
 */
export function loadPackage<Loaded>({ name, consequence, hasFallback }: OnDemandPackage, load: () => Loaded): Loaded {
  let failure = recentFailure(name);
  if (failure === undefined) {
    try {
      assertInstalled(name);
      return load();
    } catch (cause) {
      const dllError = missingDllError(cause);
      const advice = dllError === null ? (restrictionAdvice(cause) ?? REINSTALL_ADVICE) : DLL_ADVICE;
      const message = `The package "${name}" cannot be loaded, so ${consequence}. ${advice}`;
      failure = new PackageLoadError(message, { cause: dllError ?? cause });
      failures.set(name, { error: failure, retryAtMs: systemClock.monotonicMs() + RETRY_MS });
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

/** Returns the way out if an option of Node.js forbids the package, which no reinstallation would change. */
function restrictionAdvice(error: unknown): string | null {
  if (codeOf(error) === 'ERR_ACCESS_DENIED')
    return "Add node_modules to the --allow-fs-read of Node's permission model.";
  if (error instanceof ReferenceError && !('WebAssembly' in globalThis))
    return 'This process has no WebAssembly. Start Node.js without --jitless.';
  // The loaders of native packages list their attempts as causes, but drop the codes.
  if (error instanceof Error && error.cause !== undefined && forbidsAddons())
    return 'This process may not load native addons. Start Node.js without --no-addons, or with --allow-addons.';
  return null;
}

function forbidsAddons(): boolean {
  try {
    // No path is given, so the call always fails and loads nothing.
    Reflect.apply(process.dlopen, process, []);
    return false;
  } catch (error) {
    return codeOf(error) === 'ERR_DLOPEN_DISABLED';
  }
}

const codeOf = (error: unknown) => (error as NodeJS.ErrnoException | undefined)?.code;

/** Node.js caches the absence of a package.json, so a `require` of a missing package would make every retry fail too. */
function assertInstalled(name: string): void {
  // These find packages without a node_modules folder.
  if (['pnp', 'bun', 'deno'].some((resolver) => resolver in process.versions)) return;
  const folders = requireFrom(import.meta.url).resolve.paths(name) ?? [];
  if (folders.some((folder) => existsSync(`${folder}/${name}/package.json`))) return;
  throw new Error(`Cannot find module '${name}'`);
}

/**
 * Returns the error with which Windows refused an addon, if the system lacks the Visual C++ runtime. That error ends with
 * the addon's path and does not name the DLL, and the packages wrap it in an error that blames npm.
 */
function missingDllError(error: unknown): Error | null {
  if (process.platform !== 'win32' || !(error instanceof Error)) return null;
  if (!error.message.endsWith('.node')) return missingDllError(error.cause);
  return existsSync(`${process.env['SystemRoot']}/System32/vcruntime140.dll`) ? null : error;
}

/** A package that only makes the broker faster. It is loaded on first use, and a failure is logged as a warning. */
export class OptionalPackage<Loaded> {
  readonly #description: OnDemandPackage;
  readonly #load: () => Loaded;
  /** Undefined before the attempt to load the package, and null if it is unavailable. */
  #loaded: Loaded | null | undefined;
  #hasFailed = false;
  #isUsed = true;

  constructor(description: Omit<OnDemandPackage, 'hasFallback'>, load: () => Loaded) {
    this.#description = { ...description, hasFallback: true };
    this.#load = load;
  }

  /** Whether the first attempt to load the package is over, or is not needed. */
  get isResolved(): boolean {
    return this.#loaded !== undefined || !this.#isUsed;
  }

  /** Returns null if the caller must use its fallback. */
  get(): Loaded | null {
    if (!this.#isUsed) return null;
    const isRetryDue = this.#hasFailed && recentFailure(this.#description.name) === undefined;
    if (this.#loaded !== undefined && !isRetryDue) return this.#loaded;
    try {
      this.#loaded = loadPackage(this.#description, this.#load);
      this.#hasFailed = false;
    } catch {
      this.#loaded = null;
      this.#hasFailed = true;
    }
    return this.#loaded;
  }

  /** Switches the package on or off, so that tests and benchmarks can exercise the fallback. Returns whether it is on. */
  use(isUsed: boolean): boolean {
    this.#isUsed = isUsed;
    return this.get() !== null;
  }
}
