/**
 * The recovery of one log as a work of its own, beside the event loop: log-loader.ts walks it, and what that gives is left in the
 * folder as a clean stop would leave it, and synced, so that the log can then be opened without a walk. What no file holds goes
 * back with the result.
 *
 * Like a compaction it is a synchronous generator over a file system: a thread runs it (workers/recovery-worker.ts), tests run it
 * in line. A crash at any moment leaves what a crash of the walk itself leaves: the checkpointed recovery point, which
 * alone says what need not be walked, is the log directory's and moves only when all of this is over.
 */
import type { Logger } from '../../base/logger.ts';
import type { FileSystem } from '../../io/file-system.ts';
import type { ProducerStateContent } from '../producers/producer-state.ts';
import { OpenFiles } from '../segment/open-files.ts';
import { type LoadedLog, type LogFolder, loadLogInSteps, type RecoveryProgress } from './log-loader.ts';

export interface RecoveryJob extends LogFolder {
  /** `producer.id.expiration.ms` */
  readonly producerIdExpirationMs: number;
}

export interface RecoveredLog {
  readonly producers: ProducerStateContent;
}

/** What recovers logs beside the event loop. */
export interface RecoveryThreads {
  /** How many at once in one log directory: `num.recovery.threads.per.data.dir`, as it is now. */
  readonly count: () => number;
  /** Of a log: a walk over less is done sooner than told. */
  readonly logBytesMin: number;
  /** Of such logs of a directory, one after the other: with less, no thread is worth its start. */
  readonly bytesMin: number;
  /** It costs nothing before its first job. */
  newThread(logger: Logger): RecoveryThread;
}

export interface RecoveryThread {
  /**
   * One at a time. Rejects with UnsupportedFormatError and with errors of the disk as the loader throws them, with any other
   * error when the thread itself fails; nothing is done in the folder any more then.
   */
  recover(job: RecoveryJob, onProgress: (progress: RecoveryProgress) => void): Promise<RecoveredLog>;
  /** What is under way rejects. Resolves when nothing is done in the folder any more. */
  end(): Promise<void>;
}

/** The segments are walked one after the other. */
const OPEN_FILES_MAX = 2;

export function* recoverLog(
  fileSystem: FileSystem,
  logger: Logger,
  job: RecoveryJob,
): Generator<RecoveryProgress, RecoveredLog, undefined> {
  const files = new OpenFiles(fileSystem, OPEN_FILES_MAX);
  // Nothing is appended here, so nothing is rolled.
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

/** Gives the paths of those that are not synced. */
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
  // Last, as the log's writer does it: names that are found after a power loss are those of complete files.
  for (const path of directories) fileSystem.syncDirectory(path);
}
