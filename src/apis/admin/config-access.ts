/**
 * Maps config resources to ACL resources. Topics and groups have ACLs of their own. All other config resources are
 * covered by the ACLs of the cluster.
 */
import { configResourceType } from '../../config/config-resource.ts';
import { CLUSTER_RESOURCE_NAME, type Operation, type ResourceType } from '../../security/authorization/acl-types.ts';
import type { Permissions } from '../../security/authorization/permissions.ts';
import { type Access, denialOf, perItem } from '../pipeline/access.ts';
import type { ResourceName } from './alter-configs-preprocess.ts';
import type { Problem } from './logger-levels.ts';

export function configAccess(operation: 'DESCRIBE_CONFIGS' | 'ALTER_CONFIGS'): Exclude<Access<unknown>, 'anyone'> {
  return [perItem(operation, 'CLUSTER'), perItem(operation, 'TOPIC'), perItem(operation, 'GROUP')];
}

/** Returns the authorization error for a config resource, or null if the operation is allowed. */
export function configDenial(
  permissions: Permissions,
  operation: Operation,
  { resourceType, resourceName }: ResourceName,
): Problem | null {
  const type = aclTypeOf(resourceType);
  const name = type === 'CLUSTER' ? CLUSTER_RESOURCE_NAME : resourceName;
  return permissions.allows(operation, type, name) ? null : denialOf(operation, type);
}

function aclTypeOf(resourceType: number): ResourceType {
  if (resourceType === configResourceType.TOPIC) return 'TOPIC';
  return resourceType === configResourceType.GROUP ? 'GROUP' : 'CLUSTER';
}
