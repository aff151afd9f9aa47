/**
 * `<offset>.snapshot`: the producers of a log as they were when it ended at `offset`. Layout: int16 version (1), uint32
 * CRC-32C of everything behind it, array of entries (wire/schema/producer-snapshot.ts). Of the five batches of a producer
 * only the last is kept.
 */

import { errorMessage } from '../../base/error-text.ts';
import type { Offset } from '../../base/flavor.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { decode, encode } from '../../wire/codec.ts';
import { crc32c } from '../../wire/crc32c.ts';
import { producerSnapshot } from '../../wire/schema/producer-snapshot.ts';
import { CorruptFileError } from '../storage-error.ts';
import { ProducerEntry, type ProducerState } from './producer-state.ts';

const VERSION = 1;
const CRC_POSITION = 2;
const ENTRIES_POSITION = 6;

export function encodeProducerSnapshot(producers: Iterable<ProducerEntry>): Buffer {
  const producerEntries = [];
  for (const entry of producers) {
    producerEntries.push({
      producerId: entry.producerId,
      epoch: entry.producerEpoch,
      lastSequence: entry.lastSequence,
      lastOffset: entry.lastDataOffset,
      offsetDelta: entry.lastOffsetDelta,
      timestamp: entry.lastTimestampMs,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTxnFirstOffset: entry.currentTransactionFirstOffset,
    });
  }
  const version = Buffer.alloc(2);
  version.writeInt16BE(VERSION, 0);
  const bytes = Buffer.concat([version, encode(producerSnapshot, VERSION, { crc: 0, producerEntries })]);
  bytes.writeUInt32BE(crc32c(bytes, ENTRIES_POSITION, bytes.length), CRC_POSITION);
  return bytes;
}

const RECENT_INTERVAL_BYTES = 16_777_216;
/** Of the interval, for each producer: the more there are, the longer a snapshot takes. */
const INTERVAL_BYTES_PER_PRODUCER = 4096;
/** The last one may lie behind the cut. */
const RECENT_COUNT = 2;

/**
 * To be called before batches of `sizeInBytes` are added to a log that ends at `offset`. Where a log is cut, its producers are found from the
 * last snapshot on, and the event loop waits for that: so there are some within a segment. They need no files, for which it would have to
 * wait on a busy disk: after a crash the segment is walked anyhow, and that takes them anew.
 */
export function keepRecentSnapshot(state: ProducerState, offset: Offset, sizeInBytes: number): void {
  if (state.bytesSinceSnapshot >= RECENT_INTERVAL_BYTES + state.producerCount * INTERVAL_BYTES_PER_PRODUCER) {
    // A copy, which holds on to none of Buffer's shared memory.
    const bytes = new Uint8Array(encodeProducerSnapshot(state.producers()));
    state.recentSnapshots = [...state.recentSnapshots, { offset, bytes }].slice(-RECENT_COUNT);
    state.bytesSinceSnapshot = 0;
  }
  state.bytesSinceSnapshot += sizeInBytes;
}

/** Throws CorruptFileError. */
export function readProducerSnapshot(fileSystem: FileSystem, path: string): ProducerEntry[] {
  return decodeProducerSnapshot(fileSystem.readFile(path), path);
}

/** Throws CorruptFileError, which names `path`. */
export function decodeProducerSnapshot(bytes: Buffer, path: string): ProducerEntry[] {
  if (bytes.length < ENTRIES_POSITION || bytes.readInt16BE(0) !== VERSION) {
    throw new CorruptFileError(`${path}: unknown version or too short`);
  }
  if (bytes.readUInt32BE(CRC_POSITION) !== crc32c(bytes, ENTRIES_POSITION, bytes.length)) {
    throw new CorruptFileError(`${path}: the checksum does not match`);
  }
  let decoded: ReturnType<typeof decode<typeof producerSnapshot>>;
  try {
    decoded = decode(producerSnapshot, VERSION, bytes.subarray(2));
  } catch (error) {
    throw new CorruptFileError(`${path}: ${errorMessage(error)}`);
  }
  return decoded.producerEntries.map((row) => {
    const entry = new ProducerEntry(row.producerId);
    entry.producerEpoch = row.epoch;
    entry.coordinatorEpoch = row.coordinatorEpoch;
    entry.currentTransactionFirstOffset = row.currentTxnFirstOffset;
    if (row.lastOffset >= 0) entry.addBatch(row.lastSequence, row.lastOffset, row.offsetDelta, row.timestamp);
    entry.lastTimestampMs = row.timestamp;
    return entry;
  });
}
