/** Explains why writes fail. These findings stay out of a group's table of causes, so they never hide one of the group's own. */

import { closestName } from '../../../base/closest-name.ts';
import { operand } from '../../../base/suggestion.ts';
import { type Remedy, remedyWith } from '../../client/findings/finding-text.ts';
import type { KafkaEvent } from '../../public/events.ts';
import type { Finding } from '../../public/explain.ts';
import { deletionMs } from './empty-topics.ts';
import { findingOf, isOfProducer, RECENT_MS, topicsIn, visibleEvents } from './event-causes.ts';
import { kindsFor } from './event-roles.ts';
import type { GroupCase, Inquiry } from './group-case.ts';
import { isWriteAfter, type Write, writesOf } from './later-successes.ts';
import { eachTopicFirst } from './topic-scope.ts';
import { duration, paragraph } from './wording.ts';

/** A failure that has not recurred for this long is over. */
const ONGOING_MS = 60_000;
const EXAMINED_MAX = 100;
const SHOWN_MAX = 5;
const FENCING_ERRORS: readonly unknown[] = ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'];
/** Correct producers get these errors after a failover or retention, and recover by themselves. */
const RECOVERABLE_ERRORS: readonly unknown[] = [
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_PRODUCER_ID',
  'INVALID_PRODUCER_EPOCH',
  'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
  'NOT_COORDINATOR',
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
];

const REMEDY_BY_SETTING: Readonly<Record<string, string>> = {
  'transactional.id':
    'Unless an administrator aborted its transaction, give each producer that runs at the same time its own transactional.id. If the newer one was meant to replace the older one, close the older one.',
  'transaction.timeout.ms':
    "End each transaction sooner, or raise the producer's transaction.timeout.ms. Send the aborted records again.",
  'transaction.max.timeout.ms':
    "Lower the producer's transaction.timeout.ms, or raise the broker's transaction.max.timeout.ms.",
  'max.message.bytes': "Send smaller records or batches, or raise the topic's max.message.bytes.",
  'segment.bytes': "Send smaller batches, or raise the topic's segment.bytes.",
  'cleanup.policy': 'Give every record a key, or write to a topic that is not compacted.',
  'min.insync.replicas': 'Start the brokers that are down, or lower min.insync.replicas.',
};

export interface ProducerFailure {
  readonly event: KafkaEvent;
  /** The topics that it keeps records from. They are only for matching, because the caller may not describe them all. */
  readonly topics: readonly string[];
  readonly finding: Finding;
}

/** Returns the newest failure first. */
export async function producerFailures(inquiry: Inquiry): Promise<ProducerFailure[]> {
  const { cluster } = inquiry.owner;
  const { nowMs, newTransactionalIdMs = 0 } = inquiry.evidence;
  const { topicsByName } = cluster.home.image();
  const recent = (await visibleEvents(inquiry, kindsFor('producer'))).filter(({ time }) => nowMs - time < RECENT_MS);
  const events = withoutEchoes(recent.filter(isFailure)).flatMap((event) => {
    if (!isFailedLookup(event)) return event;
    const topic = topicsIn(event).find((name) => !topicsByName.has(name));
    return topic === undefined ? [] : { ...event, topic };
  });
  if (events.length === 0) return [];

  const writesByClient = Map.groupBy(await writesOf(inquiry), ({ clientId }) => clientId);
  const alike = Map.groupBy(
    events.toReversed(),
    ({ kind, topic, transactionalId, clientId, setting, error, details }) =>
      JSON.stringify([kind, topic, transactionalId ?? clientId, setting ?? error, details['principal']]),
  );
  return [...alike.values()].slice(0, EXAMINED_MAX).map((all) => {
    const event = all[0]!;
    const ofClient = writesByClient.get(event.clientId ?? '') ?? [];
    const writes = ofClient.filter(({ topic, wroteInTransaction }) =>
      event.topic === undefined ? wroteInTransaction : topic === event.topic,
    );
    // The producer that took over a transactional ID often has the same client ID, so its writes alone prove nothing.
    const mayShareId = event.setting === 'transactional.id' && newTransactionalIdMs <= event.time;
    const hasWritten = !mayShareId && writes.some((write) => isWriteAfter(event, write));
    const hasRecovered = hasWritten || ofClient.some((write) => correctsName(write, event));
    const ageMs = Math.max(0, nowMs - event.time);
    const deletedMs = isFailedLookup(event) ? deletionMs(inquiry, event.topic!) : undefined;
    const general = findingOf(event);
    const finding = {
      ...general,
      ...remedyFor(event),
      problem: !hasRecovered && ageMs < ONGOING_MS && isCertain(all),
      message: paragraph(
        general.message,
        `This last happened ${duration(ageMs)} ago.`,
        deletedMs !== undefined && `A client deleted the topic ${duration(Math.max(0, nowMs - deletedMs))} ago.`,
        hasRecovered && 'A client with that ID has written since.',
      ),
    };
    return { event, finding, topics: [...topicsIn(event), ...writes.map(({ topic }) => topic)] };
  });
}

