/**
 * Finds the feature levels of a metadata directory without locking it or writing to it, so that data from a newer
 * release is refused untouched. It reads what startup would replay: the newest snapshot and the log after it, or the
 * bootstrap records if those have no metadata.version yet. Only FeatureLevelRecords are decoded.
 *
 * Damaged or unreadable files are skipped, because startup repairs or reports them.
 */

import type { FilePosition, Offset } from '../base/flavor.ts';
import type { FileSystem } from '../io/file-system.ts';
import { isSegmentFile, LOG_SUFFIX, offsetOfFileName, SegmentPlace } from '../log/log-files.ts';
import { scanBatches } from '../log/segment/batch-scanner.ts';
import { OffsetIndex } from '../log/segment/offset-index.ts';
import { KRAFT_VERSION, METADATA_VERSION } from '../metadata/features.ts';
import { type QuorumChange, readQuorumChange } from '../raft/control-records.ts';
import { readSnapshotFile } from '../raft/snapshot-file.ts';
import type { Voter } from '../raft/voter-set.ts';
import { decodeMetadataRecord, metadataRecordName } from '../wire/record-framing.ts';
import * as header from '../wire/records/record-batch.ts';
import { checkedRecordCount, openRecords, readRecords } from '../wire/records/records.ts';
import { readBootstrapRecords } from './format.ts';
import { METADATA_DIRECTORY, parseSnapshotFileName } from './quorum-storage.ts';

/** A NoOpRecord is four bytes: frame version 1, type 20, version 0 and no tagged fields. */
const NO_OP_VALUE = 0x01_14_00_00;
/** In a batch of its own, six one-byte fields precede that value, and the header count follows it. */
const NO_OP_VALUE_POSITION = header.RECORD_BATCH_OVERHEAD + 6;
const NO_OP_BATCH_SIZE = NO_OP_VALUE_POSITION + 4 + 1;

export class StoredLevels {
  /** The last level of each feature. An earlier, higher level does not matter after a downgrade. */
  readonly levels = new Map<string, number>();
  /** The first record whose type or version this release does not know. */
  unknownRecord: Buffer | null = null;
  /** The last voters of a dynamic quorum. */
  voters: readonly Voter[] = [];
  readonly #fileSystem: FileSystem;
  readonly #logDirectory: string;
  readonly #irrelevantFrames = new Set<number>();

  /** `directory` is a formatted metadata directory. */
  constructor(fileSystem: FileSystem, directory: string) {
    this.#fileSystem = fileSystem;
    this.#logDirectory = `${directory}/${METADATA_DIRECTORY}`;
    // File names begin with a zero-padded offset, so their order is the order of the log.
    const names = ifReadable(() => fileSystem.list(this.#logDirectory).sort()) ?? [];
    const from = this.#readNewestSnapshot(names);
    const baseOffsets = names.filter((name) => isSegmentFile(name, LOG_SUFFIX)).map((name) => offsetOfFileName(name)!);
    for (const [index, baseOffset] of baseOffsets.entries()) {
      if ((baseOffsets[index + 1] ?? Infinity) > from) ifReadable(() => this.#readSegment(baseOffset, from));
    }
    if (this.levels.has(METADATA_VERSION)) return;
    for (const record of ifReadable(() => readBootstrapRecords(fileSystem, directory)) ?? []) this.#add(record);
  }

  /** Returns the offset at which the log continues. */
  #readNewestSnapshot(names: readonly string[]): Offset {
    for (const name of names.toReversed()) {
      const id = parseSnapshotFileName(name);
      if (id === null) continue;
      const snapshot = ifReadable(() => readSnapshotFile(this.#fileSystem.readFile(`${this.#logDirectory}/${name}`)));
      if (snapshot === null) continue;
      this.#addQuorum(snapshot.quorum);
      // The records of the snapshot at offset 0 are bootstrap records.
      if (id.endOffset > 0) for (const record of snapshot.records) this.#add(record);
      return id.endOffset;
    }
    return 0;
  }

  #readSegment(baseOffset: Offset, from: Offset): void {
    const place = new SegmentPlace(this.#logDirectory, baseOffset);
    using handle = this.#fileSystem.open(place.path(LOG_SUFFIX), 'read');
    const size = handle.size();
    const scanFrom = (start: FilePosition): FilePosition =>
      scanBatches(handle, start, size, (buffer, position, at) => {
        // After a crash the index may be stale, and point past the wanted batch.
        if (at === start && start > 0 && header.baseOffset(buffer, position) > from) return false;
        if (isNoOpBatch(buffer, position)) return true;
        return header.nextOffset(buffer, position) <= from || this.#addBatch(buffer, position);
      });
    const indexed =
      from > baseOffset ? ifReadable(() => new OffsetIndex(this.#fileSystem, place, true).lookup(from)) : 0;
    const start = indexed ?? 0;
    if (scanFrom(start) === start && start > 0) scanFrom(0);
  }

  /** Returns false for a damaged batch, at which recovery truncates the log. */
  #addBatch(buffer: Buffer, position: number): boolean {
    const isControl = header.isControl(header.attributes(buffer, position));
    if (!isControl && !this.#hasRelevantRecord(buffer, position)) return true;
    if (header.crc(buffer, position) !== header.computeCrc(buffer, position)) return false;
    const records = readRecords(buffer.subarray(position));
    if (isControl) this.#addQuorum(ifReadable(() => readQuorumChange(records)) ?? {});
    else for (const { value } of records) if (value !== null) this.#add(value);
    return true;
  }

  #hasRelevantRecord(buffer: Buffer, position: number): boolean {
    const cursor = openRecords(buffer, position);
    for (let left = checkedRecordCount(buffer, position); left > 0; left--) {
      cursor.next();
      const { value } = cursor;
      if (value !== null && this.#isRelevant(value)) return true;
    }
    return false;
  }

  /** Whether a record is unknown or sets a feature level. */
  #isRelevant(bytes: Buffer): boolean {
    // The frame version, type and version of every known record take one byte each.
    const frame = bytes.length < 3 ? -1 : (bytes[0]! << 16) | (bytes[1]! << 8) | bytes[2]!;
    if (this.#irrelevantFrames.has(frame)) return false;
    const name = metadataRecordName(bytes);
    if (name === null || name === 'FeatureLevelRecord') return true;
    this.#irrelevantFrames.add(frame);
    return false;
  }

  #add(bytes: Buffer): void {
    if (!this.#isRelevant(bytes)) return;
    const record = metadataRecordName(bytes) === null ? null : decodeMetadataRecord(bytes);
    if (record?.type === 'FeatureLevelRecord') this.levels.set(record.value.name, record.value.featureLevel);
    else this.unknownRecord ??= bytes;
  }

  #addQuorum({ kraftVersion, voters }: QuorumChange): void {
    if (kraftVersion !== undefined) this.levels.set(KRAFT_VERSION, kraftVersion);
    if (voters !== undefined) this.voters = voters.voters;
  }
}

/** An idle controller writes two such batches each second, so they are recognised without being parsed. */
function isNoOpBatch(buffer: Buffer, position: number): boolean {
  return (
    header.sizeInBytes(buffer, position) === NO_OP_BATCH_SIZE &&
    buffer.readUInt32BE(position + NO_OP_VALUE_POSITION) === NO_OP_VALUE
  );
}

function ifReadable<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}
