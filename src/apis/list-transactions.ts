/**
 * ListTransactions, key 66, versions 0-2 (KIP-664).
 *
 * Version 1 adds a duration filter (KIP-994). Version 2 adds a transactional id pattern in RE2J syntax (KIP-1152).
 * Errors: The request can fail with COORDINATOR_LOAD_IN_PROGRESS (if a partition of `__transaction_state` is still
 * loading), COORDINATOR_NOT_AVAILABLE or INVALID_REGULAR_EXPRESSION.
 */

import { errorMessage } from '../base/error-text.ts';
import { PackageLoadError } from '../base/packages.ts';
import { compileExpression } from '../base/re2.ts';
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import { listTransactionsRequest, listTransactionsResponse } from '../wire/schema/list-transactions.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { visibleItems } from './shared/item-access.ts';

export interface ListTransactionsServices {
  readonly transactions: Pick<TransactionCoordinator, 'listTransactions'>;
}

export function listTransactionsHandler(
  services: ListTransactionsServices,
): Handler<typeof listTransactionsRequest, typeof listTransactionsResponse> {
  return {
    request: listTransactionsRequest,
    response: listTransactionsResponse,
    access: [perItem('DESCRIBE', 'TRANSACTIONAL_ID')],

    async handle(request, { permissions }) {
      const { error, unknownStates, transactions } = await services.transactions.listTransactions({
        states: request.stateFilters,
        producerIds: request.producerIdFilters,
        durationMs: request.durationFilter,
        matches: matcherOf(request.transactionalIdPattern),
      });
      const visible = visibleItems(permissions, 'TRANSACTIONAL_ID', transactions, (each) => each.transactionalId);
      return {
        errorCode: errorCode(error),
        unknownStateFilters: unknownStates,
        transactionStates: visible.map(({ transactionalId, producerId, state }) => ({
          transactionalId,
          producerId,
          transactionState: state,
        })),
      };
    },

    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}

/** The pattern must match the whole id. A null or empty pattern matches every id. */
function matcherOf(pattern: string | null): ((transactionalId: string) => boolean) | null {
  if (pattern === null || pattern === '') return null;
  try {
    return compileExpression(pattern);
  } catch (error) {
    if (error instanceof PackageLoadError) throw error;
    const reason = errorMessage(error);
    throw new KafkaError('INVALID_REGULAR_EXPRESSION', `Transactional id pattern \`${pattern}\`: ${reason}`);
  }
}
