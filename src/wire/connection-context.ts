/**
 * The types that are passed between `net` and `apis` for each request. `net` owns the sockets, and `apis` handles the
 * requests.
 */
import type { ErrorName } from './errors.ts';

/** What is known about the client on a connection. `net` creates one object per connection. */
export interface ConnectionContext {
  /** Identifies the connection in logs, in Kafka's format `local:port-remote:port-index`. */
  readonly connectionId: string;
  readonly listenerName: string;
  readonly securityProtocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL';
  /** `User:ANONYMOUS` until the client authenticates. */
  principal: string;
  /** Whether the client logged in with a delegation token. Such a client may not create or renew tokens. */
  isTokenAuthenticated?: boolean;
  /**
   * True if another broker forwarded the request in an Envelope request. The listener and security protocol then
   * describe the connection from the forwarding broker.
   */
  readonly isForwarded?: boolean;
  /**
   * True if the control API sends the request for the program that embeds the broker, which is never denied.
   * It is false for the control API's other requests, and absent on a socket.
   */
  readonly isOwner?: boolean;
  /**
   * The progress of a SASL login: `handshake` until the client has chosen a mechanism, then `exchange`, and undefined
   * once the login has succeeded. `principal` must not be used while this field is set.
   */
  loginPhase?: 'handshake' | 'exchange' | undefined;
  /** The client's IP address. A group member's `clientHost` is this address with a leading `/`. */
  readonly clientAddress: string;
  readonly clientPort: number;
  /** The local address and port that the client connected to. */
  readonly localHost: string;
  readonly localPort: number;
  /** True if the connection arrived on ::1, although both of its addresses are given as 127.0.0.1. */
  readonly isAliased?: boolean;
  /** The client ID of the latest request. It is undefined before the first request, and on an HTTP connection. */
  clientId?: string | null | undefined;
  /** Set by ApiVersions v3+ (KIP-511). */
  clientSoftwareName: string;
  clientSoftwareVersion: string;
  /**
   * The timings of the most recently dispatched request. Dispatch sets this field and `net` reads it. It is null or
   * absent unless request metrics or the request log are enabled.
   */
  requestTimes?: SocketTimes | null;
  /** True once the client has closed its side. Requests that it sent before may still be handled. */
  hasClientLeft?: boolean;
  /** Whether the client is a producer with that trait of base/client-traits.ts. */
  resendsInNewEpoch?: boolean;
  /**
   * For such a producer, the Produce handler sets this before it returns, if it has appended the request and waits for
   * neither replicas, a sync nor a fault. `net` clears it before each request.
   */
  isWriteBrief?: boolean;
  /** Whether a request is waiting for the response to an earlier one. */
  hasQueuedRequest?: boolean;
  /** Called when that becomes true. A follower's waiting fetch sets it. */
  onRequestQueued?: (() => void) | undefined;
  /** It is absent unless the connection is a socket. */
  readonly fate?: ConnectionFate;
  /** Called once when either side ends the connection. Pending requests can keep the socket open for longer. */
  onEnded?: (fate: ConnectionFate) => void;
  /** Called once when the socket has closed. Share sessions set it, because they end with their connection. */
  onClosed?: () => void;
  /**
   * Takes the connection out of its server, so that it keeps working when the broker is killed, paused or isolated. The
   * caller must then close it. Only the brokers of a local cluster have this function.
   */
  detach?: () => void;
}

/** How a connection ended. Unlike its context, this can be kept afterwards without retaining the socket. */
export interface ConnectionFate {
  closedBy: 'client' | 'broker' | null;
  /** The wall-clock time, which the brokers of a local cluster can compare. */
  closedAtMs?: number;
  /** Whether the broker had just been unresponsive. It is set only for group members, and only with fast rejoin. */
  followsStall?: boolean;
}

/**
 * Receives the times at which a request passes each stage in `net`. `RequestTimes` in `metrics` implements this
 * interface.
 */
export interface SocketTimes {
  /** The request was ready for dispatch at `atMs`, on the monotonic clock. */
  received(atMs: number): void;
  /** The response is being written to the socket. */
  written(): void;
  /** The kernel has accepted the whole response, or the request has no response. */
  finished(): void;
}

/**
 * The outcome of dispatching a request:
 * - an array holds the chunks of one complete response frame;
 * - null means that the client expects no response;
 * - `close` gives the reason to close the connection. `error` is set if a handler failed. If `lastResponse` is set, it
 *   is sent before the connection is closed;
 * - `throttled` holds a response or null. Afterwards the connection is muted for `throttleTimeMs` (KIP-219).
 */
export type Reply =
  | readonly Buffer[]
  | null
  | { readonly close: string; readonly error?: ErrorName; readonly lastResponse?: readonly Buffer[] | null }
  | { readonly throttled: readonly Buffer[] | null; readonly throttleTimeMs: number };
