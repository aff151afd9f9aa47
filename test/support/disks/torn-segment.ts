// Damages the log of a stopped broker.
import { statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';

/** Tears the last batch of a partition that has one segment, as a power loss does. */
export function tearLastBatch(partitionPath: string): void {
  const segment = join(partitionPath, '00000000000000000000.log');
  truncateSync(segment, statSync(segment).size - 20);
}
