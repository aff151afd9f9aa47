/**
 * Recovers one log off the event loop. log-loader.ts scans the log, and this file then writes and syncs the folder as a
 * clean shutdown would, so that the log can be opened without another scan. The result carries the state that is not
 * stored in any file.
 *
 * Like compaction, recovery is a synchronous generator over a file system. A worker thread runs it
 * (workers/recovery-worker.ts), and tests run it inline.
 *
 * A crash at any point is as safe as a crash during the scan. Start-up skips only the segments below the checkpointed
 * recovery point, and the log directory advances that point only after recovery has finished.
 */
import type { Logger } from '../../base/logger.ts';
import type { FileSystem } from '../../io/file-system.ts';
import type { ProducerStateContent } from '../producers/producer-state.ts';
import { OpenFiles } from '../segment/open-files.ts';
import type { LogFolder } from './log-folder.ts';
import { type LoadedLog, loadLogInSteps, type RecoveryProgress } from './log-loader.ts';

export interface RecoveryJob extends LogFolder {
  /** `producer.id.expiration.ms` */
  readonly producerIdExpirationMs: number;
}

export interface RecoveredLog {
  readonly producers: ProducerStateContent;
}

/** Creates the threads that recover logs off the event loop. */
export interface RecoveryThreads {
  /** Returns the current `num.recovery.threads.per.data.dir`, the number of threads per log directory. */
  readonly count: () => number;
  /** A log with fewer bytes to scan is recovered inline, which is faster than handing it to a thread. */
  readonly logBytesMin: number;
  /**
   * The minimum total number of bytes to scan before a directory uses threads. Only logs that reach `logBytesMin` count
   * towards the total. Less work does not justify the cost of starting a thread.
   */
  readonly bytesMin: number;
  /** Creates a thread lazily: it starts with its first job. */
  newThread(logger: Logger): RecoveryThread;
}

export interface RecoveryThread {
  /**
   * Runs one job at a time. Rejects with the loader's UnsupportedFormatError or disk error, or with any other error if
   * the thread itself fails. After a rejection, the thread does not touch the folder again.
   */
  recover(job: RecoveryJob, onProgress: (progress: RecoveryProgress) => void): Promise<RecoveredLog>;
  /** Terminates the thread and rejects its running job. Resolves once the thread has stopped using the folder. */
  end(): Promise<void>;
}

/** The number of files that recovery keeps open. Two are enough, because the segments are scanned one at a time. */
const OPEN_FILES_MAX = 2;

export function* recoverLog(
  fileSystem: FileSystem,
  logger: Logger,
  job: RecoveryJob,
): Generator<RecoveryProgress, RecoveredLog, undefined> {
  const files = new OpenFiles(fileSystem, OPEN_FILES_MAX);
  // Randomness is needed only for the jitter of segment rolls, and recovery never rolls a segment.
  const random = { nextInt: () => 0, bytes: (count: number) => Buffer.alloc(count) };
  const producerIdExpirationMs = () => job.producerIdExpirationMs;
  const loaded = yield* loadLogInSteps({
    ...job,
    environment: { fileSystem, files, logger, random, producerIdExpirationMs },
  });
  const indexPaths = writeIndexes(loaded);
  try {
    sync(fileSystem, files, loaded, indexPaths);
  } finally {
    for (const segment of loaded.segments) segment.closeFile();
  }
  return { producers: loaded.producerState.content() };
}

/** Writes the index files, and returns the paths that still need a sync. */
function writeIndexes({ segments }: LoadedLog): string[] {
  const paths: string[] = [];
  for (const [index, segment] of segments.entries()) {
    if (!segment.hasFile) continue;
    if (index === segments.length - 1) segment.becomeInactive();
    paths.push(...segment.persistIndexes());
  }
  return paths;
}

function sync(fileSystem: FileSystem, files: OpenFiles, loaded: LoadedLog, indexPaths: readonly string[]): void {
  for (const { file } of loaded.unsyncedSegments) {
    const handle = files.acquire(file);
    try {
      handle.syncSync();
    } finally {
      files.release(file);
    }
  }
  const directories: string[] = [];
  for (const path of new Set([...loaded.unsyncedPaths, ...indexPaths])) {
    if (!fileSystem.exists(path)) continue;
    if (fileSystem.stat(path).isDirectory) {
      directories.push(path);
      continue;
    }
    files.sync(path);
  }
  // Sync directories last, as LogWriter does, so that every file that survives a power loss is complete.
  for (const path of directories) fileSystem.syncDirectory(path);
}
