/**
 * ListTransactions, key 66, versions 0-2 (KIP-664).
 *
 * Version 1 adds a duration filter (KIP-994). Version 2 adds a transactional id pattern in RE2J syntax (KIP-1152).
 * Errors: The request can fail with COORDINATOR_LOAD_IN_PROGRESS (if a partition of `__transaction_state` is still
 * loading), COORDINATOR_NOT_AVAILABLE or INVALID_REGULAR_EXPRESSION.
 */

import { shortened } from '../base/phrases.ts';
import { compileExpression, ExpressionError } from '../base/re2.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import { listTransactionsRequest, listTransactionsResponse } from '../wire/schema/list-transactions.ts';
import type { Handler } from './handler.ts';
import { perItem } from './pipeline/access.ts';
import { visibleItems } from './shared/item-access.ts';

export interface ListTransactionsServices {
  readonly transactions: Pick<TransactionCoordinator, 'listTransactions'>;
  readonly timeBudget: SliceBudget;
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
      });
      const visible = visibleItems(permissions, 'TRANSACTIONAL_ID', transactions, (each) => each.transactionalId);
      const pattern = request.transactionalIdPattern ?? '';
      const listed = pattern === '' ? visible : await runTimeSliced(matching(visible, pattern), services.timeBudget);
      return {
        errorCode: errorCode(error),
        unknownStateFilters: unknownStates,
        transactionStates: listed.map(({ transactionalId, producerId, state }) => ({
          transactionalId,
          producerId,
          transactionState: state,
        })),
      };
    },

    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}

/** The pattern must match the whole id. Its cost is unknown, so each id is a step of its own. */
function* matching<Item extends { readonly transactionalId: string }>(
  items: readonly Item[],
  pattern: string,
): Steps<Item[]> {
  try {
    const matches = compileExpression(pattern);
    const found: Item[] = [];
    for (const item of items) {
      yield;
      if (matches(item.transactionalId)) found.push(item);
    }
    return found;
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    const message = `Transactional id pattern \`${shortened(pattern)}\`: ${error.message}`;
    throw new KafkaError('INVALID_REGULAR_EXPRESSION', message);
  }
}
