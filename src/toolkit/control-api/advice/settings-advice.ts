/** The risks that follow from a client's own requests. */
import type { Habit } from '../../../apis/shared/client-habits.ts';
import { quoted } from '../../../base/phrases.ts';
import type { Advice } from '../../public/delivery.ts';

interface Usage {
  readonly clientId: string;
  readonly topic: string;
  /** What each broker has noted about this client and topic. */
  readonly habits: readonly Habit[];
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
      remedy: 'Set acks=all (kafkajs: acks: -1).',
    };
  }
  if (habits.some((habit) => habit.wroteWithoutIdempotence)) {
    yield {
      kind: 'no-idempotence',
      ...subject,
      evidence: `${wrote} without a producer ID, so the broker cannot recognize a retry.`,
      risk: 'If the client retries a send, as most do by default, records can be written twice or out of order.',
      setting: 'enable.idempotence',
      remedy: 'Set enable.idempotence=true (kafkajs: idempotent: true). It needs acks=all and retries above 0.',
    };
  }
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
  if (transactions === null || !habits.some((habit) => habit.readUncommitted)) return;
  // A fetch names no group, and consumers with different settings may share a client ID.
  const [group, another] = new Set(habits.flatMap(({ groups }) => groups));
  const isCertain = group !== undefined && another === undefined && !habits.some((habit) => habit.readCommitted);
  yield {
    kind: 'read-uncommitted',
    clientId,
    topic,
    group: isCertain && mayDescribeGroup(group) ? group : null,
    evidence: `Client ${quoted(clientId)} fetched records from ${topic} with read_uncommitted, and ${transactions}.`,
    risk: 'The consumer also receives the records of aborted transactions, and receives them again if the producer repeats its work.',
    setting: 'isolation.level',
    remedy: 'Set isolation.level=read_committed (kafkajs: readUncommitted: false).',
  };
}
