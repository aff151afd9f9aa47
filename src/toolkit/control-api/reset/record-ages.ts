/**
 * Records do not age while they are in a snapshot. They keep their timestamps, so retention would otherwise delete them
 * soon after a week-old snapshot was restored.
 */
import { logKey } from '../../../base/ages.ts';
import { clampLong } from '../../../base/long.ts';
import * as batch from '../../../wire/records/record-batch.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { batchPositions, type StoredPartition, type StoredSnapshot } from './stored-snapshot.ts';

/** `endOf` returns the offset after a partition's restored records. By default they have their original offsets. */
export function discountSavedTime(
  { ages, image, clock }: TestkitNode,
  topics: StoredSnapshot['topics'],
  endOf: (stored: StoredPartition, topic: string, partition: number) => number = ({ endOffset }) => endOffset,
): void {
  const { topicsByName, topicsById } = image();
  ages.retainDiscounts((topicId) => topicsById.has(topicId));
  for (const { name, partitions } of topics) {
    const topicId = topicsByName.get(name)?.topicId;
    if (topicId === undefined) continue;
    for (const [partition, stored] of partitions.entries()) {
      // An export does not say when it was taken, so each partition's newest record stands in for that.
      const savedAtMs = stored.savedAtMs ?? newestTimestamp(stored, clock.nowMs());
      const durationMs = Math.max(0, clock.nowMs() - savedAtMs);
      ages.discount(logKey(topicId, partition), { topicId, endOffset: endOf(stored, name, partition), durationMs });
    }
  }
}

function newestTimestamp({ batches }: StoredPartition, nowMs: number): number {
  let newestMs = -1;
  for (const position of batchPositions(batches)) {
    const timestampMs = clampLong(batch.maxTimestamp(batches, position));
    if (timestampMs <= nowMs) newestMs = Math.max(newestMs, timestampMs);
  }
  return newestMs < 0 ? nowMs : newestMs;
}
