/** Inspects the records at which a group has stopped. A decoder's own error may quote a record, so it is never used. */
import * as batch from '../../../wire/records/record-batch.ts';
import { readRecord } from '../../client/browse/pages.ts';
import { sendFetch } from '../../client/records/partition-requests.ts';
import { describeSchema } from '../../client/schemas/subjects.ts';
import { TestkitError } from '../../public/errors.ts';
import { mayLackCodec } from '../advice/remedies.ts';
import type { Session } from '../session.ts';
import type { GroupCase, Inquiry, PartitionCase, StandingRecord } from './group-case.ts';
import { NOTICED_MS, repetitionOf } from './repetition.ts';

const RECORDS_MAX = 6;
/** kafkajs decompresses a whole response before it handles the first record, and this is its default size. */
const FETCH_BYTES = 1024 * 1024;

export async function standingRecords({ caller, owner }: Inquiry, subject: GroupCase): Promise<StandingRecord[]> {
  if (subject.group?.type === 'share') return [];
  const standing = subject.partitions.flatMap((partition) => {
    if (!partition.lag) return [];
    const repetition = repetitionOf(subject, partition);
    const isResting = subject.members.length === 0 || subject.nowMs - partition.progressMs >= NOTICED_MS;
    if (repetition === null && !(isResting && partition.lastRead)) return [];
    return { partition, offset: repetition?.offset ?? partition.nextOffset, count: repetition?.count ?? 0 };
  });
  const inspected = standing.sort((a, b) => b.count - a.count).slice(0, RECORDS_MAX);
  return Promise.all(
    inspected.map(async ({ partition, offset }) => {
      const misses = await missesSchema(caller, partition, offset);
      return {
        name: partition.name,
        offset,
        batch: await firstOptionalCodec(owner, subject, partition, offset),
        missesSchema: misses,
        previousMissesSchema: misses && offset > 0 && (await missesSchema(caller, partition, offset - 1)),
        nextMissesSchema: misses && (await missesSchema(caller, partition, offset + 1)),
      };
    }),
  );
}

async function missesSchema(caller: Session, { topic, partition }: PartitionCase, offset: number): Promise<boolean> {
  if (caller.client.isDenied('READ', 'TOPIC', topic) || !(await caller.mayHaveSubjects?.())) return false;
  try {
    await describeSchema(caller, { subject: `${topic}-value` });
    const { value } = await readRecord(caller, { topic, partition, offset, decode: true, maxBytes: 1 });
    return value !== null && (value.schema === undefined || value.decodeError !== undefined);
  } catch (error) {
    if (error instanceof TestkitError) return false;
    throw error;
  }
}

async function firstOptionalCodec(
  { client, cluster }: Session,
  subject: GroupCase,
  { topic, partition }: PartitionCase,
  offset: number,
): Promise<StandingRecord['batch']> {
  const leader = cluster.home.image().topicsByName.get(topic)?.partitions.get(partition)?.leader ?? -1;
  if (leader < 0 || !batch.compressionTypes.some((codec) => mayLackCodec(subject, codec))) return null;
  const { responses } = await sendFetch(client, leader, {
    topics: [{ topic, offsets: [[partition, offset]] }],
    isolation: 'read_uncommitted',
    maxBytes: FETCH_BYTES,
    partitionMaxBytes: FETCH_BYTES,
  });
  const bytes = responses[0]?.partitions[0]?.records ?? Buffer.alloc(0);
  for (let position = 0; position + batch.RECORD_BATCH_OVERHEAD <= bytes.length;) {
    const codec = batch.compressionType(batch.attributes(bytes, position));
    if (codec !== null && mayLackCodec(subject, codec)) return { codec, baseOffset: batch.baseOffset(bytes, position) };
    position += Math.max(batch.RECORD_BATCH_OVERHEAD, batch.sizeInBytes(bytes, position));
  }
  return null;
}
