/** The risks that follow from a client's own requests. */

import type { Habit } from '../../../apis/evidence/client-habits.ts';
import { FAILS_ON_KAFKA, failureOnKafka } from '../../../apis/evidence/spared-clients.ts';
import { quoted } from '../../../base/phrases.ts';
import type { Advice } from '../../public/delivery.ts';
import { type ClientIdentity, libraryOf } from './libraries.ts';
import { remedyFor } from './remedies.ts';

interface Usage {
  readonly clientId: string;
  readonly topic: string;
  /** What each broker has noted about this client and topic. */
  readonly habits: readonly Habit[];
}

/** Returns null if the brokers saw different libraries under one client ID. */
export function clientOf(habits: readonly Habit[]): ClientIdentity | null {
  if (new Set(habits.map(({ softwareName }) => softwareName)).size !== 1) return null;
  return habits.find(({ wrote }) => wrote) ?? habits[0]!;
}

export function* producerAdvice({ clientId, topic, habits }: Usage): Iterable<Advice> {
  const subject = { clientId, topic, group: null };
  const wrote = `Client ${quoted(clientId)} wrote to ${topic}`;
  const isUnacknowledged = habits.some((habit) => habit.wroteWithAcks0);
  if (isUnacknowledged || habits.some((habit) => habit.wroteWithAcks1)) {
    yield {
      kind: 'acks-below-all',
      ...subject,
      evidence: `${wrote} with acks=${isUnacknowledged ? 0 : 1}.`,
      risk: isUnacknowledged
        ? 'The broker sends no response, so a record can be lost without any error.'
        : 'In a replicated topic, an acknowledged record is lost if the leader fails before its followers have the record.',
      setting: 'acks',
      remedy: remedyFor('acks-below-all', clientOf(habits)),
    };
  }
  if (habits.some((habit) => habit.wroteWithoutIdempotence)) {
    yield {
      kind: 'no-idempotence',
      ...subject,
      evidence: `${wrote} without a producer ID, so the broker cannot recognize a retry.`,
      risk: 'If the client retries a send, as most do by default, records can be written twice or out of order.',
      setting: 'enable.idempotence',
      remedy: remedyFor('no-idempotence', clientOf(habits)),
    };
  }
  yield* sequenceAdvice({ clientId, topic, habits });
}

export function* sequenceAdvice({ clientId, topic, habits }: Usage): Iterable<Advice> {
  const [place] = habits.flatMap(({ reusedSequenceAt }) => reusedSequenceAt ?? []);
  if (place === undefined) return;
  yield {
    kind: 'sequence-reused',
    clientId,
    topic,
    group: null,
    evidence: `Client ${quoted(clientId)} sent different records with the sequence numbers of its batch in partition ${place.partition} (offset ${place.offset}) of ${topic}.`,
    risk: 'They were acknowledged as a duplicate and not stored, as in Apache Kafka, so the client saw no error.',
    setting: 'enable.idempotence',
    remedy: remedyFor('sequence-reused', clientOf(habits)),
  };
}

export function* shortcutAdvice({ clientId, topic, habits }: Usage): Iterable<Advice> {
  const failure = failureOnKafka(topic, habits);
  if (failure !== null) yield { kind: FAILS_ON_KAFKA, clientId, topic, group: null, setting: '', ...failure };
}

/** Returns a clause that says how a topic is known to have transactions, or null if it is not. */
export function transactionEvidence(habits: readonly Habit[], hasAborted: boolean): string | null {
  if (hasAborted) return 'the topic has records of an aborted transaction';
  const producer = habits.find((habit) => habit.wroteInTransaction);
  if (producer !== undefined) return `client ${quoted(producer.clientId)} wrote to that topic in a transaction`;
  return habits.some((habit) => habit.receivedTransaction) ? 'the topic was written to in a transaction' : null;
}

export function* consumerAdvice(
  { clientId, topic, habits }: Usage,
  transactions: string | null,
  mayDescribeGroup: (group: string) => boolean,
): Iterable<Advice> {
  const has = (flag: keyof Habit): boolean => habits.some((habit) => habit[flag] === true);
  // A fetch names no group, and consumers with different settings may share a client ID.
  const [group, another] = new Set(habits.flatMap(({ groups }) => groups));
  const onlyGroup = group !== undefined && another === undefined && mayDescribeGroup(group) ? group : null;
  // A tool that reports the lag sends the same requests, but consumes nothing.
  const consumes = has('readCommitted') || has('readUncommitted') || group !== undefined;
  if (consumes && has('foundNoCommit') && has('listedLatestOffset') && !has('listedOtherOffset')) {
    yield {
      kind: 'offset-reset-latest',
      clientId,
      topic,
      group: onlyGroup,
      evidence: `Client ${quoted(clientId)} found no committed offset for a partition of ${topic}, and looked up only the latest offset.`,
      risk: 'A consumer that starts there skips the records from before its first start, and its unfinished records if it crashes before its first commit.',
      setting: 'auto.offset.reset',
      remedy: remedyFor('offset-reset-latest', clientOf(habits)),
    };
  }
  const kafkaGo = habits.find((habit) => habit.readCommitted && libraryOf(habit) === 'kafka-go');
  if (transactions === null || !(has('readUncommitted') || kafkaGo)) return;
  const means = kafkaGo ? 'kafka-go, which does not skip aborted records' : 'read_uncommitted';
  yield {
    kind: 'read-uncommitted',
    clientId,
    topic,
    group: has('readCommitted') && !kafkaGo ? null : onlyGroup,
    evidence: `Client ${quoted(clientId)} fetched records from ${topic} with ${means}, and ${transactions}.`,
    risk: 'The consumer also receives the records of aborted transactions, and receives them again if the producer repeats its work.',
    setting: 'isolation.level',
    remedy: remedyFor('read-uncommitted', kafkaGo ?? clientOf(habits)),
  };
}
