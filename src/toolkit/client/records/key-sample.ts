/**
 * Reads a bounded sample of a topic's newest keys, to find the partitioner of the topic's other producers. The user did
 * not ask for these requests, so they use up no fault, and are not sent if they would be denied.
 */

import { groupedBy } from '../../../base/grouped-by.ts';
import { quoted } from '../../../base/phrases.ts';
import { runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { OPERATION_CODES } from '../../../security/authorization/acl-types.ts';
import { errorName } from '../../../wire/errors.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import type { Partitioner } from '../../public/schemas.ts';
import { type LocatedPartition, logRanges, partitionsOf } from '../admin/log-offsets.ts';
import { partitionName } from '../admin/phrases.ts';
import type { ClientSession } from '../client-session.ts';
import type { TopicMetadata } from '../cluster-client.ts';
import { isRetriable, partitionError, withPackageFailure } from '../request-errors.ts';
import type { EncodedRecord } from './encoded-record.ts';
import { BatchDecoder, batchesOf, readLargeBatch } from './fetched-batches.ts';
import { type FetchedPartition, readError, sendFetch } from './partition-requests.ts';
import { evidentPartitioner, type KeyPlace, partitionerOfRepeatedKeys } from './partitioner.ts';

/** The limits of a sample from one leader. `offsets` applies to each partition. */
interface Depth {
  readonly offsets: number;
  readonly bytes: number;
}

interface Sample {
  readonly records: readonly RecordData[];
  /** Whether a deeper sample would have the same records. */
  readonly isComplete: boolean;
}

/** The first depth keeps a small write fast. The second is for large records, and for a few keys that repeat. */
const DEPTHS: readonly Depth[] = [
  { offsets: 8, bytes: 128 * 1024 },
  { offsets: 256, bytes: 4 * 1024 * 1024 },
];
const PARTITIONS_PER_LEADER = 8;
/** Once a leader has responded, the others get this long, because the write may not need one that is frozen. */
const SLOW_LEADER_MS = 500;

/** Whether the record's partition depends on the hash of its key. */
export function isHashed({ key, partition }: EncodedRecord): boolean {
  return key !== null && partition === undefined;
}

/** Returns the partitioner that a write of these records should follow, or null if the topic has no evidence. */
export async function sampledPartitioner(
  session: ClientSession,
  topic: TopicMetadata,
  records: readonly EncodedRecord[],
): Promise<Partitioner | null> {
  const partitionCount = topic.partitions.length;
  if (partitionCount <= 1) return null;
  const lookup = { ...session, client: session.client.forLookups() };
  let repeated: KeyPlace[] = [];
  for (const depth of DEPTHS) {
    const sample = await lookup.client.retrying(() => sampleTopic(lookup, topic.name!, depth));
    const places = newestPlaces(sample.records);
    const evident = evidentPartitioner([...places.values()], partitionCount);
    if (evident !== null) return evident;

    const keys = new Set(records.filter(isHashed).map(({ key }) => key!.toString('latin1')));
    repeated = [...places].flatMap(([key, place]) => (keys.has(key) ? place : []));
    if (sample.isComplete || repeated.length === keys.size) break;
  }
  return partitionerOfRepeatedKeys(repeated, partitionCount);
}

/** Returns each key once, newest first. Tombstones come last, because they may have missed their keys. */
function newestPlaces(records: readonly RecordData[]): Map<string, KeyPlace> {
  const sorted = records.toSorted(
    (a, b) => Number(a.value === null) - Number(b.value === null) || b.timestamp - a.timestamp || b.offset - a.offset,
  );
  const places = new Map<string, KeyPlace>();
  for (const { key, partition } of sorted) {
    // librdkafka does not hash an empty key.
    if (!key?.length) continue;
    const text = key.toString('latin1');
    if (!places.has(text)) places.set(text, { key, partition });
  }
  return places;
}

/** Rejects only if no leader can be read for now, in which case the write could not succeed either. */
async function sampleTopic(session: ClientSession, name: string, depth: Depth): Promise<Sample> {
  const topic = (await session.client.metadata([name], { withOperations: true })).topics[0]!;
  // A broker that does not report the operations sends a negative number.
  const { topicAuthorizedOperations: operations } = topic;
  if (operations >= 0 && (operations & (1 << OPERATION_CODES.READ)) === 0) return { records: [], isComplete: true };

  const samples: Sample[] = [];
  const led = partitionsOf(topic).filter(({ leader }) => leader !== null);
  const reads = [...groupedBy(led, ({ leader }) => leader!).values()].map(async (partitions) => {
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
  return { records: samples.flatMap(({ records }) => records), isComplete: samples.every((each) => each.isComplete) };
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
  // If partitions were added, only the last ones are certain to have no keys from before that.
  const tails = partitions
    .flatMap((each) => {
      const { startOffset = 0, endOffset = 0 } = ranges.get(partitionName(each)) ?? {};
      const offset = Math.max(startOffset, endOffset - depth.offsets);
      return offset < endOffset ? { partition: each.partition, offset, count: endOffset - startOffset } : [];
    })
    .slice(-PARTITIONS_PER_LEADER);
  if (tails.length === 0) return { records: [], isComplete: true };

  const offsets = new Map(tails.map(({ partition, offset }) => [partition, offset]));
  const { responses, throttleTimeMs } = await sendFetch(session.client, partitions[0]!.leader!, {
    topics: [{ topic: topic.name!, topicId: topic.topicId, offsets }],
    isolation: 'read_uncommitted',
    maxBytes: depth.bytes,
    partitionMaxBytes: depth.bytes,
  });
  if (throttleTimeMs > 0 && responses.length === 0) {
    const problem = `A quota prevents reading the keys of topic ${quoted(topic.name!)}, so new keys may be hashed as by java.`;
    session.warn?.(`${problem} Set the partitioner if its producers use another.`);
    return { records: [], isComplete: true };
  }
  const records = await decodeTails(session, topic, responses[0]?.partitions ?? [], { offsets, bytesMax: depth.bytes });
  return { records, isComplete: records.length >= tails.reduce((sum, { count }) => sum + count, 0) };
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
      const decoder = new BatchDecoder(batch, { startOffset: offsets.get(partition)!, endOffset });
      const steps = decoder.decode({ topic: topic.name!, partition, transaction: undefined }, records, bytesLeft);
      bytesLeft -= await (decoder.isLarge ? readLargeBatch(session, steps, budget) : runTimeSliced(steps, budget));
    }
  }
  return records;
}
