/** Decides whether what failed in the past has worked since, so that a problem ends when its remedy has worked. */

import type { Habit } from '../../../apis/evidence/client-habits.ts';
import type { MemberNote } from '../../../apis/evidence/group-notes.ts';
import { isOwnClient } from '../../../base/client-traits.ts';
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import { STATE_TOPIC } from '../../client/admin/transactions/coordinators.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { readHabits } from '../advice/cluster-advice.ts';
import { askAll } from '../broker-insight.ts';
import { identity } from './attribution.ts';
import { hasPrincipalOf } from './event-owners.ts';
import { type Evidence, highest } from './evidence.ts';
import type { Inquiry } from './group-case.ts';

export type Write = Habit & { readonly topic: string };

export async function writesOf({ owner: { cluster } }: Inquiry): Promise<Write[]> {
  const habits = (await askAll(cluster, readHabits, null)).flatMap((broker) => broker?.habits ?? []);
  const { topicsById } = cluster.home.image();
  return habits
    .filter(({ wrote }) => wrote)
    .map((each) => ({ ...each, topic: topicsById.get(each.topicId)?.name ?? '' }));
}

export function isWriteAfter({ time, details: { principal } }: KafkaEvent, write: Write): boolean {
  return (typeof principal === 'string' ? (write.lastWriteMsByPrincipal[principal] ?? 0) : write.lastWriteMs) > time;
}

/** Returns the events after which their client has not succeeded. */
export async function withoutLaterSuccess(inquiry: Inquiry, events: readonly KafkaEvent[]): Promise<KafkaEvent[]> {
  if (events.length === 0) return [];
  const { evidence } = inquiry;
  const writes = await writesOf(inquiry);
  const writesByClient = Map.groupBy(writes, ({ clientId }) => clientId);
  const reads = [...evidence.reads.values()].flat();
  const readsByClient = Map.groupBy(reads, ({ client }) => client.clientId);
  const newestMs = highest(reads, ({ firstMs }) => firstMs);

  const hasRead = (event: KafkaEvent): boolean => {
    const { clientId, topic, time } = event;
    if (clientId === undefined) return newestMs > time;
    const own = (readsByClient.get(clientId) ?? []).filter(({ client }) => hasPrincipalOf(event, client));
    return own.some((read) => (topic === undefined ? read.firstMs > time : read.topic === topic && read.lastMs > time));
  };
  // A write does not show that its client may read, so it ends only the failures that precede both.
  const hasWritten = (event: KafkaEvent): boolean =>
    (event.kind === 'address-unreachable' || event.details['api'] === 'Metadata') &&
    (writesByClient.get(event.clientId ?? '') ?? []).some(
      (each) => (event.topic ?? each.topic) === each.topic && isWriteAfter(event, each),
    );

  return events.filter((event) => {
    if (event.kind === 'internal-topic-unavailable' && isAvailable(inquiry, event, writes)) return false;
    if (event.group !== undefined) return !hasUsedGroup(evidence, event);
    return !(hasRead(event) || hasWritten(event) || hasLoggedIn(evidence, event));
  });
}

function isAvailable({ owner, evidence }: Inquiry, event: KafkaEvent, writes: readonly Write[]): boolean {
  const { topic = '', error, time, details } = event;
  const partitions = owner.cluster.home.image().topicsByName.get(topic)?.partitions;
  if (error !== 'NOT_ENOUGH_REPLICAS') return partitions !== undefined;
  const state = partitions?.get(Number(details['partition']));
  if (state !== undefined && state.isr.length === state.replicas.length) return true;
  if (topic === GROUP_METADATA_TOPIC)
    return [...evidence.claims.values()].flat().some(({ committedMs }) => committedMs > time);
  return (
    topic === STATE_TOPIC &&
    writes.some(({ wroteInTransaction, lastWriteMs }) => wroteInTransaction && lastWriteMs > time)
  );
}

function hasUsedGroup({ members, claimsByGroup }: Evidence, event: KafkaEvent): boolean {
  const { kind, group = '', clientId, time } = event;
  // A consumer that has begun since may be the same one with another principal.
  const isOwn = ({ client, firstMs }: Pick<MemberNote, 'client' | 'firstMs'>): boolean =>
    (clientId ?? client.clientId) === client.clientId && (hasPrincipalOf(event, client) || firstMs > time);
  const notes = (members.get(group) ?? []).filter((note) => note.memberId !== '' && isOwn(note));
  if (kind !== 'access-denied') return notes.some(({ firstMs }) => firstMs > time);
  // Transactional producers, and consumers that assign their own partitions, commit without being members.
  const hasCommitted = (claimsByGroup.get(group) ?? []).some((claim) => isOwn(claim) && claim.committedMs > time);
  return hasCommitted || notes.some(({ lastMs }) => lastMs > time);
}

/** A failed handshake has no client ID, so any application on its host counts, but not the command that asks. */
function hasLoggedIn({ logins = [] }: Evidence, { kind, setting, clientId, time, details }: KafkaEvent): boolean {
  if (kind !== 'login-denied' && setting !== 'security.protocol') return false;
  return logins.some((login) => {
    const isOtherUser = details['user'] !== undefined && login.principal !== `User:${details['user']}`;
    // The login of another user may be a correction, unless that user had logged in before.
    if ((isOtherUser ? login.firstMs : login.timeMs) <= time) return false;
    if (clientId === undefined && isOwnClient(login.softwareName)) return false;
    const host = String(details['clientAddress'] ?? login.host);
    return identity(login) === identity({ clientId: clientId ?? login.clientId, host });
  });
}

/**
 * Whether a departed member now reads all its topics under another group ID. For a topic that it never got, any later
 * reader counts. Otherwise it takes the same client in a group that is new, because services often share a default client ID.
 */
export function hasMoved({ evidence, mayDescribe }: Inquiry, note: MemberNote): boolean {
  const isTakenOver = (topic: string): boolean =>
    [...evidence.members].some(([group, notes]) => {
      if (group === note.group) return false;
      const hadTopic = note.heldTopics.includes(topic);
      if (hadTopic && notes.some(({ firstMs }) => firstMs < note.lastMs)) return false;
      const isSuccessor = ({ firstMs, heldTopics, client }: MemberNote): boolean =>
        firstMs > note.firstMs &&
        heldTopics.includes(topic) &&
        (!hadTopic || identity(client) === identity(note.client));
      return notes.some(isSuccessor) && mayDescribe('GROUP', group);
    });
  return note.topics !== null && note.topics.length > 0 && note.topics.every(isTakenOver);
}
