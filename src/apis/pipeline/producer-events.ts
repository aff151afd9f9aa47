/** Reports what happens to transactional producers in response to their own requests: aborts, fencing and rejections. */
import type { EventSink } from '../../base/event-log.ts';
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

export interface ProducerEventServices {
  readonly events: EventSink;
  readonly transactions: Pick<TransactionCoordinatorService, 'describeTransaction' | 'isPastTimeout'>;
  /** `transaction.max.timeout.ms` */
  readonly maxTimeoutMs: number;
}

interface Producer {
  readonly transactionalId: string;
  readonly producerEpoch: number;
}

export function producerObservers(services: ProducerEventServices): (readonly [number, ResponseObserver])[] {
  const { events, maxTimeoutMs: limit } = services;
  return [
    observerOf(initProducerIdRequest, initProducerIdResponse, (request, { errorCode = 0 }, client) => {
      const { transactionalId, transactionTimeoutMs: requested, producerEpoch } = request;
      if (transactionalId === null) return;
      const error = errorName(errorCode);
      reportIfFenced(services, { transactionalId, producerEpoch }, error, client);
      if (error !== 'INVALID_TRANSACTION_TIMEOUT') return;
      const setting = 'transaction.max.timeout.ms';
      const message = 'producer rejected: its transaction timeout is out of range';
      const predicate = `could not use the transactional id ${transactionalId} because its transaction.timeout.ms of ${requested} is not between 1 and ${setting} (${limit})`;
      const details = { requested, setting, limit };
      events.report(rejectionEvent({ message, predicate, error, subject: { transactionalId }, details }, client));
    }),
    observerOf(addPartitionsToTxnRequest, addPartitionsToTxnResponse, (request, response, client) => {
      // Only producers use these fields. A broker that verifies a batch reports the fencing itself.
      const errorCode = response.resultsByTopicV3AndBelow?.[0]?.resultsByPartition?.[0]?.partitionErrorCode ?? 0;
      const producer = {
        transactionalId: request.v3AndBelowTransactionalId,
        producerEpoch: request.v3AndBelowProducerEpoch,
      };
      reportIfFenced(services, producer, errorName(errorCode), client);
    }),
    observerOf(addOffsetsToTxnRequest, addOffsetsToTxnResponse, (request, { errorCode = 0 }, client) =>
      reportIfFenced(services, request, errorName(errorCode), client),
    ),
    observerOf(endTxnRequest, endTxnResponse, (request, { errorCode = 0 }, client) => {
      const { transactionalId, committed } = request;
      const error = errorName(errorCode);
      if (error === 'NONE' && !committed) reportAbort(events, transactionalId, client);
      if (!isFencing(error)) return;
      reportIfFenced(services, request, error, client);
      const message = 'producer fenced: its transaction timed out, or another producer uses its transactional id';
      const predicate = `could not ${committed ? 'commit' : 'abort'} the transaction of ${transactionalId} because it is fenced`;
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
    explanation: `${clientName(client)} aborted its transaction of ${transactionalId}`,
    fields: { transactionalId, cause: 'producer', ...clientFields(client) },
    repeatKey: `producer ${transactionalId}`,
  });
}

export function reportIfFenced(
  { events, transactions }: ProducerEventServices,
  { transactionalId, producerEpoch }: Producer,
  error: ErrorName,
  client: Client,
): void {
  if (!isFencing(error)) return;
  const [why, details] = fencingCause(transactions, { transactionalId, producerEpoch });
  events.report({
    kind: 'producer-fenced',
    message: 'producer fenced',
    explanation: `${clientName(client)} was fenced at epoch ${producerEpoch} of ${transactionalId} because ${why}`,
    fields: { transactionalId, error, producerEpoch, ...details, ...clientFields(client) },
    repeatKey: `${producerEpoch} ${transactionalId}`,
  });
}

function fencingCause(
  transactions: ProducerEventServices['transactions'],
  { transactionalId, producerEpoch }: Producer,
): readonly [why: string, details: object] {
  const current = transactions.describeTransaction(transactionalId);
  // A Produce request may reach a broker that is not the transaction's coordinator.
  if (current.error !== 'NONE') {
    return ['its transaction timed out, or another producer uses the same transactional.id', { cause: 'unknown' }];
  }
  const { state, timeoutMs: limit, producerEpoch: currentEpoch } = current;
  // An abort after a timeout raises the epoch by one. A new producer raises it once more after it has caused an abort.
  const wasAborted = (state === 'PrepareAbort' || state === 'CompleteAbort') && currentEpoch === producerEpoch + 1;
  if (wasAborted && transactions.isPastTimeout(transactionalId)) {
    const setting = 'transaction.timeout.ms';
    return [
      `its transaction exceeded its ${setting} of ${limit} ms`,
      { cause: 'timeout', setting, limit, currentEpoch },
    ];
  }
  const details = { cause: 'new-producer', setting: 'transactional.id', currentEpoch };
  return [`another producer uses the same transactional.id, at epoch ${currentEpoch}`, details];
}
