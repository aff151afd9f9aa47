/** The causes that lie in who the members are, and in what is assigned to them. member-wording.ts words them. */

import type { MemberNote } from '../../../apis/evidence/group-notes.ts';
import type { EventKind, KafkaEvent } from '../../public/events.ts';
import type { Finding } from '../../public/explain.ts';
import type { GroupMember } from '../../public/groups.ts';
import type { Library } from '../advice/libraries.ts';
import { RECENT_MS } from './event-causes.ts';
import { highest, openUntilMs } from './evidence.ts';
import { CLOSE_MS, hasProgressed } from './finished-clients.ts';
import { type GroupCase, noteOf, type PartitionCase } from './group-case.ts';
import { isDisturbed } from './reading-causes.ts';
import { timedOutInRetries } from './repetition.ts';

const DEPARTURES_MAX = 50;
/** A handler may begin shortly before the commit of earlier records arrives. */
const POLL_INTERVAL_SHARE = 0.8;
/** A library notices an overrun at its next heartbeat. */
const LEAVE_DELAY_MS = 5000;
/** A group keeps rebalancing after this many returns of a running consumer. A restart counts as half of one. */
const RETURNS_MIN = 5;
/** Rebalances have stopped after this time without one, or after twice their usual interval if that is longer. */
const SETTLED_MS = 10_000;
const REJOIN_CAUSES: readonly unknown[] = ['member-rejoined', 'subscription-changed', 'member-changed'];
/** These libraries never leave because of a slow handler. */
const WITHOUT_POLL_INTERVAL: readonly Library[] = [
  'kafkajs',
  'nestjs',
  'sarama',
  'franz-go',
  'kafka-go',
  'platformatic',
];

export interface Unassigned {
  readonly problem: boolean;
  readonly topic: string;
  /** The number of partitions, or null if the members have left. */
  readonly count: number | null;
  /** Whether the broker has seen the group miss new partitions. */
  readonly isLate?: boolean;
  /** Two members that disagree on the topic, if that is the reason. */
  readonly mixed: { readonly subscriber: MemberNote; readonly other: MemberNote } | null;
}

/**
 * Services that share a group ID produce this evidence with kafkajs, and any consumer does if partitions are created after
 * it has joined. A correct custom assignor may leave partitions out on purpose, so without either sign it is a note.
 */
export function* unassigned(subject: GroupCase): Iterable<Unassigned> {
  const { group, members, lastRun, partitions, history, events, existingTopics } = subject;
  if (group?.type !== 'classic' || (members.length > 0 && group.state !== 'Stable')) return;
  if (subject.isSuperseded) return;

  const known = lastRun.filter(({ topics, assignedMs }) => topics !== null && assignedMs > 0);
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic);
  for (const topic of existingTopics) {
    if (!byTopic.has(topic) && !known.some(({ topics }) => topics!.includes(topic))) continue;

    const isLive = members.length > 0 && byTopic.has(topic);
    const present = isLive ? members.flatMap(({ memberId }) => noteOf(subject, memberId) ?? []) : known;
    const subscriber = present.find(({ topics }) => topics?.includes(topic));
    const other = present.find(({ topics }) => topics?.includes(topic) === false);
    const orphans = (byTopic.get(topic) ?? []).filter(({ memberId, mustAssign }) =>
      memberId === null ? !mustAssign : noteOf(subject, memberId)?.topics?.includes(topic) === false,
    );
    if (isLive ? orphans.length === 0 : known.some(({ heldTopics }) => heldTopics.includes(topic))) continue;

    const count = isLive ? orphans.length : null;
    const isLate = history.some((event) => event.kind === 'partitions-unassigned' && event.topic === topic);
    // A leader that may not describe a topic assigns none of its partitions.
    const isDenied = events.some(
      (event) => event.kind === 'access-denied' && event.details['api'] === 'Metadata' && event.topic === topic,
    );

    // Only the assignor of kafkajs is known to ignore the subscriptions of other members.
    if (subscriber && other && (!isLate || subscriber.assignor === 'RoundRobinAssigner')) {
      yield {
        problem: isLive || subject.nowMs - subscriber.lastMs < RECENT_MS,
        topic,
        count,
        mixed: { subscriber, other },
      };
    } else if ((isLive || isLate) && !isDenied) {
      // A correct consumer finds new partitions at its next metadata refresh, which harms nobody while they are empty.
      yield {
        problem: isLate && (byTopic.get(topic) ?? []).some((each) => each.memberId === null && each.lag),
        topic,
        count,
        isLate,
        mixed: null,
      };
    }
  }
}

