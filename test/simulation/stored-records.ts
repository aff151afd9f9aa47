/** Reads the records in a directory of segment files, without the log code under test. */
import * as header from '../../src/wire/records/record-batch.ts';
import { readRecords } from '../../src/wire/records/records.ts';
import type { SimulatedDisk } from '../support/disks/simulated-disk.ts';

export function segmentsIn(disk: SimulatedDisk, directory: string): string[] {
  const names = disk.exists(directory) ? disk.list(directory) : [];
  return names.filter((name) => name.endsWith('.log')).map((name) => `${directory}/${name}`);
}

/** Stops at the first torn or corrupt batch, and skips transaction markers. */
export function* storedRecords(disk: SimulatedDisk, directory: string): Generator<{ offset: number; value: string }> {
  for (const batch of storedBatches(disk, directory)) {
    if (header.isControl(header.attributes(batch, 0))) continue;
    for (const { offset, value } of readRecords(batch)) yield { offset, value: String(value) };
  }
}

/** Stops at the first torn or corrupt batch, but continues after a missing segment. */
export function* storedBatches(disk: SimulatedDisk, directory: string): Generator<Buffer> {
  for (const segment of segmentsIn(disk, directory)) {
    const isWhole = yield* intactBatches(disk, segment);
    if (!isWhole) return;
  }
}

/** Returns whether the batches fill the segment. */
export function* intactBatches(disk: SimulatedDisk, segment: string): Generator<Buffer, boolean> {
  for (let rest = disk.readFile(segment); rest.length > 0;) {
    const size = rest.length < header.RECORD_BATCH_OVERHEAD ? 0 : header.sizeInBytes(rest, 0);
    if (size < header.RECORD_BATCH_OVERHEAD || size > rest.length) return false;
    const batch = rest.subarray(0, size);
    if (header.computeCrc(batch, 0) !== header.crc(batch, 0)) return false;
    rest = rest.subarray(size);
    yield batch;
  }
  return true;
}

/** Returns the offsets of the transactional records that no marker follows before `endOffset`. */
export function undecidedOffsets(disk: SimulatedDisk, directory: string, endOffset: number): number[] {
  const open = new Map<number, number[]>();
  for (const batch of storedBatches(disk, directory)) {
    const attributes = header.attributes(batch, 0);
    const producerId = header.producerId(batch, 0);
    if (header.baseOffset(batch, 0) >= endOffset || !header.isTransactional(attributes)) continue;
    const offsets = Array.from(readRecords(batch), ({ offset }) => offset);
    open.set(producerId, header.isControl(attributes) ? [] : [...(open.get(producerId) ?? []), ...offsets]);
  }
  return [...open.values()].flat();
}
