/**
 * The evidence about one group. It is plain data that survives JSON, so a test can record it and run it through the causes.
 * gather-case.ts fills it in, and group-findings.ts turns it into findings.
 */

import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { MemberNote } from '../../../apis/evidence/group-notes.ts';
import type { Pause } from '../../../base/pause-watch.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import type { KafkaEvent } from '../../public/events.ts';
import type { GroupMember, GroupPartition, GroupSummary } from '../../public/groups.ts';
import type { OpenTransaction } from '../../public/transactions.ts';
import type { Library } from '../advice/libraries.ts';
import type { Session } from '../session.ts';
import type { Attribution } from './attribution.ts';
import type { Evidence, FullDisk } from './evidence.ts';

/** What the gathering needs. No cause sees it. */
export interface Inquiry extends Pick<GroupCase, 'isAfterFailure' | 'markMs'> {
  readonly caller: Session;
  /** The requests are sent as the owner, so that asking causes no denials. */
  readonly owner: Session;
  readonly evidence: Evidence;
  mayDescribe(type: 'TOPIC' | 'GROUP' | 'TRANSACTIONAL_ID', name: string): boolean;
  transactions(): Promise<readonly OpenTransaction[]>;
}

export interface PartitionCase extends GroupPartition, Attribution {
  readonly name: string;
  readonly startOffset: number;
  /** The records before this offset were deleted by a reset. */
  readonly resetOffset: number;
  /** The first record after the committed offset that is neither a marker nor aborted. */
  readonly nextOffset: number;
  /** Whether a transaction's marker or aborted records are between the committed offset and `nextOffset`. */
  readonly skipsTransaction?: boolean | undefined;
  /** The timestamp that the producer gave to the batch of `nextOffset`. */
  readonly nextTimestampMs?: number | undefined;
  readonly holder: GroupMember | undefined;
  /** Whether a stable group has yet to finish a rebalance if nobody holds this partition. */
  readonly mustAssign: boolean;
  /** The offset at which the broker started a share group, or 0 unless that was the end of the log. */
  readonly shareStartOffset: number;
  /** It equals the last of `reads`. After JSON, it is no longer the same object. */
  readonly lastRead: Read | undefined;
  readonly progressMs: number;
  /** The brokers that could lead it, if it has no leader. */
  readonly electable?: readonly number[];
}

export interface EmptyTopic {
  readonly topic: string;
  /** Null if the topic does not exist. */
  readonly partitionCount: number | null;
  /** A topic with a similar name that has records. */
  readonly similar: string | null;
  /** When a client last deleted a topic with this name. */
  readonly deletedMs?: number | undefined;
}

/** The partitions that a consumer has assigned to itself, and that the topic lacks. */
export interface MissingPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
  readonly partitionCount: number;
}

