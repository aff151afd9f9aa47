/** Defines ACL bindings, as they appear in requests and metadata records, and ACL filters (KIP-140, KIP-290). */

/**
 * One ACL. Its numeric fields hold Kafka's protocol codes. An AccessControlEntryRecord has the same fields and an id.
 */
export interface AclBinding {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

/** Selects ACLs. A string field that is null, or a numeric field that is `ANY`, matches every value. */
export interface AclFilter {
  readonly resourceTypeFilter: number;
  readonly resourceNameFilter: string | null;
  readonly patternTypeFilter: number;
  readonly principalFilter: string | null;
  readonly hostFilter: string | null;
  readonly operation: number;
  readonly permissionType: number;
}

/** Resource types, pattern types, operations and permission types all share these two codes. */
export const UNKNOWN = 0;
export const ANY = 1;

export const PATTERN_TYPES = { MATCH: 2, LITERAL: 3, PREFIXED: 4 } as const;
export const PERMISSION_TYPES = { DENY: 2, ALLOW: 3 } as const;
export const ALL_OPERATIONS = 2;
export const CLUSTER_RESOURCE_TYPE = 4;
/** The name of the only resource of type CLUSTER. */
export const CLUSTER_RESOURCE_NAME = 'kafka-cluster';
/** An ACL with this value as its host, or as its literal resource name, applies to every host or resource name. */
export const WILDCARD = '*';

const RESOURCE_TYPE_MAX = 7;
const OPERATION_MAX = 15;

type AclCodes = Pick<AclBinding, 'resourceType' | 'patternType' | 'operation' | 'permissionType'>;

/** Returns an error message for the first code that Kafka does not define, or null if all four codes are valid. */
export function unknownCodeOf({ resourceType, patternType, operation, permissionType }: AclCodes): string | null {
  if (resourceType < ANY || resourceType > RESOURCE_TYPE_MAX) return `The resource type ${resourceType} is unknown.`;
  if (patternType < ANY || patternType > PATTERN_TYPES.PREFIXED) return `The pattern type ${patternType} is unknown.`;
  if (operation < ANY || operation > OPERATION_MAX) return `The operation ${operation} is unknown.`;
  if (permissionType < ANY || permissionType > PERMISSION_TYPES.ALLOW) {
    return `The permission type ${permissionType} is unknown.`;
  }
  return null;
}

export function codesOf({ resourceTypeFilter, patternTypeFilter, operation, permissionType }: AclFilter): AclCodes {
  return { resourceType: resourceTypeFilter, patternType: patternTypeFilter, operation, permissionType };
}

/**
 * Returns a key that is equal for equal bindings. The key includes string lengths because the resource name, principal
 * and host may contain any character, so no separator would be unambiguous.
 */
export function bindingKey(acl: AclBinding): string {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = acl;
  const codes = `${resourceType} ${patternType} ${operation} ${permissionType}`;
  return `${codes} ${host.length} ${principal.length} ${host}${principal}${resourceName}`;
}

export function matchesFilter(filter: AclFilter, acl: AclBinding): boolean {
  return (
    (filter.resourceTypeFilter === ANY || filter.resourceTypeFilter === acl.resourceType) &&
    (filter.operation === ANY || filter.operation === acl.operation) &&
    (filter.permissionType === ANY || filter.permissionType === acl.permissionType) &&
    (filter.principalFilter === null || filter.principalFilter === acl.principal) &&
    (filter.hostFilter === null || filter.hostFilter === acl.host) &&
    matchesPattern(filter, acl)
  );
}

/**
 * A filter with the pattern type MATCH selects every ACL that applies to the named resource, including prefixed and
 * wildcard ACLs. Filters with other pattern types compare names exactly.
 */
function matchesPattern({ patternTypeFilter, resourceNameFilter: name }: AclFilter, acl: AclBinding): boolean {
  if (patternTypeFilter !== PATTERN_TYPES.MATCH) {
    const isOfType = patternTypeFilter === ANY || patternTypeFilter === acl.patternType;
    return isOfType && (name === null || name === acl.resourceName);
  }
  if (name === null) return true;
  if (acl.patternType === PATTERN_TYPES.PREFIXED) return name.startsWith(acl.resourceName);
  return acl.resourceName === name || acl.resourceName === WILDCARD;
}
