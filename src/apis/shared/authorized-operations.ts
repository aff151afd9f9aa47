/**
 * Builds the bit fields that report a client's authorized operations (KIP-430). Each ACL operation is represented by
 * the bit whose index is the operation's code. Without an authorizer, every operation that applies to the resource is
 * allowed.
 */

import { CLUSTER_RESOURCE_NAME, OPERATION_CODES, type Operation } from '../../security/authorization/acl-types.ts';
import type { Permissions } from '../../security/authorization/permissions.ts';

/** The value of the field if the client did not request the authorized operations. */
export const OPERATIONS_OMITTED = -2147483648;

const OPERATIONS_BY_TYPE = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DELETE', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: ['CREATE', 'ALTER', 'DESCRIBE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE'],
} as const satisfies Record<string, readonly Operation[]>;

export function authorizedOperations(
  permissions: Permissions,
  type: keyof typeof OPERATIONS_BY_TYPE,
  name: string,
): number {
  let bits = 0;
  for (const operation of OPERATIONS_BY_TYPE[type]) {
    if (permissions.allowsSilently(operation, type, name)) bits |= 1 << OPERATION_CODES[operation];
  }
  return bits;
}

/** A client that may not describe the cluster gets an empty set, even if it is allowed other cluster operations. */
export function clusterOperations(permissions: Permissions, isRequested: boolean): number {
  if (!isRequested) return OPERATIONS_OMITTED;
  if (!permissions.allowsSilently('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME)) return 0;
  return authorizedOperations(permissions, 'CLUSTER', CLUSTER_RESOURCE_NAME);
}
