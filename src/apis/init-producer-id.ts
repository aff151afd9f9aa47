/**
 * InitProducerId, key 22, versions 0-5.
 *
 * Version 2 is flexible. From version 3, the producer sends its current id and epoch (KIP-360). Version 4 adds
 * PRODUCER_FENCED, and version 5 belongs to KIP-890. As in Kafka, version 6 (two-phase commit, KIP-939) is not
 * advertised.
 * Errors: The request can fail with INVALID_REQUEST, INVALID_TRANSACTION_TIMEOUT, PRODUCER_FENCED
 * (INVALID_PRODUCER_EPOCH before version 4), CONCURRENT_TRANSACTIONS (if the previous transaction is still completing),
 * COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE or NOT_COORDINATOR.
 *
 * Without a transactional id, every request returns a new producer id with epoch 0.
 */

import type { TransactionCoordinator } from '../coordinator/transaction/transaction-coordinator.ts';
import { CLUSTER_RESOURCE_NAME } from '../security/authorization/acl-types.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../wire/schema/init-producer-id.ts';
import type { Handler } from './handler.ts';
import { onResource, perItem } from './pipeline/access.ts';
import { allowsEitherWay } from './shared/item-access.ts';

export interface InitProducerIdServices {
  readonly transactions: Pick<TransactionCoordinator, 'initProducerId'>;
}

const firstVersionWithFenced = 4;
const noProducerId = -1;
const noProducerEpoch = -1;

export function initProducerIdHandler(
  services: InitProducerIdServices,
): Handler<typeof initProducerIdRequest, typeof initProducerIdResponse> {
  const refused = (error: ErrorName) => ({
    errorCode: errorCode(error),
    producerId: noProducerId,
    producerEpoch: noProducerEpoch,
  });
  return {
    request: initProducerIdRequest,
    response: initProducerIdResponse,
    access: [
      onResource('WRITE', 'TRANSACTIONAL_ID', (request) => request.transactionalId),
      perItem('IDEMPOTENT_WRITE', 'CLUSTER'),
      perItem('WRITE', 'TOPIC'),
    ],
    versions: { min: 0, max: 5 },

    async handle(request, { apiVersion, clientId, permissions }) {
      const { transactionalId, transactionTimeoutMs, producerId, producerEpoch } = request;
      if (
        transactionalId === null &&
        !allowsEitherWay(permissions, 'IDEMPOTENT_WRITE', 'CLUSTER', CLUSTER_RESOURCE_NAME)
      )
        return refused('CLUSTER_AUTHORIZATION_FAILED');
      if ((producerId === noProducerId) !== (producerEpoch === noProducerEpoch)) return refused('INVALID_REQUEST');
      const result = await services.transactions.initProducerId({
        transactionalId,
        timeoutMs: transactionTimeoutMs,
        producerId,
        producerEpoch,
        clientId,
      });
      const unknown = result.error === 'PRODUCER_FENCED' && apiVersion < firstVersionWithFenced;
      if (result.error !== 'NONE') return refused(unknown ? 'INVALID_PRODUCER_EPOCH' : result.error);
      return { errorCode: errorCode('NONE'), producerId: result.producerId, producerEpoch: result.producerEpoch };
    },

    failed: (_request, error) => refused(error),
  };
}
