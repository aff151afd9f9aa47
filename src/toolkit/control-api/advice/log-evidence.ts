/** The steps that read one broker's logs for the advice. Each takes a list of topic IDs. */
import { type HabitNote, SAMPLE_BYTES_MAX, type Sample } from '../../../apis/evidence/client-habits.ts';
import { runTimeSliced, type Steps } from '../../../base/steps.ts';
import { StorageError } from '../../../log/storage-error.ts';
import type { Partition } from '../../../replication/partition.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { RecordCursor } from '../../../wire/records/record-cursor.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { recordBytes } from '../../../wire/records/records.ts';
import { murmur2 } from '../../client/records/partitioner.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';

/** The limits of one call in one broker. The producers get equal shares. */
const RECORDS_MAX = 10_000;
const BYTES_MAX = 64 * 1024 * 1024;
/** Aborted transactions are looked up this far from the end of each partition. */
const ABORTED_OFFSETS_MAX = 10_000;

/** The two hashes identify the key, which never leaves the broker. They are also those of the common partitioners. */
export interface KeyPlacement {
  readonly murmur2: number;
  readonly crc32: number;
  readonly partition: number;
  readonly offset: number;
}

export interface ProducerKeys {
  readonly clientId: string;
  readonly topicId: string;
  readonly partitionCount: number;
  readonly keys: readonly KeyPlacement[];
}

interface Allowance {
  records: number;
  bytes: number;
}

/** Leaves out a producer none of whose sampled batches could be read. */
export const readKeys: NodeOperation<readonly string[], ProducerKeys[]> = {
  name: 'advice.keys',
  async run(node, topicIds) {
    const wanted = new Set(topicIds);
    const notes = node.habits.notes.filter(({ habit, samples }) => samples.length > 0 && wanted.has(habit.topicId));
    const producers: ProducerKeys[] = [];
    let bytesLeft = BYTES_MAX;
    for (const note of notes) {
      const bytes = Math.min(bytesLeft, BYTES_MAX / notes.length);
      const allowance = { records: Math.floor(RECORDS_MAX / notes.length), bytes };
      const producer = await keysOf(node, note, allowance);
      if (allowance.bytes < bytes) producers.push(producer);
      // A producer's last batch may exceed its share.
      bytesLeft -= bytes - allowance.bytes;
    }
    return producers;
  },
};

async function keysOf(node: TestkitNode, note: HabitNote, allowance: Allowance): Promise<ProducerKeys> {
  const { clientId, topicId } = note.habit;
  const { partitionCount } = note.topic;
  // The samples are copied, because the producer may overwrite them meanwhile.
  const samples = note.samples.map((sample) => ({ ...sample }));
  const keys: KeyPlacement[] = [];
  for (const [index, sample] of samples.entries()) {
    if (allowance.records <= 0 || allowance.bytes <= 0) break;
    if (node.timeBudget.isSpent()) await node.timeBudget.nextIteration();
    const batch = await sampledBatch(replicaOf(node, topicId, sample.partition), sample);
    if (batch === null) continue;
    const count = Math.min(header.recordCount(batch, 0), Math.ceil(allowance.records / (samples.length - index)));
    allowance.records -= count;
    try {
      const bytes = recordBytes(batch, 0, SAMPLE_BYTES_MAX);
      allowance.bytes -= bytes.length;
      keys.push(...(await runTimeSliced(firstKeys(bytes, count, sample), node.timeBudget)));
    } catch (error) {
      // A batch that is too large to decompress at once is left out.
      if (!(error instanceof RecordError)) throw error;
      allowance.bytes -= SAMPLE_BYTES_MAX;
    }
  }
  return { clientId, topicId, partitionCount, keys };
}

/** Returns null if the batch has been deleted or replaced. */
async function sampledBatch(replica: Partition | null, { offset, leaderEpoch }: Sample): Promise<Buffer | null> {
  if (replica === null) return null;
  const read = await replica.read(offset, 1, { minOneBatch: true, endOffset: replica.log.logEndOffset });
  if (read.kind === 'failed' || read.records.length === 0) return null;
  const { records } = read;
  const isSame = header.baseOffset(records, 0) === offset && header.partitionLeaderEpoch(records, 0) === leaderEpoch;
  return isSame ? records : null;
}

function* firstKeys(bytes: Buffer, count: number, { partition, offset }: Sample): Steps<KeyPlacement[]> {
  const { crc32 } = process.getBuiltinModule('node:zlib');
  const cursor = new RecordCursor(bytes, 0, bytes.length);
  const keys: KeyPlacement[] = [];
  for (let index = 0; index < count; index++) {
    yield;
    cursor.next();
    // librdkafka treats an empty key as no key.
    if (cursor.keySize <= 0) continue;
    const key = bytes.subarray(cursor.keyPosition, cursor.keyPosition + cursor.keySize);
    keys.push({
      murmur2: murmur2(key) & 0x7fff_ffff,
      crc32: crc32(key),
      partition,
      offset: offset + cursor.offsetDelta,
    });
  }
  return keys;
}

export const findAbortedTopics: NodeOperation<readonly string[], string[]> = {
  name: 'advice.aborted',
  async run(node, topicIds) {
    const found: string[] = [];
    for (const topicId of topicIds) {
      for (const partition of node.image().topicsById.get(topicId)?.partitions.keys() ?? []) {
        if (node.timeBudget.isSpent()) await node.timeBudget.nextIteration();
        const replica = replicaOf(node, topicId, partition);
        if (replica === null || !replica.isLeader || !hasAbortedRecords(replica)) continue;
        found.push(topicId);
        break;
      }
    }
    return found;
  },
};

function hasAbortedRecords({ log, highWatermark }: Partition): boolean {
  const startOffset = Math.max(log.logStartOffset, highWatermark - ABORTED_OFFSETS_MAX);
  if (startOffset >= highWatermark) return false;
  try {
    return log.abortedTransactions(startOffset, highWatermark).some((each) => each.firstOffset >= log.logStartOffset);
  } catch (error) {
    if (error instanceof StorageError) return false;
    throw error;
  }
}

function replicaOf(node: TestkitNode, topicId: string, partition: number): Partition | null {
  const replica = node.partitions.find(node.image().topicsById.get(topicId)?.name ?? '', partition);
  return typeof replica === 'string' || replica.topicId !== topicId || replica.busy !== null ? null : replica;
}
