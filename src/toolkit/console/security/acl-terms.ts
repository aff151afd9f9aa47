/** The words for the parts of an ACL, and the operations that Kafka checks on each type of resource. */
import type { Acl, AclQuery, AclResources } from '../../public/security.ts';

export type ResourceType = Acl['resourceType'];

export const RESOURCE_LABELS: Readonly<Record<ResourceType, string>> = {
  TOPIC: 'Topic',
  GROUP: 'Group',
  TRANSACTIONAL_ID: 'Transactional ID',
  CLUSTER: 'Cluster',
  DELEGATION_TOKEN: 'Delegation token',
  USER: 'User',
};

export const OPERATIONS: Readonly<Record<ResourceType, readonly AclQuery['operation'][]>> = {
  TOPIC: ['READ', 'WRITE', 'DESCRIBE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DESCRIBE', 'DELETE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE', 'TWO_PHASE_COMMIT'],
  CLUSTER: ['DESCRIBE', 'CREATE', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'CLUSTER_ACTION', 'IDEMPOTENT_WRITE'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
};

/** Spells a constant as Kafka's documentation does, such as `DescribeConfigs`. */
export function labelOf(name: Acl['operation'] | Acl['permission']): string {
  return name.toLowerCase().replace(/(?:^|_)(\w)/g, (_match, letter: string) => letter.toUpperCase());
}

export function resourceOf(resourceType: ResourceType, resourceName: string): AclResources {
  return resourceType === 'CLUSTER' ? { cluster: true } : { resourceType, resourceName };
}

/** Returns the words before the resource's name, and the name unless it goes without saying. */
export function resourceWords({ resourceType, resourceName, patternType }: Acl): [kind: string, name: string] {
  const label = RESOURCE_LABELS[resourceType];
  if (patternType === 'PREFIXED') return [`${label} prefix`, resourceName];
  return [label, resourceType === 'CLUSTER' && resourceName === 'kafka-cluster' ? '' : resourceName];
}

export function aclText(acl: Acl): string {
  const { permission, principal, operation, host } = acl;
  const resource = resourceWords(acl).join(' ').trim();
  return `${labelOf(permission)} ${principal} ${labelOf(operation)} on ${resource}${host === '*' ? '' : ` from ${host}`}`;
}
