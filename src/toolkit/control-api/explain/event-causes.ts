/** Turns the events that already name a cause into findings, unless the client has succeeded since. */

import { suggestionOf } from '../../../base/event-text.ts';
import { quoted } from '../../../base/phrases.ts';
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import { type Remedy, remedyWith } from '../../client/findings/finding-text.ts';
import type { EventKind, KafkaEvent } from '../../public/events.ts';
import type { Finding } from '../../public/explain.ts';
import { askAll } from '../broker-insight.ts';
import { topicsOf } from '../events/public-event.ts';
import type { NodeOperation } from '../link/cluster-links.ts';
import { isStaleFetch } from './event-owners.ts';
import { causeOf, kindsFor } from './event-roles.ts';
import { eventsOf } from './evidence.ts';
import type { GroupCase, Inquiry } from './group-case.ts';
import { withoutLaterSuccess } from './later-successes.ts';
import { eachTopicFirst } from './topic-scope.ts';

export const RECENT_MS = 300_000;
const EVENTS_PER_KIND_MAX = 100;
const FINDINGS_PER_KIND_MAX = 3;

const REMEDIES: { readonly [kind in EventKind]?: string } = {
  'address-unreachable': 'Start Ottla with --advertise and an address that the client can reach.',
  'login-denied': "Correct the client's credentials, mechanism or security protocol.",
  'access-denied': 'Grant the permission, or use another principal.',
  'request-rejected': 'Correct the client, and restart it.',
  'record-rejected': 'Correct the producer, and check the result of each send.',
  'internal-topic-unavailable': 'Start more brokers, or lower the replication factor.',
  'streams-group-blocked':
    'Create the topics that the topology needs, with matching partition counts, and restart the application.',
  'fault-hit': 'If the fault is not intended, stop chaos or remove the fault.',
  'producer-fenced': 'Close the producer, and create a new one.',
  'schema-rejected': 'Make the schema compatible with the earlier versions of its subject.',
};

