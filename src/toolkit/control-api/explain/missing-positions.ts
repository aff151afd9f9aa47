/** Finds the partitions and offsets that a group's consumers have asked for, and that do not exist. */
import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import { locate, logRanges } from '../../client/log-offsets.ts';
import { partitionName } from '../../client/phrases.ts';
import { identity } from './attribution.ts';
import { type Evidence, highest, openUntilMs } from './evidence.ts';
import { CLOSE_MS } from './finished-clients.ts';
import type { GroupCase, Inquiry, MissingOffset, MissingPartitions } from './group-case.ts';

const REFUSALS_MAX = 20;

export function findMissingPartitions(inquiry: Inquiry, subject: GroupCase): MissingPartitions[] {
  const { topicsByName } = inquiry.owner.cluster.home.image();
  return [...Map.groupBy(assignedInVain(inquiry, subject), ({ topic }) => topic)].flatMap(([topic, assigned]) => {
    const existing = topicsByName.get(topic)?.partitions;
    if (existing === undefined || !inquiry.mayDescribe('TOPIC', topic)) return [];
    const partitions = [...new Set(assigned.map(({ partition }) => partition))].filter((each) => !existing.has(each));
    return partitions.length === 0 ? [] : { topic, partitions, partitionCount: existing.size };
  });
}

/** A later run of the application, which may have been corrected, ends this. */
export function assignedInVain({ evidence }: Inquiry, { id, notes, lookups }: GroupCase): TopicPartition[] {
  const activeMs = highest([...notes, ...(evidence.claimsByGroup.get(id) ?? [])], ({ lastMs }) => lastMs);
  return lookups.flatMap(({ missing }) => (missing && openUntilMs(missing.fate) >= activeMs ? missing.partitions : []));
}

/** A consumer that seeks looks up no committed offset, so its fetches are often not among the group's attributed reads. */
export async function findMissingOffsets(inquiry: Inquiry, subject: GroupCase): Promise<MissingOffset[]> {
  const { evidence, owner, mayDescribe } = inquiry;
  const attributed = new Set(subject.partitions.flatMap(({ reads }) => reads));
  const isOwn = (read: Read): boolean => attributed.has(read) || groupOf(evidence, read) === subject.id;
  const latest = [...evidence.reads.values()]
    .flatMap((reads) =>
      reads.filter((read) => read.outOfRangeMs > 0 && subject.clientIds.includes(read.client.clientId)),
    )
    .sort((a, b) => b.outOfRangeMs - a.outOfRangeMs)
    .slice(0, REFUSALS_MAX)
    .filter((read) => mayDescribe('TOPIC', read.topic) && isOwn(read));
  const refused = [...Map.groupBy(latest, partitionName)].flatMap(([name, [read]]) =>
    hasRecovered(read!, evidence.reads.get(name)!) ? [] : read!,
  );
  if (refused.length === 0) return [];
  const { located } = await locate(owner.client, [...new Set(refused.map(({ topic }) => topic))]);
  const ranges = await logRanges(owner.client, located);
  return refused.flatMap((read) => missingOffsetOf(read, ranges.get(partitionName(read))) ?? []);
}

/** Returns null unless a fetch of this connection was out of range, and the log still lacks that offset. */
export function missingOffsetOf(
  { topic, partition, outOfRangeMs, outOfRangeOffset: offset }: Read & TopicPartition,
  range: Pick<MissingOffset, 'startOffset' | 'endOffset'> | undefined,
): MissingOffset | null {
  if (outOfRangeMs === 0 || range === undefined) return null;
  const { startOffset, endOffset } = range;
  return offset < startOffset || offset > endOffset ? { topic, partition, offset, startOffset, endOffset } : null;
}

/** Whether the client has received records of the partition since its fetch was out of range. */
export function hasRecovered({ client, outOfRangeMs, outOfRangeOffset }: Read, ofPartition: readonly Read[]): boolean {
  return ofPartition.some(
    (each) =>
      each.deliveredMs >= outOfRangeMs &&
      each.offset !== outOfRangeOffset &&
      identity(each.client) === identity(client),
  );
}

/** Returns the group whose coordinator the client was using, unless several groups had such a client at that time. */
function groupOf({ members }: Evidence, { client, firstMs, lastMs }: Read): string | undefined {
  const concurrent = [...members.values()]
    .flat()
    .filter((note) => identity(note.client) === identity(client) && note.firstMs <= lastMs);
  const open = concurrent.filter(({ fate }) => openUntilMs(fate) >= firstMs);
  // A library may close the connection on which it has looked for the coordinator.
  const candidates = open.length > 0 ? open : concurrent.filter(({ fate }) => openUntilMs(fate) + CLOSE_MS >= firstMs);
  const groups = new Set(candidates.map(({ group }) => group));
  return groups.size === 1 ? candidates[0]!.group : undefined;
}