type Member = Pick<GroupMember, 'memberId' | 'clientId' | 'host'>;

export interface Idleness {
  readonly idle: readonly Member[];
  readonly holders: readonly Member[];
  readonly isCurrent: boolean;
}

/** A forgotten consumer produces this evidence, but so does a standby or an application that has scaled up. It is a note. */
export function* idleMembers(subject: GroupCase, earlier: readonly Finding[]): Iterable<Idleness> {
  const { group, members, lastRun, partitions, hasHiddenTopics } = subject;
  if (earlier.some(({ cause }) => cause === 'mixed-subscriptions')) return;
  if (group === null || group.type === 'share' || hasHiddenTopics || partitions.length === 0) return;
  if (members.length > 0 && (group.state !== 'Stable' || partitions.some(({ holder }) => !holder))) return;
  const live = new Set(members.map(({ memberId }) => memberId));
  const gone = lastRun.filter(
    ({ memberId, topics, assignedMs }) => !live.has(memberId) && topics !== null && assignedMs > 0,
  );
  const departed = (hasHeld: boolean) =>
    gone.flatMap(({ heldTopics, client, memberId }) =>
      heldTopics.length > 0 === hasHeld ? { ...client, memberId } : [],
    );
  const current = members.filter(({ assignment }) => assignment.length === 0);
  const idle = current.length > 0 ? current : departed(false);
  const holders = members.length > 0 ? members.filter(({ assignment }) => assignment.length > 0) : departed(true);
  if (idle.length > 0 && holders.length > 0) yield { idle, holders, isCurrent: current.length > 0 };
}

export interface Rebalance {
  readonly ageMs: number | null;
  readonly disconnected: readonly GroupMember[];
  /** The connected members that know of the rebalance, and have not done their part. */
  readonly awaited: readonly MemberNote[];
  readonly haveAllJoined: boolean;
}

/**
 * Every group produces this evidence whenever its members change, so it is a note. A consumer that is no longer polled
 * prolongs it, but so does a slow handler.
 */
export function* rebalancing(subject: GroupCase, earlier: readonly Finding[]): Iterable<Rebalance> {
  const { group, members, history, nowMs } = subject;
  if (earlier.some(({ cause }) => cause === 'rebalancing')) return;
  if (group === null || members.length === 0 || group.state === 'NotReady') return;
  const awaited = awaitedMembers(subject);
  // A group is stable between the two rounds of a cooperative rebalance.
  const isBetweenRounds =
    awaited.length > 0 && subject.partitions.some(({ holder, mustAssign }) => mustAssign && !holder);
  if (group.state === 'Stable' && !isBetweenRounds) return;
  const start = history.findLast(({ kind }) => kind === 'rebalance');
  yield {
    ageMs: start === undefined ? null : nowMs - start.time,
    disconnected: members.filter(({ memberId }) => noteOf(subject, memberId)?.fate.closedBy === 'client'),
    awaited,
    haveAllJoined: subject.joiningIds?.length === members.length,
  };
}

function awaitedMembers(subject: GroupCase): MemberNote[] {
  const { members, joiningIds = [], revokingIds = [] } = subject;
  return members.flatMap(({ memberId }) => {
    const note = noteOf(subject, memberId);
    if (note?.fate.closedBy !== null || joiningIds.includes(memberId)) return [];
    const isRevoking = revokingIds.includes(memberId) && note.lastMs > note.assignedMs;
    return note.mustRejoin || isRevoking ? note : [];
  });
}

export interface RepeatedRebalances {
  readonly count: number;
  readonly durationMs: number;
  /** The member that returned most often, and how it last did so. */
  readonly note: MemberNote;
  readonly way: 'rejoin' | 'leave' | 'restart';
}

