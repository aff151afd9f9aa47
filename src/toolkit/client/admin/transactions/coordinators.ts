/** Reads what the transaction coordinators know. They leave out the IDs and topics that the caller may not describe. */
import { quoted } from '../../../../base/phrases.ts';
import { errorName } from '../../../../wire/errors.ts';
import {
  type DescribeTransactionsResponse,
  describeTransactionsRequest,
  describeTransactionsResponse,
} from '../../../../wire/schema/describe-transactions.ts';
import { listTransactionsRequest, listTransactionsResponse } from '../../../../wire/schema/list-transactions.ts';
import type { ClusterClient } from '../../cluster-client.ts';
import { assertSuccess } from '../../request-errors.ts';

export type CoordinatedTransaction = DescribeTransactionsResponse['transactionStates'][number];

export const STATE_TOPIC = '__transaction_state';
export const OPEN_STATES = ['Ongoing', 'PrepareCommit', 'PrepareAbort', 'PrepareEpochFence'];

export function isOpen({ transactionState }: CoordinatedTransaction): boolean {
  return OPEN_STATES.includes(transactionState);
}

/** Unlike FindCoordinator, ListTransactions never creates `__transaction_state`. */
export async function coordinatedTransactions(
  client: ClusterClient,
  filters: { stateFilters: string[] } | { producerIdFilters: number[] },
): Promise<CoordinatedTransaction[]> {
  const { brokers } = await client.metadata([]);
  const requests = brokers.map(async ({ nodeId }) => {
    const exchange = { request: listTransactionsRequest, response: listTransactionsResponse };
    const { body } = await client.send(nodeId, exchange, { body: filters });
    assertSuccess(`list the transactions of broker ${nodeId}`, body);
    const ids = body.transactionStates.map(({ transactionalId }) => transactionalId);
    return ids.length === 0 ? [] : describeTransactions(client, nodeId, ids);
  });
  // While a coordinator moves, two brokers may list the same ID.
  return [...new Map((await Promise.all(requests)).flat().map((each) => [each.transactionalId, each])).values()];
}

/** Leaves out the IDs that do not exist. */
export async function describeTransactions(
  client: ClusterClient,
  coordinator: number,
  transactionalIds: string[],
): Promise<CoordinatedTransaction[]> {
  const exchange = { request: describeTransactionsRequest, response: describeTransactionsResponse };
  const { body } = await client.send(coordinator, exchange, { body: { transactionalIds } });
  const found = body.transactionStates.filter(({ errorCode }) => errorName(errorCode) !== 'TRANSACTIONAL_ID_NOT_FOUND');
  for (const each of found) assertSuccess(`describe the transaction of ${quoted(each.transactionalId)}`, each);
  return found;
}
