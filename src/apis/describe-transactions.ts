/**
 * DescribeTransactions, key 65, version 0 (KIP-664).
 *
 * Errors: A transactional id can fail with INVALID_REQUEST, TRANSACTIONAL_ID_NOT_FOUND, COORDINATOR_LOAD_IN_PROGRESS,
 * COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */

import { runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import type { InputOf } from '../wire/codec.ts';
import { errorCode } from '../wire/errors.ts';
import { describeTransactionsRequest, describeTransactionsResponse } from '../wire/schema/describe-transactions.ts';
import type { Handler, RequestContext } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { visibleItems } from './shared/item-access.ts';

export interface DescribeTransactionsServices {
  readonly transactions: Pick<TransactionCoordinator, 'describeTransaction'>;
  readonly timeBudget: SliceBudget;
}

type Response = InputOf<typeof describeTransactionsResponse>;

export function describeTransactionsHandler(
  services: DescribeTransactionsServices,
): Handler<typeof describeTransactionsRequest, typeof describeTransactionsResponse> {
  return {
    request: describeTransactionsRequest,
    response: describeTransactionsResponse,
    access: [perItem('DESCRIBE', 'TRANSACTIONAL_ID'), perItem('DESCRIBE', 'TOPIC')],

    handle: ({ transactionalIds }, context) =>
      runTimeSliced(context.usage.charged(describeInSteps(services, transactionalIds, context)), services.timeBudget),

    failed: ({ transactionalIds }, error) => ({
      transactionStates: transactionalIds.map((transactionalId) => ({ errorCode: errorCode(error), transactionalId })),
    }),
  };
}

function* describeInSteps(
  services: DescribeTransactionsServices,
  transactionalIds: readonly string[],
  { usage, permissions }: RequestContext,
): Steps<Response> {
  const transactionStates: NonNullable<Response['transactionStates']>[number][] = [];
  for (const transactionalId of transactionalIds) {
    if (transactionStates.length > 0) yield;
    if (!permissions.allows('DESCRIBE', 'TRANSACTIONAL_ID', transactionalId)) {
      transactionStates.push({ errorCode: errorCode('TRANSACTIONAL_ID_AUTHORIZATION_FAILED'), transactionalId });
      continue;
    }
    const described = services.transactions.describeTransaction(transactionalId);
    for (const { partitions } of described.partitions) usage.addResponseEntries(partitions.length);
    transactionStates.push({
      errorCode: errorCode(described.error),
      transactionalId,
      transactionState: described.state,
      transactionTimeoutMs: described.timeoutMs,
      transactionStartTimeMs: described.startTimestampMs,
      producerId: described.producerId,
      producerEpoch: described.producerEpoch,
      topics: visibleItems(permissions, 'TOPIC', described.partitions, ({ topic }) => topic),
    });
  }
  return { transactionStates };
}
