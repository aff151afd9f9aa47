/**
 * Copies records that may have been acknowledged out of a log that is about to lose them:
 *
 *     <log directory>/<SAVED_RECORDS_FOLDER>/<topic>-<partition>/<number>-<cause>/<base offset>.log
 *
 * A save is written to the folder `unfinished`, synced and then renamed. The log is truncated only afterwards, so a crash
 * can at worst cause the same records to be saved twice.
 */
import type { FilePosition, Offset } from '../base/flavor.ts';
import { CLUSTER_METADATA_TOPIC } from '../base/topic-name.ts';
import type { TopicPartition } from '../base/topic-partition.ts';
import type { FileHandle, FileSystem } from '../io/file-system.ts';
import * as batch from '../wire/records/record-batch.ts';
import { APPEND_RESERVE_FRACTION, DiskSpaceGuard } from './directory/reserved-space.ts';
import type { LogEnvironment } from './log-environment.ts';
import {
  isSegmentFile,
  LOG_SUFFIX,
  partitionDirectoryName,
  SAVED_RECORDS_FOLDER,
  segmentFileName,
} from './log-files.ts';
import { readIntactBatches } from './segment/batch-scanner.ts';
import type { LogSegment } from './segment/log-segment.ts';
import { isShortage } from './storage-error.ts';

/** The space that a partition's earlier saves may take, in addition to its newest save. */
const EARLIER_SAVES_BYTES_MAX = 1024 ** 3;
const SAVE_NAME = /^(\d+)-(epoch-\d+|recovery)$/;

interface SavedLog {
  readonly topicPartition: TopicPartition;
  readonly directory: string;
  readonly environment: Pick<LogEnvironment, 'fileSystem' | 'files' | 'logger'>;
}

interface SegmentPart {
  readonly segment: LogSegment;
  readonly from: FilePosition;
  readonly to: FilePosition;
}

/** The intact batches of `parts` that overlap [startOffset, endOffset) are saved. */
interface Save {
  readonly cause: `epoch-${number}` | 'recovery';
  readonly parts: readonly SegmentPart[];
  readonly startOffset: Offset;
  readonly endOffset: Offset;
}

interface Copied {
  records: number;
  firstOffset: Offset;
  lastOffset: Offset;
}

/** A slow file operation. Recovery runs it synchronously, and a running broker on the thread pool. Null is a pause. */
type Step = { readonly run: () => void; readonly runAsync: () => Promise<void> } | null;
export type SaveSteps = Generator<Step, void, undefined>;

/** Saves the intact batches among the data that recovery is about to remove. A torn tail has none. */
export function saveAfterCorruption(log: SavedLog, parts: readonly SegmentPart[], startOffset: Offset): void {
  if (log.topicPartition.topic === CLUSTER_METADATA_TOPIC) return;
  try {
    const endOffset = Number.POSITIVE_INFINITY;
    for (const step of writeSave(log, { cause: 'recovery', parts, startOffset, endOffset })) step?.run();
  } catch (error) {
    // Recovery cannot be postponed, and a broker must start on a full disk so that topics can be deleted.
    if (!isShortage(error)) throw error;
    log.environment.logger.error('could not save the records after a corrupt batch; truncating them anyway', {
      ...log.topicPartition,
      error,
    });
  }
}

/** Writes a save, warns, and enforces the limit. It creates nothing if no batch qualifies. */
export function* writeSave(log: SavedLog, save: Save): SaveSteps {
  const { fileSystem, logger } = log.environment;
  const { topic, partition } = log.topicPartition;
  const logDirectory = log.directory.slice(0, log.directory.lastIndexOf('/'));
  const root = `${logDirectory}/${SAVED_RECORDS_FOLDER}`;
  const folder = `${root}/${partitionDirectoryName(topic, partition)}`;
  const unfinished = `${folder}/unfinished`;
  const folders = [root, folder, unfinished];
  if (folders.every((path) => isRealFolder(fileSystem, path))) yield* removeSave(fileSystem, unfinished);

  // Check the space for the whole save at once, so that a save that cannot fit does not fill the disk on each retry.
  const create = (): void => {
    const space = new DiskSpaceGuard(() => fileSystem.volumeSize(logDirectory), APPEND_RESERVE_FRACTION);
    space.take(save.parts.reduce((bytes, { from, to }) => bytes + to - from, 0));
    for (const path of folders) {
      // A link, even a broken one, is replaced, because its target does not belong to this directory.
      if (!fileSystem.exists(path) || fileSystem.stat(path).isLink) fileSystem.remove(path);
      fileSystem.makeDirectory(path);
    }
  };
  const copied: Copied = { records: 0, firstOffset: -1, lastOffset: -1 };
  const openFile = (baseOffset: Offset): FileHandle => {
    if (copied.firstOffset === -1) create();
    return fileSystem.open(`${unfinished}/${segmentFileName(baseOffset, LOG_SUFFIX)}`, 'write');
  };
  for (const part of save.parts) yield* copyBatches(chunksOf(log, save, part), openFile, copied);
  if (copied.firstOffset === -1) return;

  const earlier = savesIn(fileSystem, folder);
  const directory = `${folder}/${(earlier[0]?.number ?? 0) + 1}-${save.cause}`;
  yield syncDirectory(fileSystem, unfinished);
  fileSystem.rename(unfinished, directory);
  for (const path of [folder, root, logDirectory]) yield syncDirectory(fileSystem, path);
  logger.warn('saved records that may have been acknowledged before truncating them', {
    topic,
    partition,
    directory,
    ...copied,
  });

  // A follower may truncate in several steps, so the saves of one leader epoch count as one.
  const isSameTruncation = (cause: string) => cause === save.cause && cause !== 'recovery';
  yield* removeExcess(
    log,
    earlier.filter(({ cause }) => !isSameTruncation(cause)).map(({ path }) => path),
  );
}