/**
 * A consumer that subscribes in its poll loop, or is created for each record, produces this evidence. So does a correct one
 * whose topics change often, so it is a note.
 */
export function* repeatedRebalances(subject: GroupCase, earlier: readonly Finding[]): Iterable<RepeatedRebalances> {
  const { history, members, nowMs } = subject;
  if (earlier.some(({ cause, problem }) => problem && ['slow-handler', 'stuck-at-record'].includes(cause))) return;
  if (isDisturbed(subject)) return;
  const returns = recentReturns(subject);
  if (returns.reduce((sum, { way }) => sum + (way === 'restart' ? 0.5 : 1), 0) < RETURNS_MIN) return;

  const [first, last] = [returns[0]!, returns.at(-1)!];
  const intervalMs = (last.time - first.time) / (returns.length - 1);
  const isRunning = members.length > 0 || last.note.fate.closedBy === null;
  if (nowMs - last.time > Math.max(isRunning ? SETTLED_MS : 0, 2 * intervalMs)) return;

  const byClient = [...Map.groupBy(returns, ({ note }) => note.client.clientId).values()];
  const { note, way } = byClient.reduce((most, each) => (each.length >= most.length ? each : most)).at(-1)!;
  const count = history.filter(({ kind, time }) => kind === 'rebalance' && time >= first.time).length;
  if (count >= RETURNS_MIN) yield { count, durationMs: nowMs - first.time, note, way };
}

type Return = Pick<RepeatedRebalances, 'note' | 'way'> & Pick<KafkaEvent, 'time'>;

/** Scaling is not a return, and neither is the second round of a cooperative rebalance that follows it. */
function recentReturns(subject: GroupCase): Return[] {
  const changes = subject.history.filter(
    ({ kind, details, time }) =>
      subject.nowMs - time < RECENT_MS &&
      (kind === 'rebalance' ? REJOIN_CAUSES.includes(details['cause']) : kind.startsWith('member-')),
  );
  return changes.slice(1).flatMap(({ kind, details, time }, index): Return | [] => {
    const previous = changes[index]!;
    const note = noteOf(subject, details['member']);
    if (note === undefined) return [];
    if (kind === 'rebalance') return previous.kind === 'rebalance' ? { note, time, way: 'rejoin' } : [];
    const hasLeft = previous.kind === 'member-left' || previous.details['cause'] === 'disconnected';
    if (kind !== 'member-joined' || !hasLeft) return [];
    const isSameConsumer = noteOf(subject, previous.details['member'])?.connectionId === note.connectionId;
    if (isSameConsumer) return { note, time, way: 'leave' };
    return isEndOfJob(subject, previous) ? [] : { note, time, way: 'restart' };
  });
}

/** The runs of a job interrupt nobody, because each leaves the group empty. */
function isEndOfJob(subject: GroupCase, { kind, time, details }: KafkaEvent): boolean {
  const hasStayed = ({ memberId, firstMs, lastMs }: MemberNote): boolean =>
    memberId !== details['member'] && firstMs < time && lastMs > time;
  return kind === 'member-left' && hasProgressed(subject) && !subject.notes.some(hasStayed);
}

/**
 * A consumer whose loop ends at a rebalance produces this evidence. A correct one joins again, leaves or disconnects, and a
 * slow one keeps sending heartbeats or never learns of the rebalance.
 */
export function* missedRejoin(subject: GroupCase): Iterable<MemberNote> {
  const event = subject.history.findLast((each) => stoppedAtRebalance(subject, each));
  const note = event && noteOf(subject, event.details['member']);
  if (event && note?.fate.closedBy === null && !isReplaced(subject, note, event)) yield note;
}

/** Whether another consumer has joined since the member was lost, is still there, and has committed. */
function isReplaced(subject: GroupCase, lost: MemberNote, { time }: KafkaEvent): boolean {
  return subject.partitions.some(({ memberId, progressMs }) => {
    const note = noteOf(subject, memberId);
    if (note === undefined || note.connectionId === lost.connectionId) return false;
    const mayBeSameService = lost.fate.closedBy !== null || note.client.clientId === lost.client.clientId;
    return mayBeSameService && note.firstMs > time && progressMs >= note.firstMs;
  });
}

