/** Finds the transactional IDs of producers. ListTransactions omits hidden IDs and absent coordinators without an error. */

import { partitionForKey } from '../../../../coordinator/partition-for-key.ts';
import {
  CLUSTER_RESOURCE_NAME,
  REPLACED_BY_FUNCTION,
  RESOURCE_TYPE_CODES,
} from '../../../../security/authorization/acl-types.ts';
import { errorName } from '../../../../wire/errors.ts';
import { describeAclsRequest, describeAclsResponse } from '../../../../wire/schema/describe-acls.ts';
import {
  describeTransactionsRequest,
  describeTransactionsResponse,
} from '../../../../wire/schema/describe-transactions.ts';
import type { ClusterClient } from '../../cluster-client.ts';
import {
  type CoordinatedTransaction,
  coordinatedTransactions,
  describeTransactions,
  STATE_TOPIC,
} from './coordinators.ts';

/** Matches every value in a DescribeAcls filter. */
const ANY = 1;
/** No ACL is expected to name an ID that ends in this. */
const PROBE_SUFFIX = 'ottla-access-probe';

/** If `isComplete`, a producer that is missing from `known` has no transactional ID. */
export async function lookUpProducers(
  client: ClusterClient,
  producerIds: ReadonlySet<number>,
): Promise<{ known: CoordinatedTransaction[]; isComplete: boolean }> {
  const list = () => coordinatedTransactions(client, { producerIdFilters: [...producerIds] });
  const visible = await list();
  if (visible.length === producerIds.size || !(await seesEveryId(client))) return { known: visible, isComplete: false };
  const epochs = await coordinatorEpochs(client);
  const known = await list();
  return { known, isComplete: epochs !== null && epochs === (await coordinatorEpochs(client)) };
}

/** Returns a text that changes when a coordinator moves, or null unless all coordinators are known to be up. */
async function coordinatorEpochs(client: ClusterClient): Promise<string | null> {
  if (client.isDenied('DESCRIBE', 'TOPIC', STATE_TOPIC)) return null;
  const { errorCode, partitions } = (await client.metadata([STATE_TOPIC])).topics[0]!;
  if (errorName(errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION') return '';
  if (errorCode !== 0 || partitions.some(({ leaderId }) => leaderId < 0)) return null;
  // A broker that has not learned of its election yet lists nothing, but fails to describe an ID with a retriable error.
  // These IDs have consecutive hash codes, so there is one for each partition.
  const ids = partitions.map((_, index) => String.fromCharCode(0x30 + index));
  const leaders = new Map(partitions.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId]));
  const byLeader = Map.groupBy(ids, (id) => leaders.get(partitionForKey(id, partitions.length))!);
  await Promise.all([...byLeader].map(([leader, led]) => describeTransactions(client, leader, led)));
  return partitions
    .map(({ partitionIndex, leaderEpoch }) => `${partitionIndex}:${leaderEpoch}`)
    .sort()
    .join();
}

/**
 * ListTransactions does not say whether it has hidden an ID. IDs that match the same ACLs are treated alike, so it is
 * enough to try each ACL's name, an ID that only begins with that name, and an ID that no ACL names.
 */
async function seesEveryId(client: ClusterClient): Promise<boolean> {
  if (client.insight?.home?.isSuperUser() === true) return true;
  if (client.isDenied('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME)) return false;
  const { body: acls } = await client.sendToAny(
    { request: describeAclsRequest, response: describeAclsResponse },
    {
      body: {
        resourceTypeFilter: RESOURCE_TYPE_CODES.TRANSACTIONAL_ID,
        resourceNameFilter: null,
        patternTypeFilter: ANY,
        principalFilter: null,
        hostFilter: null,
        operation: ANY,
        permissionType: ANY,
      },
    },
  );
  // A function can hide any ID, so trying some of them proves nothing.
  if (acls.errorMessage?.includes(REPLACED_BY_FUNCTION)) return false;
  if (acls.errorCode !== 0) return errorName(acls.errorCode) === 'SECURITY_DISABLED';
  const transactionalIds = [
    PROBE_SUFFIX,
    ...acls.resources.flatMap(({ resourceName }) => [resourceName, resourceName + PROBE_SUFFIX]),
  ];
  if (transactionalIds.some((id) => client.isDenied('DESCRIBE', 'TRANSACTIONAL_ID', id))) return false;
  // Any broker will do, because it authorizes an ID before it checks that it is the coordinator.
  const exchange = { request: describeTransactionsRequest, response: describeTransactionsResponse };
  const { body } = await client.sendToAny(exchange, { body: { transactionalIds } });
  return body.transactionStates.every(
    ({ errorCode }) => errorName(errorCode) !== 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  );
}
