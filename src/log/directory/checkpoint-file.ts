/**
 * Reads and writes Kafka's checkpoint files. They are text: a line with the version (0), a line with the number of
 * entries, then one entry per line with fields separated by single spaces. An entry is `epoch startOffset` in
 * `leader-epoch-checkpoint` and `topic partition offset` in the offset checkpoints.
 */

import { errorMessage } from '../../base/error-text.ts';
import type { Offset } from '../../base/flavor.ts';
import { decodeText } from '../../base/text-file.ts';
import { ReplacedFile, replaceFileSynced, replaceFileUnsynced } from '../../io/atomic-write.ts';
import type { FileSystem, RenameMode } from '../../io/file-system.ts';
import { CorruptFileError, HeldCheckpointError, isHeldOpen } from '../storage-error.ts';

function render(lines: readonly string[]): string {
  const body = lines.length === 0 ? '' : `${lines.join('\n')}\n`;
  return `0\n${lines.length}\n${body}`;
}

/** Returns the fields of each entry. A missing or empty file has no entries. A Kafka crash can leave an empty file. */
function readLines(fileSystem: FileSystem, path: string, fieldCount: number): string[][] {
  if (!fileSystem.exists(path)) return [];
  // Apache Kafka writes the platform's line separator.
  const text = decodeText(fileSystem.readFile(path)).replace(/\r+\n?/g, '\n');
  if (text === '') return [];
  // Without the final newline, the last number may have lost digits.
  if (!text.endsWith('\n')) throw new CorruptFileError(`${path}: the last line is incomplete`);
  const lines = text
    .trimEnd()
    .split('\n')
    .map((line) => line.trim());
  if (lines[0] !== '0') throw new CorruptFileError(`${path}: unknown version ${JSON.stringify(lines[0])}`);
  const entries = lines.slice(2).map((line) => line.split(' '));
  if (String(entries.length) !== lines[1]) {
    throw new CorruptFileError(`${path}: the header declares ${lines[1]} entries, but the file has ${entries.length}`);
  }
  for (const fields of entries) {
    if (
      fields.length !== fieldCount ||
      !fields.slice(fieldCount === 2 ? 0 : 1).every((field) => /^-?\d+$/.test(field))
    ) {
      throw new CorruptFileError(`${path}: malformed line ${JSON.stringify(fields.join(' '))}`);
    }
  }
  return entries;
}

/** The keys of the result are `topic-partition`, like the folder names. */
export function readOffsetCheckpoint(fileSystem: FileSystem, path: string): Map<string, Offset> {
  const offsets = new Map<string, Offset>();
  for (const [topic, partition, offset] of readLines(fileSystem, path, 3)) {
    offsets.set(`${topic}-${partition}`, Number(offset));
  }
  return offsets;
}

function postponable(fileSystem: FileSystem, error: unknown): unknown {
  return isHeldOpen(fileSystem, error) ? new HeldCheckpointError(errorMessage(error)) : error;
}

function renderOffsets(offsets: ReadonlyMap<string, Offset>): string {
  const lines: string[] = [];
  for (const [key, offset] of offsets) {
    const dash = key.lastIndexOf('-');
    lines.push(`${key.slice(0, dash)} ${key.slice(dash + 1)} ${offset}`);
  }
  return render(lines);
}

/** One offset checkpoint file. It tracks the offsets in the file and the offsets that are currently being written. */
export class OffsetCheckpoint {
  readonly #fileSystem: FileSystem;
  readonly #file: ReplacedFile;
  #offsets: ReadonlyMap<string, Offset>;
  /** The offsets of a write that is not known to have succeeded. The file holds either these offsets or `#offsets`. */
  #inFlight: ReadonlyMap<string, Offset> | null = null;

  constructor(fileSystem: FileSystem, path: string, offsets: ReadonlyMap<string, Offset>) {
    this.#fileSystem = fileSystem;
    this.#file = new ReplacedFile(fileSystem, path);
    this.#offsets = offsets;
  }

  /** Returns the offset for `key` from the last successful write. */
  get(key: string): Offset | undefined {
    return this.#offsets.get(key);
  }

  /**
   * Returns the most recent entries whose keys satisfy `wanted`. They come from the write in flight, or from the file
   * if no write is in flight.
   */
  latest(wanted: (key: string) => boolean): Map<string, Offset> {
    return new Map([...(this.#inFlight ?? this.#offsets)].filter(([key]) => wanted(key)));
  }

  /** Whether the file may contain an entry for `key`. */
  mayHave(key: string): boolean {
    return this.#offsets.has(key) || this.#inFlight?.has(key) === true;
  }

  /** Writes the file asynchronously. A later write may supersede this one. */
  async write(offsets: ReadonlyMap<string, Offset>): Promise<void> {
    if (this.holds(offsets)) return;
    this.#inFlight = offsets;
    try {
      if (!(await this.#file.write(renderOffsets(offsets)))) return;
    } catch (error) {
      throw postponable(this.#fileSystem, error);
    }
    // A later write finished while the directory was being synced.
    if (this.#inFlight === null) return;
    this.#offsets = offsets;
    if (this.#inFlight === offsets) this.#inFlight = null;
  }

  /** Repeats the last write unless it has succeeded. */
  async retry(): Promise<void> {
    if (this.#inFlight !== null) await this.write(this.#inFlight);
  }

  /** Writes the file synchronously. The mode `now` is for a caller that cannot postpone the write. */
  writeNow(offsets: ReadonlyMap<string, Offset>, mode: RenameMode = 'brief'): void {
    if (this.holds(offsets)) return;
    this.#inFlight = offsets;
    try {
      this.#file.writeNow(renderOffsets(offsets), mode);
    } catch (error) {
      throw mode === 'now' ? error : postponable(this.#fileSystem, error);
    }
    this.#offsets = offsets;
    this.#inFlight = null;
  }

  /** Completes the write in flight synchronously. */
  settle(): void {
    if (this.#inFlight !== null) this.writeNow(this.#inFlight, 'now');
  }

  /** Cancels the write in flight. Its offsets reach the file only if `settle` is called. */
  cancel(): void {
    this.#file.cancel();
  }

  /** Whether the file durably holds exactly these offsets, with no write in flight. */
  holds(offsets: ReadonlyMap<string, Offset>): boolean {
    if (this.#inFlight !== null || this.#offsets.size !== offsets.size) return false;
    for (const [key, offset] of offsets) if (this.#offsets.get(key) !== offset) return false;
    return true;
  }
}

export interface EpochEntry {
  readonly epoch: number;
  readonly startOffset: Offset;
}

export function readLeaderEpochCheckpoint(fileSystem: FileSystem, path: string): EpochEntry[] {
  return readLines(fileSystem, path, 2).map(([epoch, startOffset]) => ({
    epoch: Number(epoch),
    startOffset: Number(startOffset),
  }));
}

export function writeLeaderEpochCheckpoint(
  fileSystem: FileSystem,
  path: string,
  entries: readonly EpochEntry[],
  syncContent: boolean,
): void {
  const text = render(entries.map((entry) => `${entry.epoch} ${entry.startOffset}`));
  if (syncContent) replaceFileSynced(fileSystem, path, text);
  else replaceFileUnsynced(fileSystem, path, text);
}