/** Whether the client began to write to a topic with a similar name after it did not find one. */
function correctsName({ topic, firstWriteMs }: Write, event: KafkaEvent): boolean {
  return isFailedLookup(event) && (firstWriteMs ?? 0) > event.time && closestName(event.topic ?? '', [topic]) !== null;
}

/** A Metadata request does not show whether its client reads or writes. */
function isFailedLookup({ kind, error, details }: KafkaEvent): boolean {
  const isMissing = error === 'UNKNOWN_TOPIC_OR_PARTITION' || error === 'INVALID_TOPIC_EXCEPTION';
  return kind === 'request-rejected' && isMissing && 'topics' in details;
}

function isFailure(event: KafkaEvent): boolean {
  const { kind, transactionalId, group, error, details } = event;
  switch (kind) {
    case 'access-denied':
      return isOfProducer(event) || (transactionalId !== undefined && details['api'] === 'FindCoordinator');
    case 'request-rejected':
      return (
        isFailedLookup(event) ||
        (transactionalId !== undefined && group === undefined && !FENCING_ERRORS.includes(error))
      );
    case 'transaction-aborted':
      return details['cause'] === 'timeout';
    case 'producer-fenced':
      return details['cause'] !== 'committed' && details['cause'] !== 'reinitialized';
    default:
      return true;
  }
}

/** A fenced producer also causes an abort and rejected batches, which say less. */
function withoutEchoes(events: readonly KafkaEvent[]): KafkaEvent[] {
  const fenced = events.filter(({ kind }) => kind === 'producer-fenced');
  const clientIds = new Set(fenced.map(({ clientId }) => clientId));
  const timedOut = new Set(
    fenced.filter(({ details }) => details['cause'] === 'timeout').map((each) => each.transactionalId),
  );
  return events.filter(({ kind, error, clientId, transactionalId }) => {
    if (kind === 'transaction-aborted') return !timedOut.has(transactionalId);
    return !(kind === 'record-rejected' && FENCING_ERRORS.includes(error) && clientIds.has(clientId));
  });
}

/** A deployment fences a correct producer once, a killed one leaves a transaction to time out, and a person may try a schema. */
function isCertain(repeats: readonly KafkaEvent[]): boolean {
  const { kind, error, details } = repeats[0]!;
  if (kind === 'producer-fenced') {
    const epochs = new Set(repeats.map((each) => each.details['producerEpoch']));
    return details['cause'] === 'new-producer' && epochs.size > 1;
  }
  return kind !== 'transaction-aborted' && kind !== 'schema-rejected' && !RECOVERABLE_ERRORS.includes(error);
}

function remedyFor(event: KafkaEvent): Remedy | null {
  const { kind, topic = '', error, setting = '' } = event;
  if (kind === 'access-denied') return null;
  if (setting === 'auto.create.topics.enable')
    return remedyWith('', 'If the name is right, run', ['topics', 'create', ...operand(topic, [])]);
  if (isFailedLookup(event))
    return { remedy: 'Use a name of up to 249 ASCII letters, digits, dots, underscores and hyphens.' };
  if (error === 'INVALID_PRODUCER_ID_MAPPING') return { remedy: 'Close the producer, and create a new one.' };
  if (kind === 'record-rejected' && RECOVERABLE_ERRORS.includes(error))
    return { remedy: 'Most libraries recover from this by themselves. Check the result of each send.' };
  const remedy = REMEDY_BY_SETTING[setting];
  return remedy === undefined ? null : { remedy };
}

/** Adds the failures to the findings. If the caller named the groups, only the failures on their topics count. */
export function withFailures(
  findings: readonly Finding[],
  {
    failures,
    subjects,
    isNamed,
  }: { failures: readonly ProducerFailure[]; subjects: readonly GroupCase[]; isNamed: boolean },
): Finding[] {
  // A group's own finding already says that its topic is missing.
  const isOfConsumer = ({ topic, clientId = '' }: KafkaEvent): boolean =>
    subjects.some(
      ({ clientIds, emptyTopics }) => clientIds.includes(clientId) && emptyTopics.some((each) => each.topic === topic),
    );
  const problemsFirst = (a: Finding, b: Finding): number => Number(b.problem) - Number(a.problem);
  const relevant = failures
    .filter(({ event }) => !(isFailedLookup(event) && isOfConsumer(event)))
    .flatMap(({ finding, topics }) => {
      if (!isNamed) return finding;
      const reader = subjects.find((subject) => topics.some((topic) => subject.topics.includes(topic)));
      return reader === undefined ? [] : { ...finding, group: reader.id };
    })
    .sort(problemsFirst);
  const shown = eachTopicFirst(relevant).sort(problemsFirst).slice(0, SHOWN_MAX);

  // A producer that was refused has the right topic and the right broker.
  const isExplained = ({ cause, topic, command }: Finding): boolean =>
    cause === 'empty-topic' &&
    topic !== undefined &&
    command === undefined &&
    shown.some((each) => each.topic === topic);
  const remedy = "The broker refused a client's request for this topic, so resolve that first.";
  return [...shown, ...findings.map((each) => (isExplained(each) ? { ...each, remedy } : each))];
}