/** Like `events()`, this needs the permission to describe the cluster. */
export async function visibleEvents({ caller, evidence }: Inquiry, kinds: readonly EventKind[]): Promise<KafkaEvent[]> {
  if (!caller.permissions().allowsSilently('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME)) return [];
  const events = (await eventsOf(caller, kinds)).filter(({ group, time }) => !evidence.isDeleted(group, time));

  // A client that keeps fetching in vain does so only while its connection lasts.
  const ids = events.filter(isStaleFetch).map(({ details }) => details['connectionId']);
  const open = ids.length === 0 ? [] : (await askAll(caller.cluster, openConnections, ids)).flat();
  return events.filter((event) => !isStaleFetch(event) || open.includes(String(event.details['connectionId'])));
}

export const openConnections: NodeOperation<readonly unknown[], string[]> = {
  name: 'explain.connections',
  run: (node, ids) =>
    node.connections().flatMap(({ peer }) => (ids.includes(peer.connectionId) ? peer.connectionId : [])),
};

export function topicsIn({ topic, details }: KafkaEvent): string[] {
  return [topic, ...topicsOf(details)].filter((name) => typeof name === 'string');
}

export async function unresolvedEvents(inquiry: Inquiry): Promise<KafkaEvent[]> {
  const { evidence } = inquiry;
  const events = (await visibleEvents(inquiry, kindsFor('consumer'))).filter(concernsConsumers);
  const latest = [...Map.groupBy(events, ({ kind }) => kind).values()]
    .flatMap((all) => all.slice(-EVENTS_PER_KIND_MAX))
    .filter(({ kind, time }) => kind === 'streams-group-blocked' || evidence.nowMs - time <= RECENT_MS);
  const failing = new Set(await withoutLaterSuccess(inquiry, latest.filter(precedesJoin)));
  return latest.filter((event) => !precedesJoin(event) || failing.has(event));
}

/** A streams group is blocked without further events, so only its state or its later work shows that this has ended. */
function isUnblocked({ group, notes, partitions, progressMs }: GroupCase, { time, details }: KafkaEvent): boolean {
  if (group?.state === 'Stable') return true;
  if (group?.state === 'NotReady') return false;
  // Members also commit while they shut down.
  if (details['cause'] === 'shutdown-requested' && notes.every(({ firstMs }) => firstMs <= time)) return false;
  return progressMs > time || partitions.some(({ reads }) => reads.some(({ firstMs }) => firstMs > time));
}

export function isOfProducer({ kind, details }: KafkaEvent): boolean {
  return kind === 'record-rejected' || details['operation'] === 'WRITE' || details['api'] === 'Produce';
}

function concernsConsumers(event: KafkaEvent): boolean {
  const { kind, group, topic, setting, details } = event;
  if (kind === 'access-denied') {
    return (
      !isOfProducer(event) &&
      (group ?? topic) !== undefined &&
      /Fetch|Metadata|Coordinator|JoinGroup|Heartbeat|Commit/.test(String(details['api']))
    );
  }
  if (kind !== 'request-rejected') return true;
  if (group !== undefined) return details['cause'] !== 'removed-by-ottla' && details['resource'] === undefined;
  return setting === 'security.protocol' || isStaleFetch(event);
}

/** A client ID alone does not prove that an event is the group's, so the event must also fit the group's state. */
export function isAbout(subject: GroupCase, event: KafkaEvent): boolean {
  const { id, clientIds, topics, members, partitions } = subject;
  if (event.kind === 'streams-group-blocked') return event.group === id && !isUnblocked(subject, event);
  if (event.group !== undefined) return event.group === id;
  if (isOfProducer(event)) return topics.includes(event.topic ?? '');
  if (!clientIds.includes(event.clientId ?? '') || (event.kind === 'login-denied' && members.length > 0)) return false;
  if (event.topic !== undefined) return topics.includes(event.topic) || (topics.length === 0 && members.length === 0);
  return event.kind === 'fault-hit' || partitions.every(({ reads, isAmbiguous }) => reads.length === 0 && !isAmbiguous);
}

/** Whether the event may be why a consumer has not got as far as naming its group. */
export function precedesJoin(event: KafkaEvent): boolean {
  return event.kind !== 'fault-hit' && event.kind !== 'streams-group-blocked';
}

/** `isOfConsumer` is true if the events are known to be those of a group's clients. */
export function eventFindings(events: readonly KafkaEvent[], isOfConsumer = false): Finding[] {
  const distinct = new Map(
    events.map((event) => [
      JSON.stringify([event.kind, event.group, event.topic, event.clientId, event.details['principal']]),
      event,
    ]),
  );
  return [...Map.groupBy(distinct.values(), ({ kind }) => kind).values()].flatMap((all) =>
    eachTopicFirst(all.toReversed())
      .slice(0, FINDINGS_PER_KIND_MAX)
      .reverse()
      .map((event) => findingOf(event, isOfConsumer)),
  );
}

export function findingOf(event: KafkaEvent, isOfConsumer = false): Finding {
  const { group, topic } = event;
  const cause = causeOf(event.kind);
  const sentence = suggestionOf(event)?.summary ?? event.message;
  // A denial's own text names only the principal, which several clients may share.
  const client =
    event.kind === 'access-denied' && event.clientId ? ` The request came from client ${quoted(event.clientId)}.` : '';
  return {
    cause,
    problem: cause !== 'fault-hit' && !isOfProducer(event),
    message: `${sentence.charAt(0).toUpperCase()}${sentence.slice(1).replace(/\.$/, '')}.${client}`,
    ...remedyFor(event, isOfConsumer),
    ...(group !== undefined && { group }),
    ...(topic !== undefined && { topic }),
  };
}

function remedyFor(event: KafkaEvent, isOfConsumer: boolean): Remedy {
  const { kind, topic, setting, details } = event;
  const general = REMEDIES[kind] ?? '';
  if (kind === 'fault-hit') return remedyWith(general, 'To remove all faults, run', ['fault', 'remove', '--all']);
  if (event.error === 'UNKNOWN_SERVER_ERROR')
    return { remedy: "The failure is in the broker. Remove the cause that the message or the broker's log names." };
  // The credentials were right, and the message already names the way out.
  if (details['cause'] === 'repeated-nonce') return { remedy: 'Upgrade the client.' };
  if (kind === 'request-rejected' && setting)
    return { remedy: `Make the client agree with the group and the broker on ${setting}.` };
  const command = suggestionOf(event)?.command;
  if (command === undefined) return { remedy: general };
  if (details['api'] !== 'Metadata' || topic === undefined) return remedyWith('', 'To allow it, run', command);
  // kafka-python does not ask for a denied topic again until its metadata expires, so the denial outlasts its remedy.
  const restart = 'A client may need a restart to notice a new ACL.';
  if (details['operation'] !== 'DESCRIBE' || command[1] !== 'add')
    return remedyWith(restart, 'To allow it, run', command);
  // A Metadata request does not show whether its client reads or writes, and the event's command assumes a producer.
  if (!isOfConsumer)
    return remedyWith(`${restart} A consumer needs Read in place of Write.`, 'To allow a producer, run', command);
  return remedyWith(restart, 'To allow a consumer, run', command.with(command.indexOf('--operation') + 1, 'Read'));
}