/** Yields the batches to save, a chunk at a time. The segment's file is not held between chunks. */
function* chunksOf(
  log: SavedLog,
  save: Save,
  { segment, from, to }: SegmentPart,
): Generator<Buffer[], void, undefined> {
  const { files } = log.environment;
  const isWanted = (bytes: Buffer) =>
    batch.lastOffset(bytes, 0) >= save.startOffset && batch.baseOffset(bytes, 0) < save.endOffset;
  for (let at = from; at < to;) {
    const batches: Buffer[] = [];
    const handle = files.acquire(segment.file);
    try {
      at = readIntactBatches(handle, { from: at, to, baseOffset: segment.baseOffset }, batches);
    } finally {
      files.release(segment.file);
    }
    yield batches.filter(isWanted);
  }
}

/** Writes the batches to one synced file, and adds them to `copied`. */
function* copyBatches(
  chunks: Iterable<Buffer[]>,
  openFile: (baseOffset: Offset) => FileHandle,
  copied: Copied,
): SaveSteps {
  let opened: FileHandle | undefined;
  try {
    for (const batches of chunks) {
      if (batches.length === 0) {
        yield null;
        continue;
      }
      const baseOffset = batch.baseOffset(batches[0]!, 0);
      opened ??= openFile(baseOffset);
      yield append(opened, Buffer.concat(batches));
      if (copied.firstOffset === -1) copied.firstOffset = baseOffset;
      copied.lastOffset = batch.lastOffset(batches.at(-1)!, 0);
      for (const bytes of batches) copied.records += batch.recordCount(bytes, 0);
    }
    const file = opened;
    if (file !== undefined) yield { run: () => file.syncSync(), runAsync: () => file.sync() };
  } finally {
    opened?.close();
  }
}

function append(file: FileHandle, bytes: Buffer): Step {
  return { run: () => file.writevSync([bytes], file.size()), runAsync: () => file.writev([bytes], file.size()) };
}

function syncDirectory(fileSystem: FileSystem, path: string): Step {
  return { run: () => fileSystem.syncDirectory(path), runAsync: () => fileSystem.syncDirectoryAsync(path) };
}

/** Returns a partition's saves, newest first. */
function savesIn(fileSystem: FileSystem, folder: string): { number: number; cause: string; path: string }[] {
  return fileSystem
    .list(folder)
    .flatMap((name) => {
      const match = SAVE_NAME.exec(name);
      return match === null ? [] : [{ number: Number(match[1]), cause: match[2]!, path: `${folder}/${name}` }];
    })
    .sort((left, right) => right.number - left.number);
}

/** Keeps the saves that fit into the limit, starting with the first of `directories`. */
function* removeExcess({ environment, topicPartition }: SavedLog, directories: readonly string[]): SaveSteps {
  const { fileSystem, logger } = environment;
  let keptBytes = 0;
  for (const directory of directories) {
    const bytes = segmentsIn(fileSystem, directory).reduce((sum, path) => sum + fileSystem.stat(path).size, 0);
    if (keptBytes + bytes <= EARLIER_SAVES_BYTES_MAX) {
      keptBytes += bytes;
      continue;
    }
    logger.warn("deleting saved records: the partition's earlier saves exceed 1 GiB", {
      ...topicPartition,
      directory,
      bytes,
    });
    yield* removeSave(fileSystem, directory);
  }
}

/** Removes the segment files of a save, and its folder unless that holds other files. */
function* removeSave(fileSystem: FileSystem, directory: string): SaveSteps {
  for (const path of segmentsIn(fileSystem, directory)) {
    yield { run: () => fileSystem.remove(path), runAsync: () => fileSystem.removeAsync(path) };
  }
  if (fileSystem.list(directory).length === 0) fileSystem.removeDirectory(directory);
}

function isRealFolder(fileSystem: FileSystem, path: string): boolean {
  if (!fileSystem.exists(path)) return false;
  const { isDirectory, isLink } = fileSystem.stat(path);
  return isDirectory && !isLink;
}

/** A save that the user has deleted, or moved and replaced with a link, has no segments here. */
function segmentsIn(fileSystem: FileSystem, directory: string): string[] {
  if (!isRealFolder(fileSystem, directory)) return [];
  return fileSystem
    .list(directory)
    .filter((name) => isSegmentFile(name, LOG_SUFFIX))
    .map((name) => `${directory}/${name}`);
}
