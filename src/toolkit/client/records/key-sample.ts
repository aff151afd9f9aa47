/**
 * Reads a bounded sample of a topic's newest keys, to find where the topic's other producers put them. The user did
 * not ask for these requests, so they use up no fault, and are not sent if they would be denied.
 */

import { quoted } from '../../../base/phrases.ts';
import { runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { OPERATION_CODES } from '../../../security/authorization/acl-types.ts';
import { errorName } from '../../../wire/errors.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import type { TopicMetadata } from '../cluster-client.ts';
import { type LocatedPartition, logRanges, partitionsOf } from '../log-offsets.ts';
import { partitionName } from '../phrases.ts';
import { isRetriable, partitionError, withPackageFailure } from '../request-errors.ts';
import { BatchDecoder, batchesOf, readLargeBatch } from './fetched-batches.ts';
import { type FetchedPartition, readError, sendFetch } from './partition-requests.ts';

export type Depth = keyof typeof LIMITS;

interface Sample {
  readonly records: readonly RecordData[];
  /** Whether a deeper sample would have the same records. */
  readonly isComplete: boolean;
}

const MIB = 1024 * 1024;
/** The limits for a leader that has records in `count` partitions. `offsets` applies to each partition. */
const LIMITS = {
  /** This keeps a small write fast. */
  shallow: () => ({ partitions: 8, offsets: 8, bytes: MIB / 8 }),
  /** This is for large records, for a few keys that repeat, and for the place of a particular key. */
  deep: (count: number) => ({ partitions: count, offsets: 256, bytes: Math.min(Math.ceil(count / 8), 4) * 4 * MIB }),
  /** This is for a tombstone whose key is older than that. */
  deepest: (count: number) => ({ partitions: count, offsets: Math.ceil(16_384 / count), bytes: 32 * MIB }),
} as const;
/** Once a leader has responded, the others get this long, because the write may not need one that is frozen. */
const SLOW_LEADER_MS = 500;

export function sampleKeys(session: ClientSession, topic: string, depth: Depth): Promise<Sample> {
  const lookup = { ...session, client: session.client.forLookups() };
  return lookup.client.retrying(() => sampleTopic(lookup, topic, depth));
}

/** The metadata must have been requested with the operations. A broker that does not report them sends a negative number. */
export function mayRead({ topicAuthorizedOperations: operations }: TopicMetadata): boolean {
  return operations < 0 || (operations & (1 << OPERATION_CODES.READ)) !== 0;
}

/** Rejects only if no leader can be read for now, in which case the write could not succeed either. */
async function sampleTopic(session: ClientSession, name: string, depth: Depth): Promise<Sample> {
  const topic = (await session.client.metadata([name], { withOperations: true })).topics[0]!;
  if (!mayRead(topic)) return { records: [], isComplete: true };

  const samples: Sample[] = [];
  const led = partitionsOf(topic).filter(({ leader }) => leader !== null);
  const reads = [...Map.groupBy(led, ({ leader }) => leader!).values()].map(async (partitions) => {
    samples.push(await sampleLeader(session, topic, partitions, depth).catch(emptyIfUnreadable));
  });
  await Promise.any(reads).catch(({ errors: [first] }: AggregateError) => {
    const error = topic.errorCode === 0 ? 'LEADER_NOT_AVAILABLE' : errorName(topic.errorCode);
    throw first ?? partitionError(`write to topic ${quoted(name)}`, error);
  });
  await new Promise<void>((resolve) => {
    const deadline = session.timer.schedule(SLOW_LEADER_MS, resolve);
    void Promise.allSettled(reads).then(() => {
      deadline.cancel();
      resolve();
    });
  });
  const isComplete = samples.length === reads.length && samples.every((each) => each.isComplete);
  return { records: samples.flatMap(({ records }) => records), isComplete };
}

/** A corrupt batch, a missing codec or a refused read does not prevent a write. */
function emptyIfUnreadable(error: unknown): Sample {
  const isLasting = error instanceof RecordError || withPackageFailure(error) instanceof TestkitError;
  if (isLasting && !isRetriable(error)) return { records: [], isComplete: true };
  throw error;
}

async function sampleLeader(
  session: ClientSession,
  topic: TopicMetadata,
  partitions: readonly LocatedPartition[],
  depth: Depth,
): Promise<Sample> {
  const ranges = await logRanges(session.client, partitions);
  const filled = partitions.flatMap((each) => {
    const { startOffset = 0, endOffset = 0 } = ranges.get(partitionName(each)) ?? {};
    return startOffset < endOffset ? { partition: each.partition, startOffset, endOffset } : [];
  });
  if (filled.length === 0) return { records: [], isComplete: true };

  const limits = LIMITS[depth](filled.length);
  // If partitions were added, only the last ones are certain to have no keys from before that.
  const tails = filled.toReversed().slice(0, limits.partitions);
  const offsets = new Map(
    tails.map(({ partition, startOffset, endOffset }) => [
      partition,
      Math.max(startOffset, endOffset - limits.offsets),
    ]),
  );
  const { responses, throttleTimeMs } = await sendFetch(session.client, partitions[0]!.leader!, {
    topics: [{ topic: topic.name!, topicId: topic.topicId, offsets }],
    isolation: 'read_uncommitted',
    maxBytes: limits.bytes,
    partitionMaxBytes: limits.bytes,
  });
  if (throttleTimeMs > 0 && responses.length === 0) {
    const problem = `A quota prevents reading the keys of topic ${quoted(topic.name!)}, so new keys may be hashed as by java.`;
    session.warn?.(`${problem} Set the partitioner if its producers use another.`);
    return { records: [], isComplete: true };
  }
  const records = await decodeTails(session, topic, responses[0]?.partitions ?? [], {
    offsets,
    bytesMax: limits.bytes,
  });
  const offsetCount = filled.reduce((sum, { startOffset, endOffset }) => sum + endOffset - startOffset, 0);
  return { records, isComplete: records.length >= offsetCount };
}

async function decodeTails(
  session: ClientSession,
  topic: TopicMetadata,
  partitions: readonly FetchedPartition[],
  { offsets, bytesMax }: { offsets: ReadonlyMap<number, number>; bytesMax: number },
): Promise<RecordData[]> {
  const budget = timeSlices(session);
  const records: RecordData[] = [];
  let bytesLeft = bytesMax;
  for (const fetched of partitions) {
    const { partitionIndex: partition, errorCode, highWatermark: endOffset } = fetched;
    if (errorCode !== 0) throw readError(topic, partition, errorCode);
    for (const batch of batchesOf(fetched)) {
      if (bytesLeft <= 0) return records;
      if (header.isControl(header.attributes(batch, 0))) continue;
      const decoder = new BatchDecoder(
        batch,
        { startOffset: offsets.get(partition)!, endOffset },
        { topic: topic.name!, partition },
      );
      const steps = decoder.decode({ transaction: undefined }, records, bytesLeft);
      bytesLeft -= await (decoder.isLarge ? readLargeBatch(session, steps, budget) : runTimeSliced(steps, budget));
    }
  }
  return records;
}
