/** The events for transactions that the coordinator aborts without a request from their producer. */
import type { BrokerEvent } from '../../base/event-log.ts';
import { clientPhrase } from '../../base/phrases.ts';
import type { TransactionMetadata } from './transaction-metadata.ts';

const LISTED_TOPICS_MAX = 10;

export function transactionTimedOut(transactionalId: string, open: TransactionMetadata): BrokerEvent {
  const setting = 'transaction.timeout.ms';
  return {
    kind: 'transaction-aborted',
    level: 'warn',
    message: 'transaction aborted: it timed out',
    explanation: `the transaction of ${transactionalId} was aborted because it was open for longer than its ${setting} of ${open.timeoutMs} ms`,
    fields: { ...transactionFields(transactionalId, open), cause: 'timeout', setting, limit: open.timeoutMs },
    repeatKey: `timeout ${transactionalId}`,
  };
}

/** `clientId` belongs to the producer or admin client that sent InitProducerId. */
export function transactionTakenOver(
  transactionalId: string,
  open: TransactionMetadata,
  clientId: string | null | undefined,
): BrokerEvent {
  return {
    kind: 'transaction-aborted',
    message: 'transaction aborted: a producer initialized its transactional id',
    explanation: `the open transaction of ${transactionalId} was aborted because ${clientPhrase(clientId)} initialized a producer with the same transactional.id`,
    fields: {
      ...transactionFields(transactionalId, open),
      cause: 'new-producer',
      setting: 'transactional.id',
      clientId,
    },
    repeatKey: `new-producer ${transactionalId}`,
  };
}

function transactionFields(
  transactionalId: string,
  { producerId, producerEpoch, partitions }: TransactionMetadata,
): Readonly<Record<string, unknown>> {
  const topics = partitions.slice(0, LISTED_TOPICS_MAX).map(({ topic }) => topic);
  return { transactionalId, producerId, producerEpoch, topics };
}
