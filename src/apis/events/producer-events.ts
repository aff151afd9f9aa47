/** Reports what happens to transactional producers in response to their own requests: aborts, fencing and rejections. */
import type { EventSink } from '../../base/event-log.ts';
import { text, transactionName } from '../../base/event-text.ts';
import type { ProducerOfTransaction } from '../../coordinator/transaction/transaction-coordinator.ts';
import type { TransactionCoordinatorService } from '../../coordinator/transaction/transaction-coordinator-service.ts';
import { type ErrorName, errorName } from '../../wire/errors.ts';
import { addOffsetsToTxnRequest, addOffsetsToTxnResponse } from '../../wire/schema/add-offsets-to-txn.ts';
import { addPartitionsToTxnRequest, addPartitionsToTxnResponse } from '../../wire/schema/add-partitions-to-txn.ts';
import { endTxnRequest, endTxnResponse } from '../../wire/schema/end-txn.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../wire/schema/init-producer-id.ts';
import {
  type Client,
  clientFields,
  clientName,
  observerOf,
  type ResponseObserver,
  rejectionEvent,
} from './response-observer.ts';
import { explainStale, type StaleExplanation } from './stale-producer.ts';

export interface ProducerEventServices {
  readonly events: EventSink;
  readonly transactions: Pick<TransactionCoordinatorService, 'explainStaleProducer'>;
  /** `transaction.max.timeout.ms` */
  readonly maxTimeoutMs: number;
}

export function producerObservers(services: ProducerEventServices): (readonly [number, ResponseObserver])[] {
  const { events, maxTimeoutMs: limit } = services;
  return [
    observerOf(initProducerIdRequest, initProducerIdResponse, (request, { errorCode = 0 }, client) => {
      const { transactionalId, transactionTimeoutMs: requested } = request;
      if (transactionalId === null) return;
      const error = errorName(errorCode);
      reportIfFenced(services, { ...request, transactionalId }, error, client);

      if (error !== 'INVALID_TRANSACTION_TIMEOUT') return;
      const setting = 'transaction.max.timeout.ms';
      const message = 'producer rejected: its transaction timeout is out of range';
      const predicate = text`could not use the transactional id ${transactionName(transactionalId)} because its transaction.timeout.ms of ${requested} is not between 1 and ${setting} (${limit})`;
      const details = { requested, setting, limit };
      events.report(rejectionEvent({ message, predicate, error, subject: { transactionalId }, details }, client));
    }),

    observerOf(addPartitionsToTxnRequest, addPartitionsToTxnResponse, (request, response, client) => {
      // Only producers use these fields. A broker that verifies a batch reports the fencing itself.
      const errorCode = response.resultsByTopicV3AndBelow?.[0]?.resultsByPartition?.[0]?.partitionErrorCode ?? 0;
      const producer = {
        transactionalId: request.v3AndBelowTransactionalId,
        producerId: request.v3AndBelowProducerId,
        producerEpoch: request.v3AndBelowProducerEpoch,
      };
      reportIfRefused(services, producer, errorName(errorCode), client);
    }),

    observerOf(addOffsetsToTxnRequest, addOffsetsToTxnResponse, (request, { errorCode = 0 }, client) =>
      reportIfRefused(services, request, errorName(errorCode), client),
    ),

    observerOf(endTxnRequest, endTxnResponse, (request, { errorCode = 0 }, client) => {
      const { transactionalId, committed } = request;
      const error = errorName(errorCode);
      if (error === 'NONE' && !committed) reportAbort(events, transactionalId, client);
      reportIfRefused(services, request, error, client);

      if (!isFencing(error)) return;
      // Flink commits a transaction again after a restore, and nothing is lost if that fails.
      if (committed && services.transactions.explainStaleProducer(request).cause === 'committed') return;
      const message = 'transaction not ended: its producer is fenced';
      const predicate = text`could not ${committed ? 'commit' : 'abort'} the transaction of ${transactionName(transactionalId)} because it is fenced`;
      events.report(rejectionEvent({ message, predicate, error, subject: { transactionalId } }, client));
    }),
  ];
}

function isFencing(error: ErrorName): boolean {
  return error === 'PRODUCER_FENCED' || error === 'INVALID_PRODUCER_EPOCH';
}

function reportAbort(events: EventSink, transactionalId: string, client: Client): void {
  events.report({
    kind: 'transaction-aborted',
    message: 'transaction aborted by its producer',
    explanation: text`${clientName(client)} aborted its transaction of ${transactionName(transactionalId)}`,
    fields: { transactionalId, cause: 'producer', ...clientFields(client) },
    repeatKey: `producer ${transactionalId}`,
  });
}

/** Returns null unless the error says that the producer's id or epoch is not the current one. */
export function explainIfStale(
  { transactions }: ProducerEventServices,
  producer: ProducerOfTransaction,
  error: ErrorName,
): StaleExplanation | null {
  if (!isFencing(error) && error !== 'INVALID_PRODUCER_ID_MAPPING') return null;
  return explainStale(transactions.explainStaleProducer(producer), error);
}

export function reportIfFenced(
  services: ProducerEventServices,
  producer: ProducerOfTransaction,
  error: ErrorName,
  client: Client,
): void {
  if (!isFencing(error)) return;
  const { transactionalId, producerEpoch } = producer;
  const { why, details } = explainIfStale(services, producer, error)!;
  services.events.report({
    kind: 'producer-fenced',
    message: 'producer fenced',
    explanation: text`${clientName(client)} was fenced at epoch ${producerEpoch} of ${transactionName(transactionalId)} because ${why}`,
    fields: { transactionalId, error, producerEpoch, ...details, ...clientFields(client) },
    repeatKey: `${producerEpoch} ${transactionalId}`,
  });
}

/** Reports a producer that is fenced, or whose producer id the coordinator does not know. */
export function reportIfRefused(
  services: ProducerEventServices,
  producer: ProducerOfTransaction,
  error: ErrorName,
  client: Client,
): void {
  reportIfFenced(services, producer, error, client);
  if (error !== 'INVALID_PRODUCER_ID_MAPPING') return;
  const { transactionalId } = producer;
  const { why, details } = explainIfStale(services, producer, error)!;
  const message = 'producer rejected: the coordinator does not know its producer id';
  const predicate = text`could not use the transactional id ${transactionName(transactionalId)} because ${why}`;
  services.events.report(rejectionEvent({ message, predicate, error, subject: { transactionalId }, details }, client));
}
