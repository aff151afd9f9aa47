/** The files of detached brokers. Their names have the port, because one directory can run several brokers. */

import { openSync, readdirSync, readFileSync, renameSync } from 'node:fs';
import { isAbsolute, join, resolve } from 'node:path';
import { errorMessage } from '../../base/error-text.ts';
import { printable } from '../../base/printable.ts';
import { isSamePath } from '../../base/same-path.ts';
import { systemClock } from '../../base/system.ts';
import { ConfigError } from '../../config/config-key.ts';
import { acquireFileLock } from '../../io/file-lock.ts';
import { isLink } from '../../io/linked-file.ts';
import { makeIgnoredDirectory } from '../../io/make-directory.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { OWNER_ONLY, readTextIfPresent, replaceFileWithMode } from '../../io/private-files.ts';
import { attempt, type RecordedProcess, startTimeOf } from '../../io/process-identity.ts';
import { removeFile } from '../../io/remove-file.ts';
import { refusalText } from '../../local/start/refusals.ts';
import { isHandleShortage, isHeld } from '../../log/storage-error.ts';
import type { Instance, InstanceFacts } from '../running-brokers.ts';
import { formatForTerminal, type LogEntry } from '../terminal-format.ts';

const folderPath = (): string => resolve(process.env['LOG_DIR'] || '.ottla');

/** On Windows, a file cannot be replaced while another program follows it. The log then gets one of this many other names. */
const OTHER_NAMES_MAX = 9;

export interface SavedProcess extends RecordedProcess {
  readonly directory: string;
  readonly facts: Omit<Instance, 'pid' | 'startTime'>;
}

/** Returns what the starts in this directory have saved, by their configured ports. The processes may have ended. */
export function savedProcesses(): Map<number, SavedProcess> {
  const found = new Map<number, SavedProcess>();
  for (const name of attempt(() => readdirSync(folderPath())) ?? []) {
    const port = /^ottla-(\d+)\.json$/.exec(name)?.[1];
    if (port === undefined) continue;
    const saved = attempt(() => JSON.parse(readTextIfPresent(join(folderPath(), name))!) as SavedProcess);
    // A file from a cloned repository could match every directory with a relative path.
    const isHere = attempt(() => isAbsolute(saved!.directory) && isSamePath(saved!.directory, '.'));
    if (saved?.facts && isHere && Number.isInteger(saved.pid) && saved.pid > 0) found.set(Number(port), saved);
  }
  return found;
}

export class LogFolder {
  readonly #path = folderPath();
  readonly #port: number;
  /** The log has this name until the broker serves, so a failed start replaces no other broker's log. */
  startLog: string;

  /** `port` is the configured port, which may be 0. */
  constructor(port: number) {
    this.#port = port;
    this.startLog = this.#file('start.log');
    this.#writing(() => {
      // A cloned repository can contain a link to any folder.
      if (!process.env['LOG_DIR'] && isLink(this.#path)) throw new Error('it is a symbolic link');
      makeIgnoredDirectory(new NodeFileSystem(), this.#path);
    });
  }

  /** Excludes other starts on this port until this process exits. Returns null, or else what to wait for. */
  tryLock(): string | null {
    const path = this.#file('lock');
    const lock = this.#writing(() => acquireFileLock(path, systemClock.nowMs()));
    if ('holder' in lock) return `${lock.holder}, which holds ${path}`;
    process.once('exit', () => attempt(() => lock.release()));
    return null;
  }

  /** The file is always new, so it is not a link, and no other user has it open. */
  openStartLog(): number {
    return this.#writing(() =>
      this.#withFreeName('start.log', this.#port, (path) => {
        removeFile(path);
        this.startLog = path;
        return openSync(path, 'ax', OWNER_ONLY);
      }),
    );
  }

  /** Returns the warnings and errors of the log, and the text that the broker wrote to standard error. */
  startMessages(): string {
    const lines = attempt(() => readFileSync(this.startLog, 'utf8'))?.split('\n') ?? [];
    const shown = lines.slice(0, -1).map((line) => {
      const entry = attempt(() => JSON.parse(line) as LogEntry | null);
      if (entry?.level === undefined) return `${printable(line)}\n`;
      return ['warn', 'error'].includes(entry.level) ? formatForTerminal(entry, { colour: false }) : '';
    });
    return shown.join('');
  }

  /** Gives the log its final name if it can, and returns its path. */
  keepLog(boundPort: number): string {
    const renameTo = (path: string): string => {
      renameSync(this.startLog, path);
      return path;
    };
    return attempt(() => this.#withFreeName('log', boundPort, renameTo)) ?? this.startLog;
  }

  #withFreeName<Result>(extension: string, port: number, use: (path: string) => Result): Result {
    for (let number = 0; ; number++) {
      try {
        return use(this.#file(number === 0 ? extension : `${number}.${extension}`, port));
      } catch (error) {
        if (!isHeld(error) || number === OTHER_NAMES_MAX) throw error;
      }
    }
  }

  /** Lets the next start recognize a broker without an instance record. */
  saveProcess(pid: number, facts: InstanceFacts): void {
    const saved = { pid, startTime: startTimeOf(pid), seenMs: systemClock.nowMs(), directory: resolve('.'), facts };
    this.#writing(() => replaceFileWithMode(this.#file('json'), JSON.stringify(saved), OWNER_ONLY));
  }

  #file(extension: string, port = this.#port): string {
    return join(this.#path, `ottla-${port}.${extension}`);
  }

  #writing<Result>(write: () => Result): Result {
    try {
      return write();
    } catch (error) {
      const place = `cannot write the log in ${this.#path}`;
      // Another folder would be refused too.
      if (isHandleShortage(error) || (error as NodeJS.ErrnoException).code === 'ERR_ACCESS_DENIED')
        throw new ConfigError(`${printable(place)}: ${refusalText(error)}`);
      const problem = `${place}: ${errorMessage(error)}`;
      throw new ConfigError(`${printable(problem)}. Set LOG_DIR to another folder.`);
    }
  }
}
