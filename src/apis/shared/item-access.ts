/** Authorization checks that several handlers use for their `perItem` requirements. */
import { CLUSTER_RESOURCE_NAME, type Operation, type ResourceType } from '../../security/authorization/acl-types.ts';
import type { Permissions } from '../../security/authorization/permissions.ts';

export interface Split<T> {
  readonly allowed: readonly T[];
  readonly denied: readonly T[];
}

/** Splits the items of a request into those on which the client may perform the operation, and the rest. */
export function splitByAccess<T>(
  permissions: Permissions,
  operation: Operation,
  type: ResourceType,
  items: readonly T[],
  nameOf: (item: T) => string,
): Split<T> {
  if (!permissions.isEnforced) return { allowed: items, denied: [] };
  const allowed: T[] = [];
  const denied: T[] = [];
  for (const item of items) (permissions.allows(operation, type, nameOf(item)) ? allowed : denied).push(item);
  return { allowed, denied };
}

/** Filters a listing down to the resources that the client may describe. An omission is not logged as a denial. */
export function visibleItems<T>(
  permissions: Permissions,
  type: ResourceType,
  items: readonly T[],
  nameOf: (item: T) => string,
): readonly T[] {
  if (!permissions.isEnforced) return items;
  return items.filter((item) => permissions.allowsSilently('DESCRIBE', type, nameOf(item)));
}

/**
 * Whether the client may perform the operation on the cluster, which makes the checks of individual resources
 * unnecessary. A false result is not logged as a denial, because the individual checks may still succeed.
 */
export function holdsOnCluster(permissions: Permissions, operation: Operation): boolean {
  return permissions.allowsSilently(operation, 'CLUSTER', CLUSTER_RESOURCE_NAME);
}

/**
 * Decides the requests that a second permission also allows. Create or Delete on the cluster covers every topic, even if
 * an ACL denies it there. Producers are idempotent by default (KIP-679), so Write on any topic covers IdempotentWrite.
 */
export function allowsEitherWay(
  permissions: Permissions,
  operation: Operation,
  type: ResourceType,
  name: string,
): boolean {
  const changesTopic = type === 'TOPIC' && (operation === 'CREATE' || operation === 'DELETE');
  if (changesTopic && holdsOnCluster(permissions, operation)) return true;
  if (operation === 'IDEMPOTENT_WRITE' && permissions.allowsOnAny('WRITE', 'TOPIC')) return true;
  return permissions.allows(operation, type, name);
}

export function splitByCreation<T>(
  permissions: Permissions,
  items: readonly T[],
  nameOf: (item: T) => string,
): Split<T> {
  const groups = Map.groupBy(items, (item) => allowsEitherWay(permissions, 'CREATE', 'TOPIC', nameOf(item)));
  return { allowed: groups.get(true) ?? [], denied: groups.get(false) ?? [] };
}
