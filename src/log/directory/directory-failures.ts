/**
 * Decides what the failure of a log directory means for a node. Losing the metadata directory or the last live
 * directory is fatal. Any other failure goes to the broker, which keeps serving from the remaining directories.
 */
import { StorageError } from '../storage-error.ts';
import type { LogDirectories, OfflineDirectory } from './log-directories.ts';

export interface DirectoryFailuresOptions {
  readonly metadataPath: string;
  /** Returns null while the directories are being opened. A failure at that time is only queued. */
  readonly directories: () => Pick<LogDirectories, 'live'> | null;
  readonly onFatal: (error: StorageError) => void;
}

export class DirectoryFailures {
  readonly #options: DirectoryFailuresOptions;
  readonly #queued: OfflineDirectory[] = [];
  #listener: ((failed: OfflineDirectory) => void) | null = null;

  constructor(options: DirectoryFailuresOptions) {
    this.#options = options;
  }

  /** The failures that happened before there was a listener. */
  get queued(): readonly OfflineDirectory[] {
    return this.#queued;
  }

  failed(failed: OfflineDirectory): void {
    const { metadataPath, onFatal } = this.#options;
    const directories = this.#options.directories();
    const { path, error } = failed;
    const fatal = (what: string) => onFatal(new StorageError(`${what}: ${error.message}`, { cause: error }));
    if (directories === null) this.#queued.push(failed);
    else if (path === metadataPath) fatal(`The directory of the metadata log, ${path}, failed`);
    else if (directories.live.length === 0) fatal(`The last usable log directory, ${path}, failed`);
    else if (this.#listener === null) this.#queued.push(failed);
    else this.#listener(failed);
  }

  /** Passes each non-fatal failure to the listener, starting with the queued ones. */
  listen(listener: (failed: OfflineDirectory) => void): void {
    this.#listener = listener;
    for (const failed of this.#queued) listener(failed);
  }
}
