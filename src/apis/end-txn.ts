/**
 * EndTxn, key 26, versions 0-5: commits or aborts a transaction. The response is sent once the decision is committed to
 * the transaction log, and the markers are written afterwards.
 *
 * Version 2 adds PRODUCER_FENCED, version 3 is flexible, and version 4 adds TRANSACTION_ABORTABLE. Version 5 returns
 * the next producer id and epoch, because with transaction.version 2 every transaction bumps the epoch (KIP-890).
 * Errors: The request can fail with INVALID_REQUEST, INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED
 * (INVALID_PRODUCER_EPOCH before version 2), INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS, COORDINATOR_LOAD_IN_PROGRESS,
 * COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 */

import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import { errorCode } from '../wire/errors.ts';
import { endTxnRequest, endTxnResponse } from '../wire/schema/end-txn.ts';
import type { Handler } from './handler.ts';
import { onResource } from './pipeline/access.ts';

export interface EndTxnServices {
  readonly transactions: Pick<TransactionCoordinator, 'endTransaction'>;
}

const firstVersionWithFenced = 2;
const firstVersionWithEpochBump = 5;

export function endTxnHandler(services: EndTxnServices): Handler<typeof endTxnRequest, typeof endTxnResponse> {
  return {
    request: endTxnRequest,
    response: endTxnResponse,
    access: [onResource('WRITE', 'TRANSACTIONAL_ID', (request) => request.transactionalId)],

    async handle({ transactionalId, producerId, producerEpoch, committed }, { apiVersion }) {
      const result = await services.transactions.endTransaction({
        transactionalId,
        producerId,
        producerEpoch,
        committed,
        clientTransactionVersion: apiVersion >= firstVersionWithEpochBump ? 2 : 0,
      });
      const unknown = result.error === 'PRODUCER_FENCED' && apiVersion < firstVersionWithFenced;
      return {
        errorCode: errorCode(unknown ? 'INVALID_PRODUCER_EPOCH' : result.error),
        producerId: result.producerId,
        producerEpoch: result.producerEpoch,
      };
    },

    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
