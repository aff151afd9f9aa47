/** Merges the notes and events of all brokers. Nothing here is filtered by the caller's permissions yet. */
import { FetchNotes, type Read } from '../../../apis/evidence/fetch-notes.ts';
import {
  type Claim,
  GroupNotes,
  type Login,
  type MemberNote,
  type OutsideCommit,
  type ShareStart,
} from '../../../apis/evidence/group-notes.ts';
import { unlessAborted } from '../../../base/abortable-waits.ts';
import { type Pause, pauseBehind } from '../../../base/pause-watch.ts';
import type { TopicPartition } from '../../../base/topic-partition.ts';
import type { AssignedMember } from '../../../coordinator/group/member-assignments.ts';
import { copyReserve } from '../../../log/directory/reserved-space.ts';
import { ADMISSION_RESERVE_FRACTION } from '../../../log/producers/append-admission.ts';
import type { ConnectionFate } from '../../../wire/connection-context.ts';
import { partitionName } from '../../client/phrases.ts';
import type { EventKind, KafkaEvent } from '../../public/events.ts';
import { askAll } from '../broker-insight.ts';
import { assignedMembers } from '../cluster/assigned-members.ts';
import { readEvents } from '../events/node-events.ts';
import { callReachable, type NodeOperation } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import { kindsFor } from './event-roles.ts';

export const CALL_TIMEOUT_MS = 5000;

interface BrokerNotes {
  readonly completeFromMs: number;
  readonly reads: readonly Read[];
  readonly claims: readonly Claim[];
  readonly members: readonly MemberNote[];
  readonly shareStarts: readonly ShareStart[];
  readonly outsideCommits: readonly OutsideCommit[];
  readonly deletions: readonly (readonly [group: string, timeMs: number])[];
  readonly logins: readonly Login[];
  readonly newTransactionalIdMs: number;
}

/** The members and `claimsByGroup` are by group, and the other maps by partition name. */
export interface Evidence {
  readonly nowMs: number;
  /** Only from this time on does the lack of a note mean that nobody fetched. */
  readonly completeFromMs: number;
  readonly reads: ReadonlyMap<string, readonly (Read & TopicPartition)[]>;
  readonly claims: ReadonlyMap<string, readonly (Claim & TopicPartition)[]>;
  readonly claimsByGroup: ReadonlyMap<string, readonly (Claim & TopicPartition)[]>;
  readonly shareStarts: ReadonlyMap<string, readonly ShareStart[]>;
  readonly outsideCommits: ReadonlyMap<string, readonly OutsideCommit[]>;
  /** Whether a client has deleted the group at or after this time. */
  isDeleted(group: string | undefined, timeMs: number): boolean;
  readonly holders: ReadonlyMap<string, readonly Omit<AssignedMember, 'assignment'>[]>;
  readonly members: ReadonlyMap<string, readonly MemberNote[]>;
  /** The key is a member ID. */
  readonly rebalanceSteps?: ReadonlyMap<string, AssignedMember['rebalanceStep']>;
  /** A finding may use the numbers of these events, but never their text. */
  readonly history: readonly KafkaEvent[];
  readonly logins: readonly Login[];
  /** When a producer last initialized a transactional ID that was not in use before. */
  readonly newTransactionalIdMs: number;
  readonly fullDisks?: readonly FullDisk[];
  readonly pauses?: readonly Pause[];
}

export interface FullDisk {
  readonly nodeId: number;
  readonly freeBytes: number;
  /** Whether a fault has filled it. */
  readonly isSimulated: boolean;
}

export const readCondition: NodeOperation<null, { fullDisks: FullDisk[]; pauses: readonly Pause[] }> = {
  name: 'explain.condition',
  run({ nodeId, logDirectories, events }) {
    const fullDisks = logDirectories.live.flatMap((directory) => {
      const volume = directory.volumeSize();
      const isSimulated = directory.simulatesFullDisk;
      const isFull =
        volume !== null && volume.totalBytes > 0 && volume.freeBytes < copyReserve(volume) * ADMISSION_RESERVE_FRACTION;
      return isFull || isSimulated ? { nodeId, freeBytes: volume?.freeBytes ?? 0, isSimulated } : [];
    });
    return { fullDisks: fullDisks.slice(0, 1), pauses: events.pauses.recent() };
  },
};

export const readNotes: NodeOperation<null, BrokerNotes> = {
  name: 'explain.notes',
  worksWhileDown: true,
  run(node) {
    const { reads, completeFromMs } = node.lasting(FetchNotes);
    const { claims, members, shareStarts, outsideCommits, deletions, logins, transactionalIds } =
      node.lasting(GroupNotes);
    return {
      completeFromMs,
      reads,
      claims: [...claims.values()],
      members: [...members.values()],
      shareStarts: [...shareStarts.values()],
      outsideCommits: [...outsideCommits.values()],
      deletions: [...deletions],
      logins: [...logins.values()],
      newTransactionalIdMs: Math.max(0, ...transactionalIds.values()),
    };
  },
};

