/**
 * The public types of the `authorizer` option. The type declarations of every file imported here are shipped with the
 * package, so keep the imports few.
 */
import type { Operation, ResourceType } from './acl-types.ts';

/** One operation that a client wants to perform on one resource. */
export interface AuthorizationRequest {
  /** The authenticated client, such as `User:alice`. It is `User:ANONYMOUS` on a listener without authentication. */
  readonly principal: string;
  /** The client's IP address, in the form that ACLs use: `127.0.0.1` or `0:0:0:0:0:0:0:1`. */
  readonly host: string;
  /**
   * No operation implies another. The function must therefore also allow `DESCRIBE` on a topic for which it allows
   * `READ` or `WRITE`.
   */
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
