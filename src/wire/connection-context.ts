/** The types that `net`, which owns the sockets, and `apis`, which handles the requests, exchange for each request. */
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
  /** Set for a request in an Envelope. The listener and the protocol are then those of the forwarding broker. */
  readonly isForwarded?: boolean;
  /**
   * Set until a SASL login has succeeded: `handshake` before the client has chosen a mechanism, and `exchange` after.
   * `principal` means nothing meanwhile.
   */
  loginPhase?: 'handshake' | 'exchange' | undefined;
  /** The client's IP address. A group member's `clientHost` is this address with a leading `/`. */
  readonly clientAddress: string;
  readonly clientPort: number;
  /** The local address and port that the client connected to. */
  readonly localHost: string;
  readonly localPort: number;
  /** Set by ApiVersions v3+ (KIP-511). */
  clientSoftwareName: string;
  clientSoftwareVersion: string;
  /**
   * The timings of the most recently dispatched request. Dispatch sets this field and `net` reads it. It is null or
   * absent unless request metrics or the request log are enabled.
   */
  requestTimes?: SocketTimes | null;
}

/** The points in a request's life that `net` records. `RequestTimes` in `metrics` implements this interface. */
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
 * - `close` gives the reason to close the connection, with `error` set if a handler failed, and `lastResponse` is
 *   sent first;
 * - `throttled` is a response, or none, after which the connection is muted for `throttleTimeMs` (KIP-219).
 */
export type Reply =
  | readonly Buffer[]
  | null
  | { readonly close: string; readonly error?: ErrorName; readonly lastResponse?: readonly Buffer[] | null }
  | { readonly throttled: readonly Buffer[] | null; readonly throttleTimeMs: number };
