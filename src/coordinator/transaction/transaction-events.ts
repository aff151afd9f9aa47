/** The events for transactions that the coordinator aborts without an EndTxn request, and for ids that it expires. */
import type { BrokerEvent } from '../../base/event-log.ts';
import { plain, text, transactionName } from '../../base/event-text.ts';
import { clientPhrase } from '../../base/phrases.ts';
import type { TransactionMetadata } from './transaction-metadata.ts';

const LISTED_TOPICS_MAX = 10;

export function transactionTimedOut(transactionalId: string, open: TransactionMetadata): BrokerEvent {
  const setting = 'transaction.timeout.ms';
  return {
    kind: 'transaction-aborted',
    level: 'warn',
    message: 'transaction aborted: it timed out',
    explanation: text`the transaction of ${transactionName(transactionalId)} was aborted because it was open for longer than its ${setting} of ${open.timeoutMs} ms`,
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
    explanation: text`the open transaction of ${transactionName(transactionalId)} was aborted because ${plain(clientPhrase(clientId))} initialized a producer with the same transactional.id`,
    fields: {
      ...transactionFields(transactionalId, open),
      cause: 'new-producer',
      setting: 'transactional.id',
      clientId,
    },
    repeatKey: `new-producer ${transactionalId}`,
  };
}

/** A producer initializes itself again to recover from an error (KIP-360). */
export function transactionAbandoned(
  transactionalId: string,
  open: TransactionMetadata,
  clientId: string | null | undefined,
): BrokerEvent {
  return {
    kind: 'transaction-aborted',
    message: 'transaction aborted: its producer initialized itself again',
    explanation: text`the open transaction of ${transactionName(transactionalId)} was aborted because its own producer, ${plain(clientPhrase(clientId))}, asked for a new epoch`,
    fields: { ...transactionFields(transactionalId, open), cause: 'producer', clientId },
    repeatKey: `producer ${transactionalId}`,
  };
}

export function transactionalIdExpired(transactionalId: string, limit: number): BrokerEvent {
  const setting = 'transactional.id.expiration.ms';
  return {
    kind: 'transactional-id-expired',
    message: 'transactional id expired',
    explanation: text`the transactional id ${transactionName(transactionalId)} expired because it was unused for ${setting} (${limit}), so the next transaction of a producer that still has it fails`,
    fields: { transactionalId, setting, limit },
  };
}

function transactionFields(
  transactionalId: string,
  { producerId, producerEpoch, partitions }: TransactionMetadata,
): Readonly<Record<string, unknown>> {
  const topics = partitions.slice(0, LISTED_TOPICS_MAX).map(({ topic }) => topic);
  return { transactionalId, producerId, producerEpoch, topics };
}