export async function gatherEvidence(owner: Session): Promise<Evidence> {
  const { cluster, clock, signal } = owner;
  // The time is taken first, so that a slow call does not look like a silent client.
  const nowMs = clock.nowMs();
  const [brokers, assigned, history, conditions] = await unlessAborted(
    Promise.all([
      callReachable(cluster, readNotes, null, CALL_TIMEOUT_MS),
      assignedMembers(cluster.home),
      eventsOf(owner, kindsFor('history')),
      askAll(cluster, readCondition, null),
    ]),
    signal,
  );

  const { topicsById } = cluster.home.image();
  const named = <Note extends Pick<Read, 'topicId' | 'partition'>>(note: Note): (Note & TopicPartition)[] => {
    const topic = topicsById.get(note.topicId)?.name;
    return topic === undefined ? [] : [{ ...note, topic }];
  };
  // A member that outlives a reset may read a recreated topic without looking up its offsets again.
  const namedClaim = (claim: Claim): Claim[] =>
    claim.isKept && !topicsById.has(claim.topicId) ? [{ ...claim, committedOffset: -1 }] : named(claim);
  const claims = brokers.flatMap((broker) => broker.claims.flatMap(namedClaim));
  const held = assigned.flatMap(({ assignment, ...member }) =>
    assignment.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ ...member, topic, partition }))),
  );

  const pauses = conditions.flatMap((each) => each?.pauses ?? []);
  const deletions = new Map(brokers.flatMap((each) => each.deletions).sort((a, b) => a[1] - b[1]));
  const isDeleted = (group = '', timeMs: number): boolean => timeMs <= (deletions.get(group) ?? -1);
  const isCurrent = ({ group, lastMs }: Claim | MemberNote): boolean => !isDeleted(group, lastMs);
  const notes = brokers.flatMap(({ members }) => members.filter(isCurrent)).sort((a, b) => a.lastMs - b.lastMs);
  const currentHistory = history.filter(({ group, time }) => !isDeleted(group, time));

  return {
    nowMs,
    completeFromMs:
      brokers.length < cluster.brokerIds().length ? nowMs : highest(brokers, (each) => each.completeFromMs),
    reads: Map.groupBy(
      brokers.flatMap(({ reads }) => reads.flatMap(named)).sort((a, b) => a.lastMs - b.lastMs),
      partitionName,
    ),
    claims: Map.groupBy(claims, partitionName),
    claimsByGroup: Map.groupBy(claims.filter(isCurrent), ({ group }) => group),
    shareStarts: Map.groupBy(
      brokers.flatMap(({ shareStarts }) => shareStarts.flatMap(named)),
      partitionName,
    ),
    outsideCommits: Map.groupBy(
      brokers.flatMap(({ outsideCommits }) => outsideCommits.flatMap(named)),
      partitionName,
    ),
    isDeleted,
    holders: Map.groupBy(held, partitionName),
    members: Map.groupBy(notes, ({ group }) => group),
    rebalanceSteps: new Map(assigned.map(({ memberId, rebalanceStep }) => [memberId, rebalanceStep])),
    history: withoutPauseEffects(currentHistory, notes, pauses),
    logins: brokers.flatMap(({ logins }) => logins),
    newTransactionalIdMs: highest(brokers, ({ newTransactionalIdMs }) => newTransactionalIdMs),
    fullDisks: conditions.flatMap((each) => each?.fullDisks ?? []),
    pauses,
  };
}

/**
 * A client that was paused with the broker finds its poll interval exceeded, and leaves by itself. That counts as a timeout
 * through the pause, like those that the broker has marked. Locks that expired in a pause say nothing about their holder.
 */
function withoutPauseEffects(
  history: KafkaEvent[],
  notes: readonly MemberNote[],
  pauses: readonly Pause[],
): KafkaEvent[] {
  const intervals = new Map<unknown, number>(notes.map((note) => [note.memberId, note.pollIntervalMs]));
  return history.flatMap((event): KafkaEvent | [] => {
    const { kind, time, details } = event;
    if (kind === 'lock-expired' && details['pausedMs'] !== undefined) return [];
    const pause = kind === 'member-left' && pauseBehind(pauses, time, intervals.get(details['member']) || Number.NaN);
    return pause ? { ...event, kind: 'member-timed-out', details: { ...details, pausedMs: pause.durationMs } } : event;
  });
}

export async function eventsOf({ cluster, caller }: Session, kind: readonly EventKind[]): Promise<KafkaEvent[]> {
  const pages = await callReachable(
    cluster,
    readEvents,
    { caller, filter: { kind }, after: null, limit: null },
    CALL_TIMEOUT_MS,
  );
  return pages.flatMap(({ events }) => events).sort((a, b) => a.time - b.time);
}

/** Returns 0 if there are no items. */
export function highest<Item>(items: readonly Item[], numberOf: (item: Item) => number): number {
  return items.reduce((most, item) => Math.max(most, numberOf(item)), 0);
}

export function openUntilMs({ closedBy, closedAtMs = 0 }: ConnectionFate): number {
  return closedBy === null ? Number.POSITIVE_INFINITY : closedAtMs;
}
