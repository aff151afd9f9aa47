/** Words the facts of member-causes.ts. */
import type { MemberNote } from '../../../apis/evidence/group-notes.ts';
import { counted, quoted } from '../../../base/phrases.ts';
import { listed } from '../../client/phrases.ts';
import type { Finding } from '../../public/explain.ts';
import { type GroupCase, noteOf } from './group-case.ts';
import type { Idleness, Overruns, Rebalance, RepeatedRebalances, ShareFailure, Unassigned } from './member-causes.ts';
import { clientAt, duration, paragraph, place, settingFor } from './wording.ts';

export function unassigned(subject: GroupCase, { problem, topic, count, isLate, mixed }: Unassigned): Finding {
  const what = count === null ? quoted(topic) : `${counted(count, 'partition')} of ${quoted(topic)}`;
  if (mixed !== null) {
    return {
      cause: 'mixed-subscriptions',
      problem,
      message: `${subject.title} assigned ${what} to nobody who reads it: ${clientAt(mixed.subscriber.client)} subscribed to that topic, and ${clientAt(mixed.other.client)} to others.`,
      remedy: 'Give each service its own group ID, or subscribe all members to the same topics.',
      topic,
    };
  }
  const otherReason = isLate ? '' : 'its assignor leaves partitions out, or when ';
  return {
    cause: 'partitions-unassigned',
    problem,
    message: `${subject.title} has not assigned ${what} to any member, as happens when ${otherReason}they are created after the members joined.`,
    remedy: paragraph(
      !isLate && 'If the assignor does that on purpose, nothing is wrong. Otherwise:',
      settingFor(subject, 'metadata-age'),
    ),
    topic,
  };
}

export function idleMembers(subject: GroupCase, { idle, holders, isCurrent }: Idleness): Finding {
  const { title, partitions, nowMs } = subject;
  const holderText = listed(holders, (holder) => {
    const note = noteOf(subject, holder.memberId);
    return note ? `${clientAt(holder)} (first seen ${duration(nowMs - note.firstMs)} ago)` : clientAt(holder);
  });
  const verb = isCurrent ? 'has' : 'had';
  return {
    cause: 'idle-members',
    problem: false,
    message: `${title} ${verb} ${counted(idle.length + holders.length, 'member')} for ${counted(partitions.length, 'partition')}, held by ${holderText}, which leaves nothing for ${listed(idle, clientAt)}.`,
    remedy:
      'Stop a consumer that you have forgotten, add partitions, or give a consumer that needs every record its own group ID.',
  };
}

export function rebalancing({ title, group, nowMs }: GroupCase, rebalance: Rebalance): Finding {
  const { ageMs, disconnected, awaited, haveAllJoined } = rebalance;
  const state = ageMs === null ? 'is rebalancing' : `has been rebalancing for ${duration(ageMs)}`;
  const gone = disconnected.length > 0 ? `, and ${listed(disconnected, clientAt)} disconnected without leaving` : '';
  if (awaited.length > 0) {
    const ago = (timeMs: number): string => `${duration(Math.max(0, nowMs - timeMs))} ago`;
    const names = listed(
      awaited,
      ({ client, firstMs, lastMs }) =>
        `${clientAt(client)} (first seen ${ago(firstMs)}; last heartbeat ${ago(lastMs)})`,
    );
    const verbs = awaited.length === 1 ? 'sends heartbeats but has' : 'send heartbeats but have';
    const step = group?.type === 'classic' ? 'rejoined' : 'released the revoked partitions';
    return {
      cause: 'rebalancing',
      problem: false,
      message: `${title} ${state}${gone}. It waits for ${names}, which ${verbs} not ${step}.`,
      remedy:
        'Close a consumer that is no longer polled, such as one from an earlier test. A slow handler looks the same, and delays the group until it returns or its poll interval ends.',
    };
  }
  return {
    cause: 'rebalancing',
    problem: false,
    message: `${title} ${state}${gone}.`,
    remedy: haveAllJoined
      ? 'Wait longer. Every member has joined, but a new or empty group waits for more during group.initial.rebalance.delay.ms.'
      : 'Wait until every member has rejoined or timed out. Close consumers before their process ends, and keep handlers short.',
  };
}

const RETURNS: Record<RepeatedRebalances['way'], string> = {
  rejoin: 'keeps subscribing or joining again',
  leave: 'keeps leaving and joining again',
  restart: 'keeps being closed and started again',
};

export function repeatedRebalances(
  { title }: GroupCase,
  { count, durationMs, note, way }: RepeatedRebalances,
): Finding {
  return {
    cause: 'rebalancing',
    problem: false,
    message: `${title} keeps rebalancing (${counted(count, 'time')} in ${duration(durationMs)}), because ${clientAt(note.client)} ${RETURNS[way]}.`,
    remedy:
      'Unless that is intended, create the consumer and subscribe once, outside the poll loop. If it does that already, look for an error in its log.',
  };
}

export function missedRejoin(subject: GroupCase, { client }: MemberNote): Finding {
  return {
    cause: 'rebalancing',
    problem: true,
    message: `${subject.title} removed ${clientAt(client)}, which was notified of a rebalance and never joined again, although it is still connected.`,
    remedy: settingFor(subject, 'rejoin'),
  };
}

export function slowHandler(subject: GroupCase, facts: Overruns): Finding {
  const { problem, isCertain, count, note, isAbsent, isSession, setting, limitMs } = facts;
  const verb = isCertain ? 'overran' : 'may have overrun';
  const limit = paragraph(isSession ? 'session timeout' : 'poll interval', limitMs > 0 && `of ${limitMs} ms`);
  const repeats = problem ? 'its commits are refused and records repeat' : 'records may have been repeated';
  const result = isAbsent ? 'and it has not joined again' : `so ${repeats}`;
  const purpose = isSession ? 'session' : 'poll';
  const isBrokerSetting = isSession && setting !== 'session.timeout.ms';
  return {
    cause: 'slow-handler',
    problem,
    message: `${subject.title} lost a connected member ${counted(count, 'time')}, last when ${clientAt(note.client)} ${verb} its ${limit}, ${result}.`,
    remedy: paragraph(
      !isCertain && 'A consumer that leaves on purpose looks the same, so check its log for an overrun.',
      isAbsent && settingFor(subject, 'rejoin'),
      isAbsent && 'A longer timeout helps only if the consumer is slow and has not stopped. In that case:',
      isBrokerSetting ? `Raise ${setting}.` : settingFor(subject, purpose),
      'A debugger or an overloaded machine has the same effect.',
    ),
  };
}

export function expiredLock(subject: GroupCase, { problem, partition, offset, timeoutMs }: ShareFailure): Finding {
  return {
    cause: 'slow-handler',
    problem,
    message: `${subject.title} did not acknowledge offset ${offset} of ${partition.name} within ${timeoutMs} ms, so records repeat.`,
    remedy: settingFor(subject, 'share-records'),
    ...place(partition, offset),
  };
}

export function archivedRecord({ title }: GroupCase, { problem, partition, offset }: ShareFailure): Finding {
  return {
    cause: 'stuck-at-record',
    problem,
    message: `${title} reached the delivery limit at offset ${offset} of ${partition.name}, so that record is not delivered again.`,
    remedy: 'Accept or reject each record, and release it only after an error that can pass.',
    ...place(partition, offset),
  };
}
