/** Makes a hole in a stopped node's copy of a partition: a closed `.log` file is deleted, and its indexes stay. */
import { basename, dirname } from 'node:path/posix';
import * as header from '../../src/wire/records/record-batch.ts';
import type { SimulatedDisk } from '../support/disks/simulated-disk.ts';
import { segmentsIn, storedBatches } from './stored-records.ts';

export interface ClosedSegment {
  readonly path: string;
  readonly baseOffset: number;
  readonly endOffset: number;
}

/** Leaves out a segment without an index, because its loss would look like retention. */
export function closedSegments(disk: SimulatedDisk, directory: string): ClosedSegment[] {
  const paths = segmentsIn(disk, directory);
  const offsets = paths.map((path) => Number.parseInt(basename(path), 10));
  return paths
    .slice(0, -1)
    .map((path, index) => ({ path, baseOffset: offsets[index]!, endOffset: offsets[index + 1]! }))
    .filter(({ path }) => disk.exists(path.replace(/log$/, 'index')));
}

/** Returns the offset from which the copy may be truncated even if it is elected, or infinity if it must keep all. */
export function deleteSegment(disk: SimulatedDisk, { path, baseOffset }: ClosedSegment): number {
  const directory = dirname(path);
  disk.remove(path);
  disk.syncDirectory(directory);
  return isTransactionOpen(disk, directory, baseOffset) ? baseOffset : Number.POSITIVE_INFINITY;
}

function isTransactionOpen(disk: SimulatedDisk, directory: string, offset: number): boolean {
  const producerIds = new Set<number>();
  for (const batch of storedBatches(disk, directory)) {
    if (header.baseOffset(batch, 0) >= offset) break;
    const attributes = header.attributes(batch, 0);
    if (header.isControl(attributes)) producerIds.delete(header.producerId(batch, 0));
    else if (header.isTransactional(attributes)) producerIds.add(header.producerId(batch, 0));
  }
  return producerIds.size > 0;
}
