/**
 * Declares the permissions that a handler requires of its caller. The `access` field is mandatory, so a handler without
 * a declaration does not compile. If a requirement applies to the whole request, the dispatcher enforces it before the
 * handler runs. If a requirement applies to individual items of a request, it is declared in the same way, but the
 * handler must check it through `context.permissions`, and then reject or hide the item.
 */
import {
  AUTHORIZATION_ERRORS,
  CLUSTER_RESOURCE_NAME,
  displayName,
  type Operation,
  type ResourceType,
} from '../../security/authorization/acl-types.ts';
import type { Permissions } from '../../security/authorization/permissions.ts';
import { KafkaError } from '../../wire/errors.ts';

export interface Requirement<Request> {
  readonly operation: Operation;
  readonly type: ResourceType;
  /**
   * Returns the name of the resource that must be authorized for the whole request, or null if the requirement does not
   * apply to this request. This function is omitted if the handler checks the requirement itself.
   */
  readonly resourceOf?: (request: Request, apiVersion: number) => string | null;
}

/**
 * The requirements are checked in order. The list cannot be empty, so an API that needs no permission must declare
 * `'anyone'`.
 */
export type Access<Request> = 'anyone' | readonly [Requirement<Request>, ...Requirement<Request>[]];

/** Returns the error and the message for a denied operation. Neither reveals whether the resource exists. */
export function denialOf(
  operation: Operation,
  type: ResourceType,
): { readonly error: (typeof AUTHORIZATION_ERRORS)[ResourceType]; readonly message: string } {
  const permission = displayName(operation);
  const resource = type.toLowerCase().replace('_', ' ');
  return {
    error: AUTHORIZATION_ERRORS[type],
    message: `The client needs the ${permission} permission on the ${resource}.`,
  };
}

/** The whole request fails unless the client may perform this operation on the cluster. */
export function onCluster(operation: Operation): Requirement<unknown> {
  return { operation, type: 'CLUSTER', resourceOf: () => CLUSTER_RESOURCE_NAME };
}

/** The whole request fails unless the client may perform this operation on the resource that the request names. */
export function onResource<Request>(
  operation: Operation,
  type: ResourceType,
  resourceOf: (request: Request, apiVersion: number) => string | null,
): Requirement<Request> {
  return { operation, type, resourceOf };
}

/** The handler checks this operation itself, usually for each item of the request. */
export function perItem(operation: Operation, type: ResourceType): Requirement<unknown> {
  return { operation, type };
}

/** Returns the same declaration, but leaves all of its checks to the handler. */
export function deferredAccess<Request>(access: Access<Request>): Access<Request> {
  if (access === 'anyone') return access;
  const deferred = ({ operation, type }: Requirement<Request>): Requirement<Request> => perItem(operation, type);
  const [first, ...rest] = access;
  return [deferred(first), ...rest.map(deferred)];
}

/**
 * Checks the requirements that apply to the whole request. Throws a KafkaError with the authorization error of the
 * first requirement that is not met.
 */
export function enforceAccess<Request>(
  access: Access<Request>,
  request: Request,
  { permissions, apiVersion }: { readonly permissions: Permissions; readonly apiVersion: number },
): void {
  if (!permissions.isEnforced || access === 'anyone') return;
  for (const { operation, type, resourceOf } of access) {
    const name = resourceOf?.(request, apiVersion) ?? null;
    if (name === null || permissions.allows(operation, type, name)) continue;
    const { error, message } = denialOf(operation, type);
    throw new KafkaError(error, message);
  }
}