/** An offset that a consumer has fetched, and the range that the log has instead. */
export interface MissingOffset extends TopicPartition {
  readonly offset: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** The records of the partition `name` that are above its high watermark. */
export interface WithheldRecords {
  readonly name: string;
  readonly isrSize: number;
  readonly minIsr: number;
  readonly count: number;
}

/** A transaction that is open from `offset` in the partition `name`, which the group reads with `read_committed`. */
export interface BlockingTransaction extends Pick<OpenTransaction, 'ageMs' | 'timeoutMs'> {
  readonly name: string;
  readonly offset: number;
  /** Null if it is unknown, or the caller may not describe it. */
  readonly transactionalId: string | null;
  readonly isHanging: boolean;
  readonly hasDisconnected: boolean;
}

/** The record at which the group stands in the partition `name`. */
export interface StandingRecord {
  readonly name: string;
  readonly offset: number;
  /** The first batch of a fetch from `offset` whose codec the group's library may lack. */
  readonly batch: { readonly codec: string; readonly baseOffset: number } | null;
  /** Whether the record does not fit the topic's schema. Its neighbors are checked only if so. */
  readonly missesSchema: boolean;
  readonly previousMissesSchema: boolean;
  readonly nextMissesSchema: boolean;
}

/** A partition in which the group is behind. `offset` is that of the first record that it has not committed. */
export interface Standstill extends TopicPartition {
  readonly offset: number;
  readonly lag: number;
  readonly durationMs: number;
}

export interface GroupCase {
  readonly id: string;
  /** The subject of a sentence. */
  readonly title: string;
  readonly nowMs: number;
  /** A test or a wait has just failed, and its report has the group's members and lag. */
  readonly isAfterFailure?: boolean | undefined;
  /** When that test began. */
  readonly markMs?: number | undefined;
  /** Only from this time on does the lack of a read mean that nobody fetched. */
  readonly completeFromMs: number;
  readonly group: Pick<GroupSummary, 'type' | 'protocolType' | 'state'> | null;
  /** A group with a similar ID, if this one does not exist. */
  readonly similarGroup: string | null;
  readonly members: readonly GroupMember[];
  /** The members whose JoinGroup request is waiting, and those that have yet to release revoked partitions. */
  readonly joiningIds?: readonly string[];
  readonly revokingIds?: readonly string[];
  /** The notes of all members, of those of the latest run, and of the clients that looked for the coordinator. */
  readonly notes: readonly MemberNote[];
  readonly lastRun: readonly MemberNote[];
  readonly lookups: readonly MemberNote[];
  /** Whether all members of the latest run now read under other group IDs. If only some do, `lastRun` omits them. */
  readonly isSuperseded?: boolean;
  readonly clientIds: readonly string[];
  readonly library: Library;
  readonly topics: readonly string[];
  /** Those of `topics`, and of the latest run's subscriptions, that exist. */
  readonly existingTopics: readonly string[];
  readonly hasHiddenTopics: boolean;
  readonly partitions: readonly PartitionCase[];
  /** A finding may use the numbers of these events, but never their text. */
  readonly history: readonly KafkaEvent[];
  /** The injected faults and the quotas that hit its clients. Their text must not be used either. */
  readonly disturbances: readonly KafkaEvent[];
  readonly progressMs: number;
  /** The unresolved events that name a cause, as the caller may see them. */
  readonly events: readonly KafkaEvent[];
  /** Those that would fit it, but whose client may be another group's. */
  readonly sharedEvents?: readonly KafkaEvent[];
  readonly emptyTopics: readonly EmptyTopic[];
  readonly missingOffsets?: readonly MissingOffset[];
  readonly missingPartitions?: readonly MissingPartitions[];
  /** The partitions of its topics that have records, and that its consumers have not assigned to themselves. */
  readonly unread?: readonly TopicPartition[];
  /** The topics with aborted records, if the group reads with `read_committed` and no topic has any other record. */
  readonly abortedTopics?: readonly string[];
  readonly withheld: readonly WithheldRecords[];
  readonly transactions: readonly BlockingTransaction[];
  readonly records: readonly StandingRecord[];
  /** These include the topics for which it has offsets, but to which its members no longer subscribe. */
  readonly standstills?: readonly Standstill[];
  /** The full disks of the brokers that store the group, or of any broker while the offsets topic does not exist. */
  readonly fullDisks?: readonly FullDisk[] | undefined;
  /** When topics with the names of its topics were deleted. */
  readonly deletions?: readonly Pick<KafkaEvent, 'topic' | 'time'>[];
  readonly pauses?: readonly Pause[] | undefined;
}

export function isStreams({
  group,
  notes,
}: {
  group: Pick<GroupSummary, 'type'> | null;
  notes: readonly MemberNote[];
}): boolean {
  return group?.type === 'streams' || notes.at(-1)?.assignor === 'stream';
}

const NOTES_BY_MEMBER = new WeakMap<readonly MemberNote[], ReadonlyMap<unknown, MemberNote>>();

/** Returns the member's latest note. */
export function noteOf({ notes }: GroupCase, memberId: unknown): MemberNote | undefined {
  const byId = NOTES_BY_MEMBER.getOrInsertComputed(notes, () => new Map(notes.map((note) => [note.memberId, note])));
  return byId.get(memberId);
}
