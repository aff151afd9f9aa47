/** Authorizes requests with a function that the embedding program supplies in place of a Java class. */
import { errorMessage } from '../../base/error-text.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import type { Operation, ResourceType } from './acl-types.ts';
import type { Action, Caller, Denials } from './denials.ts';
import { javaHost } from './java-host.ts';
import { type Authorizer, type Permissions, SUPER_USER_PERMISSIONS } from './permissions.ts';

/** One operation that a client wants to perform on one resource. */
export interface AuthorizationRequest {
  /** The authenticated client, such as `User:alice`. It is `User:ANONYMOUS` on a listener without authentication. */
  readonly principal: string;
  /** The client's IP address, in the form that ACLs use: `127.0.0.1` or `0:0:0:0:0:0:0:1`. */
  readonly host: string;
  /** No operation implies another, so a client that may `READ` or `WRITE` a topic must also be allowed to `DESCRIBE` it. */
  readonly operation: Operation;
  readonly resourceType: ResourceType;
  /** The name of the topic, group or other resource. The cluster's name is `kafka-cluster`. */
  readonly resourceName: string;
  /** The listener that received the request. For a request forwarded to the controller, it is the controller listener. */
  readonly listener: string;
}

/**
 * Returns `true` to allow the operation. It runs for every resource of every request, so it must be synchronous and
 * fast. If it throws or returns anything but a boolean, the operation is denied and the cause is logged.
 */
export type AuthorizerFunction = (request: AuthorizationRequest) => boolean;

export interface FunctionAuthorizerOptions {
  readonly authorize: AuthorizerFunction;
  readonly superUsers: ReadonlySet<string>;
  /** Whether a node of the same cluster opened the connection for its own requests. */
  readonly isFromNode: (connection: ConnectionContext) => boolean;
  readonly denials: Denials;
}

export function functionAuthorizer(options: FunctionAuthorizerOptions): Authorizer {
  return {
    permissionsOf(connection, apiName): Permissions {
      const { principal, clientAddress, listenerName } = connection;
      if (options.superUsers.has(principal) || options.isFromNode(connection)) return SUPER_USER_PERMISSIONS;
      const caller = { principal, clientAddress, listenerName, apiName };
      return {
        isEnforced: true,
        allows: (operation, type, name) => decide(options, caller, { operation, type, name }, true),
        allowsSilently: (operation, type, name) => decide(options, caller, { operation, type, name }, false),
        // A function cannot list the names that it allows. This check only guards producer ids, which give no access.
        allowsOnAny: () => true,
      };
    },
  };
}

/** A function that fails is reported even in a silent check, since the program would otherwise never learn of its bug. */
function decide(
  { authorize, denials }: FunctionAuthorizerOptions,
  caller: Caller,
  action: Action,
  logsDenial: boolean,
): boolean {
  let result: unknown;
  try {
    result = authorize({
      principal: caller.principal,
      host: javaHost(caller.clientAddress),
      operation: action.operation,
      resourceType: action.type,
      resourceName: action.name,
      listener: caller.listenerName,
    });
  } catch (error) {
    denials.report(caller, action, 'the authorizer function threw an error', { reason: errorMessage(error) });
    return false;
  }
  if (result === true) return true;
  if (result instanceof Promise) {
    // An unhandled rejection would end the process.
    result.catch(() => undefined);
    denials.report(caller, action, 'the authorizer function returned a promise, but it must be synchronous');
  } else if (result !== false) {
    denials.report(caller, action, 'the authorizer function did not return a boolean', { returned: typeof result });
  } else if (logsDenial) denials.report(caller, action, 'the authorizer function returned false');
  return false;
}
