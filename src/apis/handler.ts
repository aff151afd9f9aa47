/**
 * A handler implements one Kafka API as a function from its request schema to its response schema. Each handler file
 * exports a factory that takes only the services that the handler needs. A handler that needs no services is exported
 * as a constant. `apis/index.ts` builds the table of handlers, and only `apis/pipeline/dispatch.ts` calls them.
 *
 * Invariants:
 * - The part of `handle` before its first `await` runs in the order in which a connection's requests arrived.
 * - A handler does not access sockets or files.
 * - A `KafkaError` thrown by a handler fails the whole request.
 */

import type { RequestTimes } from '../metrics/request-metrics.ts';
import type { Permissions } from '../security/authorization/permissions.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { InputOf, MessageSchema, ValueOf } from '../wire/schema.ts';
import type { VersionRange } from '../wire/versions.ts';
import type { Access } from './pipeline/access.ts';
import type { RequestUsage } from './pipeline/request-usage.ts';

export interface RequestContext {
  readonly apiVersion: number;
  readonly clientId: string | null;
  readonly correlationId: number;
  readonly connection: ConnectionContext;
  readonly permissions: Permissions;
  readonly receivedAtMs: number;
  readonly usage: RequestUsage;
  /** Null or absent unless request metrics or the request log are enabled. */
  readonly times?: RequestTimes | null;
  /** Set only if a fault, a format conversion or an emulation may fail some partitions of a Produce or Fetch request. */
  readonly injectedErrors?: InjectedErrors;
}

/** Returns the error with which a partition must fail, or undefined if the partition is to be served. */
export type InjectedErrors = (
  topic: string,
  partition: number,
) => { readonly error: ErrorName; readonly message: string } | undefined;

export interface Handler<Req extends MessageSchema, Res extends MessageSchema> {
  readonly request: Req;
  readonly response: Res;
  /** The ACLs that a caller needs. */
  readonly access: Access<ValueOf<Req>>;
  /** Set for inter-broker APIs, whose handling time is not charged to a client quota. */
  readonly exemptFromQuota?: true;
  /** The versions that are served and advertised. The default is the schema's stable versions. */
  readonly versions?: VersionRange;
  /**
   * The versions that ApiVersions reports, if they differ from the versions that are served. Produce sets this because
   * old librdkafka releases require versions 0-2 to be advertised.
   */
  readonly advertised?: VersionRange;
  /** Sees an authorized request when it arrives, because a fault may delay or replace the call of `handle`. */
  received?(request: ValueOf<Req>, context: RequestContext): void;
  /** Returns null if the client expects no response (acks=0). */
  handle(request: ValueOf<Req>, context: RequestContext): InputOf<Res> | null | Promise<InputOf<Res> | null>;
  /**
   * Builds the response for a request that failed as a whole with `error`. Returning null closes the connection, which
   * is the only way to report a failure to a client that expects no response.
   */
  failed(request: ValueOf<Req>, error: ErrorName, message: string | null, context: RequestContext): InputOf<Res> | null;
  /** Returns the reason to close the connection after `response` has been sent, or null to keep it open. */
  reasonToClose?(response: InputOf<Res>): string | null;
}
