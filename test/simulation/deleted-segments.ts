/** Makes a hole in a stopped node's copy of a partition: a closed `.log` file is deleted, and its indexes stay. */
import { basename, dirname } from 'node:path/posix';
import * as header from '../../src/wire/records/record-batch.ts';
import type { SimulatedDisk } from '../support/disks/simulated-disk.ts';
import { segmentsIn, storedBatches } from './stored-records.ts';

interface ClosedSegment {
  readonly path: string;
  readonly baseOffset: number;
  readonly endOffset: number;
}

export interface Hole extends ClosedSegment {
  /** Whether a transaction is open where it begins. A replicated log is then truncated there, even if it is elected. */
  readonly isInTransaction: boolean;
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

export function deleteSegment(disk: SimulatedDisk, segment: ClosedSegment): Hole {
  const directory = dirname(segment.path);
  disk.remove(segment.path);
  disk.syncDirectory(directory);
  return { ...segment, isInTransaction: isTransactionOpen(disk, directory, segment.baseOffset) };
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