function stoppedAtRebalance(subject: GroupCase, { kind, time, details }: KafkaEvent): boolean {
  const note = noteOf(subject, details['member']);
  if (kind !== 'member-timed-out' || 'pausedMs' in details || !note?.mustRejoin) return false;
  const wasSilent =
    details['cause'] === 'session-timeout' ||
    (details['cause'] === 'rebalance-timeout' &&
      time - note.lastMs > Math.max(LEAVE_DELAY_MS, note.pollIntervalMs / 2));
  return wasSilent && !hasRejoined(subject, note);
}

function hasRejoined({ notes, members }: GroupCase, note: MemberNote): boolean {
  return (
    members.some(({ memberId }) => memberId === note.memberId) ||
    notes.some(({ connectionId, joinedMs }) => connectionId === note.connectionId && joinedMs > note.joinedMs)
  );
}

export interface Overruns {
  readonly problem: boolean;
  readonly isCertain: boolean;
  readonly count: number;
  /** The rest describes the latest overrun. */
  readonly note: MemberNote;
  /** It is still connected, but has never joined again, so it may have stopped for good. */
  readonly isAbsent: boolean;
  readonly isSession: boolean;
  readonly setting: string | undefined;
  readonly limitMs: number;
}

/**
 * A handler that blocks for longer than a timeout produces this evidence. A correct consumer that unsubscribes for
 * backpressure, or is closed, can look like a possible overrun, so a problem needs a certain one.
 */
export function* slowHandler(subject: GroupCase): Iterable<Overruns> {
  const { history, partitions, progressMs, nowMs } = subject;
  const overruns = history
    .filter(({ kind }) => kind === 'member-left' || kind === 'member-timed-out')
    .slice(-DEPARTURES_MAX)
    .flatMap((event) => {
      const note = noteOf(subject, event.details['member']);
      if (partitions.some(({ reads }) => timedOutInRetries(subject, event, reads))) return [];
      if (stoppedAtRebalance(subject, event)) return [];
      const certainty = note && overrunOf(subject, event, note);
      return certainty ? { event, note, certainty } : [];
    });
  const last = overruns.at(-1);
  if (last === undefined || (overruns.length === 1 && last.certainty === 'possible')) return;
  const { event, note } = last;
  const limitMs = Number(event.details['limit'] ?? note.pollIntervalMs);
  const isCertain = overruns.some(({ certainty }) => certainty === 'certain');
  const isRecurring = overruns.length > 1 && nowMs - event.time < 3 * limitMs && !isReplaced(subject, note, event);
  yield {
    problem: isCertain && partitions.some(({ lag }) => lag) && (progressMs <= event.time || isRecurring),
    isCertain,
    count: overruns.length,
    note,
    isAbsent: note.fate.closedBy === null && !hasRejoined(subject, note),
    isSession: event.details['cause'] === 'session-timeout',
    setting: event.setting,
    limitMs,
  };
}

/** A member that was killed also times out, and one that is closed also leaves, but neither keeps its connection. */
function overrunOf(
  subject: GroupCase,
  { kind, time, details, setting }: KafkaEvent,
  note: MemberNote,
): 'certain' | 'possible' | null {
  const { notes, partitions, history } = subject;
  const successors = notes.filter(
    ({ connectionId, joinedMs }) => connectionId === note.connectionId && joinedMs >= note.joinedMs,
  );

  if (kind === 'member-timed-out') {
    const isAbandoned = successors.some((other) => other !== note && other.firstMs < time);
    return setting !== undefined && details['cause'] !== 'disconnected' && openUntilMs(note.fate) > time && !isAbandoned
      ? 'certain'
      : null;
  }

  if (typeof details['reason'] === 'string')
    return /poll (timeout|interval)|max.poll/i.test(details['reason']) ? 'certain' : null;

  // Most libraries leave without a reason, and join again at the next poll.
  const busyFromMs = time - POLL_INTERVAL_SHARE * note.pollIntervalMs;
  const joinedMs =
    history.findLast(
      (event) => event.kind === 'member-joined' && event.details['member'] === note.memberId && event.time < time,
    )?.time ?? note.firstMs;
  const hadRecords = partitions.some(({ possibleReads }) =>
    possibleReads.some(({ deliveredMs, firstMs }) => deliveredMs >= joinedMs && firstMs < time),
  );
  if (note.pollIntervalMs <= 0 || joinedMs > busyFromMs || !hadRecords) return null;

  const claims = partitions
    .flatMap((each) => each.claims)
    .filter(({ client }) => client.clientId === note.client.clientId);
  if (
    claims.some(({ error, errorMs }) => error === 'UNKNOWN_MEMBER_ID' && errorMs >= time) &&
    openUntilMs(note.fate) > time
  )
    return 'certain';

  if (!successors.some((other) => other.joinedMs >= time)) return overrunBeforeExit(subject, note, time);
  const wasBusy = partitions.some(
    ({ lag, reads }) =>
      lag &&
      reads.some((read) => read.firstReturnMs > 0 && read.firstReturnMs < busyFromMs && read.lastReturnMs > time),
  );
  return wasBusy && highest(claims, ({ progressMs }) => progressMs) < busyFromMs ? 'certain' : 'possible';
}

