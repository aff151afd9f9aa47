/** Keeps each replica's `resetOffset` across restarts, for the consumers that have not fetched since the reset. */
import { logKey } from '../../../base/ages.ts';
import type { TestkitNode } from '../link/cluster-links.ts';

export class ResetOffsets {
  #byLog = new Map<string, number>();

  save({ partitions }: TestkitNode): void {
    const replicas = [...partitions.online()];
    this.#byLog = new Map(replicas.map((each) => [logKey(each.topicId, each.partition), each.resetOffset]));
  }

  resume({ partitions }: TestkitNode): void {
    for (const replica of partitions.online()) {
      const saved = this.#byLog.get(logKey(replica.topicId, replica.partition)) ?? 0;
      replica.resetOffset = Math.min(saved, replica.log.logEndOffset);
    }
  }
}
