/**
 * `<offset>.snapshot` holds the producer state of a log as of `offset`. The layout is an int16 version (1), a uint32
 * CRC-32C of the remaining bytes, and an array of entries (wire/schema/producer-snapshot.ts). The file stores only each
 * producer's last batch, although the last five are kept in memory.
 */

import { errorMessage } from '../../base/error-text.ts';
import type { Offset } from '../../base/flavor.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { decode, encode } from '../../wire/codec.ts';
import { crc32c } from '../../wire/crc32c.ts';
import { producerSnapshot } from '../../wire/schema/producer-snapshot.ts';
import { CorruptFileError } from '../storage-error.ts';
import { batchesBefore } from './earlier-batches.ts';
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
/**
 * The interval between in-memory snapshots grows by this many bytes for each producer, because a snapshot takes longer
 * when there are more producers.
 */
const INTERVAL_BYTES_PER_PRODUCER = 4096;
/** The number of in-memory snapshots that are kept. One is not enough, because a truncation may invalidate it. */
const RECENT_COUNT = 2;

/**
 * Takes an in-memory producer snapshot at intervals. Call it before appending `sizeInBytes` to a log that ends at
 * `offset`.
 *
 * After a truncation, the producer state is rebuilt from the last snapshot, which blocks the event loop. Snapshots
 * within a segment shorten that pause. These snapshots are not written to files, because a write could block on a busy
 * disk. After a crash, recovery scans the segment anyway and takes the snapshots again.
 */
export function keepRecentSnapshot(state: ProducerState, offset: Offset, sizeInBytes: number): void {
  if (state.bytesSinceSnapshot >= RECENT_INTERVAL_BYTES + state.producerCount * INTERVAL_BYTES_PER_PRODUCER) {
    // Copy the bytes, so that the snapshot does not keep Buffer's shared pool alive.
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
    if (row.lastOffset >= 0) {
      entry.addBatch(row.lastSequence, row.lastOffset, row.offsetDelta, row.timestamp);
      entry.earlier = batchesBefore(entry, entry.batches[0]!);
    }
    entry.lastTimestampMs = row.timestamp;
    return entry;
  });
}
