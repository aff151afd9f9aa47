/**
 * Splits work on many groups of one shard into commands of bounded cost. A shard runs each command to completion and
 * has no clock, so the time budget is checked here, between commands.
 */
import type { SliceBudget } from '../../base/steps.ts';

/**
 * The size limit of one command, counted as the number of groups plus the number of their offsets. Writing this many
 * tombstones takes about a millisecond. A group is never split across commands.
 */
const CHUNK_WEIGHT = 200;

export interface ChunkOptions<Result> {
  readonly groupIds: readonly string[];
  readonly offsetCountOf: (groupId: string) => number;
  /** Queues a command for these groups. Never rejects. */
  readonly submit: (groupIds: readonly string[]) => Promise<Result>;
  readonly timeBudget: SliceBudget;
}

/**
 * Submits one command for each chunk of groups. Resolves as soon as the last command is queued, with one promise per
 * command. Waiting for each write to be committed would cost one replication round trip per chunk.
 */
export async function submitInChunks<Result>(options: ChunkOptions<Result>): Promise<Promise<Result>[]> {
  const { groupIds, offsetCountOf, submit, timeBudget } = options;
  const results: Promise<Result>[] = [];
  for (let end = 0; end < groupIds.length;) {
    if (timeBudget.isSpent()) await timeBudget.nextIteration();
    const start = end;
    for (let weight = 0; end < groupIds.length && weight < CHUNK_WEIGHT; end++)
      weight += 1 + offsetCountOf(groupIds[end]!);
    results.push(submit(groupIds.slice(start, end)));
    // Let the shard run the command, which it does in a microtask, so that the next budget check includes that time.
    await null;
  }
  return results;
}