/**
 * A consumer that overruns leaves one poll interval after it last got or committed records, while its handler keeps the
 * connections open. A correct one that is closed at that moment also leaves, but disconnects at once.
 */
function overrunBeforeExit(
  { library, partitions, nowMs }: GroupCase,
  note: MemberNote,
  leftMs: number,
): 'certain' | 'possible' | null {
  if (WITHOUT_POLL_INTERVAL.includes(library)) return null;
  const isDuringRun = (timeMs: number): boolean => timeMs >= note.firstMs && timeMs <= leftMs;
  const unfinished = partitions.flatMap(({ reads, lag, nextOffset }) =>
    reads.filter((read) => lag && isDuringRun(read.deliveredMs) && nextOffset < read.deliveredEndOffset),
  );
  const commitsMs = partitions.map(({ progressMs }) => progressMs).filter(isDuringRun);
  const busyMs = leftMs - highest([...commitsMs, ...unfinished.map(({ deliveredMs }) => deliveredMs)], Number);
  const isOnTime =
    busyMs >= POLL_INTERVAL_SHARE * note.pollIntervalMs && busyMs <= note.pollIntervalMs + LEAVE_DELAY_MS;
  if (unfinished.length === 0 || !isOnTime) return null;
  return unfinished.some(({ fate }) => Math.min(openUntilMs(fate), nowMs) - leftMs > CLOSE_MS) ? 'certain' : 'possible';
}

export interface ShareFailure {
  readonly problem: boolean;
  readonly partition: PartitionCase;
  readonly offset: number;
  readonly timeoutMs: number;
}

/** A share consumer that holds a record for longer than its lock produces this evidence. The broker measures that itself. */
export function* expiredLocks(subject: GroupCase): Iterable<ShareFailure> {
  for (const each of lastShareEvents(subject, 'lock-expired')) {
    yield { ...each, problem: Boolean(each.partition.lag) && each.partition.nextOffset <= each.offset };
  }
}

/** Any share consumer that keeps releasing a record produces this evidence. Without a dead-letter topic, the record is lost. */
export function* archivedRecords(subject: GroupCase): Iterable<ShareFailure> {
  for (const each of lastShareEvents(subject, 'record-archived')) yield { ...each, problem: !each.isDeadLettered };
}

/** Yields the latest event of each topic. */
function* lastShareEvents(
  { history, partitions, nowMs }: GroupCase,
  kind: EventKind,
): Iterable<Omit<ShareFailure, 'problem'> & { isDeadLettered: boolean }> {
  const recent = history.filter((each) => each.kind === kind && nowMs - each.time < RECENT_MS);
  for (const event of new Map(recent.map((each) => [each.topic, each])).values()) {
    const { partition: index, firstOffset, timeoutMs, isDeadLettered } = event.details;
    const partition = partitions.find((each) => each.topic === event.topic && each.partition === index);
    if (partition === undefined) continue;
    yield {
      partition,
      offset: Number(firstOffset),
      timeoutMs: Number(timeoutMs),
      isDeadLettered: isDeadLettered === true,
    };
  }
}
