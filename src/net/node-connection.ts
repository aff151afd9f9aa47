/**
 * The client side of a connection to another node.
 *
 *     idle --send--> connecting --connected--> negotiating (ApiVersions) --> ready --broken, timed out--> idle
 *       ^                 \---- refused ---------------------------------------/
 *       '--- the next attempt waits for the backoff
 *
 * Invariants:
 * - Responses are matched to requests by order and verified by correlation id.
 * - At most `requestsInFlightMax` requests are in flight, and at most `requestsWaitingMax` are queued.
 * - A timeout of a request in flight closes the connection, because later requests would be blocked behind it.
 * - A request waits for at most one connection attempt. The caller decides whether to retry.
 * - No request is written to a connection whose SASL session is about to end. The connection is replaced as soon as
 *   nothing is in flight, and the queued requests move to the new one.
 */
import { OWN_SOFTWARE_NAME } from '../base/client-traits.ts';
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import { asError, errorMessage } from '../base/error-text.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import { decodeFrom } from '../wire/codec.ts';
import { errorCode, errorName } from '../wire/errors.ts';
import { frameRequest, openResponse } from '../wire/message-framing.ts';
import {
  type Answer,
  type Exchange,
  type NodeClient,
  NodeUnavailableError,
  NodeVersionError,
  type NodeVersions,
  type SendOptions,
  type Unavailability,
} from '../wire/node-client.ts';
import type { Reader } from '../wire/reader.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../wire/schema/api-versions.ts';
import type { MessageSchema } from '../wire/schema.ts';
import { parseVersions, type VersionRange } from '../wire/versions.ts';
import { isDenial } from './denied-responses.ts';
import { FrameDecoder } from './frame-decoder.ts';
import type { NodeSocket, NodeSocketFactory } from './node-socket.ts';

export interface NodeConnectionOptions {
  readonly host: string;
  readonly port: number;
  readonly clientId: string;
  readonly softwareVersion: string;
  readonly openSocket: NodeSocketFactory;
  /** The default request timeout. */
  readonly requestTimeoutMs: number;
  /**
   * The limit for connection setup, which doubles each time that it expires (KIP-601). Without it, the setup counts
   * towards the request timeout.
   */
  readonly setupTimeout?: { readonly initialMs: number; readonly maxMs: number };
  readonly reconnectBackoffMs: number;
  readonly reconnectBackoffMaxMs: number;
  readonly requestsInFlightMax: number;
  readonly requestsWaitingMax: number;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
  /** Called if the other node's authorizer denies a request, which means that this node lacks ClusterAction. */
  readonly onDenied?:
    | ((address: { readonly host: string; readonly port: number }, apiName: string) => void)
    | undefined;
}

interface Request {
  readonly exchange: Exchange<MessageSchema, MessageSchema>;
  readonly options: SendOptions<MessageSchema>;
  readonly resolve: (response: Answer<MessageSchema>) => void;
  readonly reject: (error: Error) => void;
  /** Null once the request's promise is settled. */
  deadline: TimerHandle | null;
}

/** A request that has been sent and awaits its response. */
interface InFlightRequest {
  readonly correlationId: number;
  /** Handles the complete response frame. Throws if it cannot be decoded. */
  readonly onResponse: (frame: Buffer) => void;
  readonly request: Request | null;
}

/** The largest response that is accepted. The batches that nodes exchange are far smaller. */
const FRAME_SIZE_MAX = 1 << 30;
const NEWEST_API_VERSIONS = 4;

export class NodeConnection implements NodeClient {
  readonly #options: NodeConnectionOptions;
  readonly #address: string;
  #socket: NodeSocket | null = null;
  #decoder = new FrameDecoder(FRAME_SIZE_MAX);
  /** Null until the ApiVersions response has arrived. */
  #versions: NodeVersions | null = null;
  /** When the SASL session stops being usable, on the monotonic clock. It is null if the session does not end. */
  #usableUntilMs: number | null = null;
  /**
   * True until the connection has sent a request. A new connection may send one request even if its SASL session is
   * about to end.
   */
  #isNew = false;
  #waiting: Request[] = [];
  #inFlight: InFlightRequest[] = [];
  #versionWaiters: { readonly resolve: (versions: NodeVersions) => void; readonly reject: (error: Error) => void }[] =
    [];
  #nextCorrelationId = 0;
  #failedAttempts = 0;
  #timedOutSetups = 0;
  #notBeforeMs = 0;
  #retry: TimerHandle | null = null;
  /** The timeout that runs while the connection is being set up. */
  #setup: TimerHandle | null = null;
  #closed = false;

  constructor(options: NodeConnectionOptions) {
    this.#options = options;
    this.#address = `${options.host}:${options.port}`;
  }

  send<Req extends MessageSchema, Res extends MessageSchema>(
    exchange: Exchange<Req, Res>,
    options: SendOptions<Req>,
  ): Promise<Answer<Res>> {
    const { requestsWaitingMax } = this.#options;
    if (this.#closed) return Promise.reject(this.#unavailable('this client is closed'));
    if (this.#waiting.length >= requestsWaitingMax) {
      return Promise.reject(this.#unavailable(`${requestsWaitingMax} requests are already queued`));
    }
    return new Promise((resolve, reject) => {
      const request: Request = {
        exchange,
        // The queue holds requests of all APIs. Each is encoded and decoded with its own schemas, so the casts are
        // safe.
        options: options as unknown as SendOptions<MessageSchema>,
        resolve: resolve as (response: Answer<MessageSchema>) => void,
        reject,
        deadline: null,
      };
      this.#startDeadline(request);
      this.#waiting.push(request);
      this.#pump();
    });
  }

  versions(): Promise<NodeVersions> {
    if (this.#closed) return Promise.reject(this.#unavailable('this client is closed'));
    if (this.#versions !== null) return Promise.resolve(this.#versions);
    return new Promise((resolve, reject) => {
      this.#versionWaiters.push({ resolve, reject });
      this.#pump();
    });
  }

  /** The request names the software again, because the other node would otherwise take it for a client's. */
  ping(): void {
    const exchange = { request: apiVersionsRequest, response: apiVersionsResponse };
    const body = { clientSoftwareName: OWN_SOFTWARE_NAME, clientSoftwareVersion: this.#options.softwareVersion };
    this.send(exchange, { versions: { min: 3, max: NEWEST_API_VERSIONS }, body }).catch(() => undefined);
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#retry?.cancel();
    this.#disconnect('this client is closed');
  }

  #startDeadline(request: Request): void {
    const { requestTimeoutMs, timer } = this.#options;
    request.deadline?.cancel();
    request.deadline = timer.schedule(request.options.timeoutMs ?? requestTimeoutMs, () => this.#timedOut(request));
  }

  #pump(): void {
    if (this.#closed) return;
    if (this.#socket === null) {
      this.#connectWhenDue();
      return;
    }
    while (
      this.#versions !== null &&
      this.#waiting.length > 0 &&
      this.#inFlight.length < this.#options.requestsInFlightMax
    ) {
      if (!this.#isNew && this.#usableUntilMs !== null && this.#options.clock.monotonicMs() >= this.#usableUntilMs) {
        if (this.#inFlight.length === 0) this.#reconnect();
        return;
      }
      this.#isNew = false;
      this.#write(this.#waiting.shift()!, this.#versions);
    }
    if (this.#versions !== null) this.#isNew = false;
  }

  /**
   * Replaces the connection before its SASL session ends. This is used instead of re-authentication (KIP-368), which is
   * rate-limited and cannot present a renewed TLS certificate.
   */
  #reconnect(): void {
    this.#socket?.destroy();
    this.#versions = null;
    this.#connect();
  }

  #connectWhenDue(): void {
    if (this.#retry !== null || (this.#waiting.length === 0 && this.#versionWaiters.length === 0)) return;
    const { clock, timer } = this.#options;
    const delayMs = this.#notBeforeMs - clock.monotonicMs();
    if (delayMs <= 0) {
      this.#connect();
      return;
    }
    this.#retry = timer.schedule(delayMs, () => {
      this.#retry = null;
      this.#pump();
    });
  }

  #setupTimeoutMs(): number {
    const { setupTimeout, requestTimeoutMs } = this.#options;
    if (setupTimeout === undefined) return requestTimeoutMs;
    const initialMs = Math.max(1, setupTimeout.initialMs);
    return Math.max(initialMs, Math.min(initialMs * 2 ** this.#timedOutSetups, setupTimeout.maxMs));
  }

  #connect(): void {
    const { host, port, openSocket, timer } = this.#options;
    this.#decoder = new FrameDecoder(FRAME_SIZE_MAX);
    const timeoutMs = this.#setupTimeoutMs();
    this.#setup = timer.schedule(timeoutMs, () => {
      this.#timedOutSetups++;
      this.#failed(`no connection within ${timeoutMs} ms`, { isConnectTimeout: true });
    });
    let current = true;
    const socket = openSocket(
      { host, port },
      {
        connected: (usableUntilMs) => {
          if (!current) return;
          this.#usableUntilMs = usableUntilMs ?? null;
          this.#requestVersions(NEWEST_API_VERSIONS);
        },
        data: (chunk) => {
          if (current) this.#onData(chunk);
        },
        closed: (reason, isRefused) => {
          if (current) this.#failed(reason, { isRefused });
        },
      },
    );
    this.#socket = {
      write: (chunks) => socket.write(chunks),
      destroy: () => {
        current = false;
        socket.destroy();
      },
    };
  }

  #requestVersions(apiVersion: number): void {
    const body = { clientSoftwareName: OWN_SOFTWARE_NAME, clientSoftwareVersion: this.#options.softwareVersion };
    this.#writeFrame(apiVersionsRequest, apiVersion, apiVersion >= 3 ? body : {}, null, (reader) => {
      // An older node responds with UNSUPPORTED_VERSION in version 0, listing only ApiVersions or no API at all.
      const isRefusal = reader.buffer.readInt16BE(reader.position) === errorCode('UNSUPPORTED_VERSION');
      if (isRefusal && apiVersion > 0) {
        this.#requestVersions(fallbackVersion(reader, apiVersion));
        return;
      }
      const response = decodeFrom(apiVersionsResponse, apiVersion, reader);
      if (response.errorCode !== 0) throw new Error(`ApiVersions failed with ${errorName(response.errorCode)}`);
      this.#ready({
        apis: new Map(
          response.apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, range(minVersion, maxVersion)]),
        ),
        supportedFeatures: new Map(
          response.supportedFeatures.map(({ name, minVersion, maxVersion }) => [name, range(minVersion, maxVersion)]),
        ),
      });
    });
  }

  #ready(versions: NodeVersions): void {
    this.#setup?.cancel();
    this.#setup = null;
    this.#failedAttempts = 0;
    this.#timedOutSetups = 0;
    // A request that a slow setup has left little time would expire in flight, and so close every new connection.
    if (this.#options.setupTimeout !== undefined) for (const request of this.#waiting) this.#startDeadline(request);
    this.#versions = versions;
    this.#isNew = true;
    for (const { resolve } of this.#versionWaiters.splice(0)) resolve(versions);
  }

  #write(request: Request, versions: NodeVersions): void {
    const { exchange, options } = request;
    try {
      const apiVersion =
        options.isUnlisted === true
          ? parseVersions(exchange.request.versions).max
          : this.#commonVersion(exchange.request, options.versions, versions);
      const body = typeof options.body === 'function' ? options.body(apiVersion) : options.body;
      this.#writeFrame(exchange.request, apiVersion, body, request, (reader) => {
        const response = { apiVersion, body: decodeFrom(exchange.response, apiVersion, reader) };
        if (isDenial(response.body))
          this.#options.onDenied?.(this.#options, exchange.request.name.replace(/Request$/, ''));
        if (settle(request)) request.resolve(response);
      });
    } catch (error) {
      // An unsupported version or an encoding error fails only this request, not the connection.
      if (settle(request)) request.reject(asError(error));
    }
  }

  #commonVersion(schema: MessageSchema, wanted: VersionRange | undefined, versions: NodeVersions): number {
    const own = wanted ?? parseVersions(schema.versions);
    const theirs = versions.apis.get(schema.apiKey ?? -1);
    const apiVersion = theirs === undefined ? -1 : Math.min(own.max, theirs.max);
    if (theirs !== undefined && apiVersion >= Math.max(own.min, theirs.min)) return apiVersion;
    const offer = theirs === undefined ? 'does not support it' : `supports versions ${theirs.min} to ${theirs.max}`;
    throw new NodeVersionError(
      `${schema.name} is needed in a version from ${own.min} to ${own.max}, but ${this.#address} ${offer}`,
    );
  }

  #writeFrame(
    schema: MessageSchema,
    apiVersion: number,
    body: object,
    request: Request | null,
    onResponse: (reader: Reader) => void,
  ): void {
    const correlationId = this.#nextCorrelationId;
    this.#nextCorrelationId = (this.#nextCorrelationId + 1) & 0x7fff_ffff;
    const header = { apiVersion, correlationId, clientId: request?.options.clientId ?? this.#options.clientId };
    const chunks = frameRequest(schema, header, body);
    this.#inFlight.push({
      correlationId,
      request,
      onResponse: (frame) => onResponse(openResponse(schema, header, frame)),
    });
    this.#socket!.write(chunks);
  }

  #onData(chunk: Buffer): void {
    const socket = this.#socket;
    try {
      this.#decoder.push(chunk);
      for (let frame = this.#decoder.next(); frame !== null; frame = this.#decoder.next()) {
        const sent = this.#inFlight.shift();
        if (sent === undefined) throw new Error('no request is in flight');
        try {
          sent.onResponse(frame);
        } catch (error) {
          // Requeue the request, so that it is rejected with the others.
          this.#inFlight.unshift(sent);
          throw error;
        }
        // The response handler may have closed this client.
        if (this.#socket !== socket) return;
      }
    } catch (error) {
      this.#failed(`invalid response: ${errorMessage(error)}`);
      return;
    }
    this.#pump();
  }

  #timedOut(request: Request): void {
    request.deadline = null;
    const waiting = this.#waiting.indexOf(request);
    if (waiting !== -1) {
      this.#waiting.splice(waiting, 1);
      request.reject(this.#unavailable('the request timed out'));
      return;
    }
    request.reject(this.#unavailable('the request timed out', { isRequestTimeout: true }));
    this.#failed('a request on this connection timed out');
  }

  /** Closes the failed connection and sets the reconnect backoff. */
  #failed(reason: string, cause: Partial<Unavailability> = {}): void {
    const { clock, random, reconnectBackoffMs, reconnectBackoffMaxMs } = this.#options;
    const backoffMs = Math.min(reconnectBackoffMaxMs, reconnectBackoffMs * 2 ** Math.min(this.#failedAttempts, 30));
    this.#failedAttempts++;
    // Jitter of ±20% keeps many nodes from reconnecting at the same moment.
    const spread = 0.8 + (0.4 * random.nextInt(1000)) / 1000;
    this.#notBeforeMs = clock.monotonicMs() + backoffMs * spread;
    this.#options.logger.debug('the connection to another node failed', { node: this.#address, reason });
    this.#disconnect(reason, cause);
  }

  #disconnect(reason: string, cause: Partial<Unavailability> = {}): void {
    this.#setup?.cancel();
    this.#setup = null;
    this.#socket?.destroy();
    this.#socket = null;
    this.#versions = null;
    const error = this.#unavailable(reason, cause);
    const lost = [
      ...this.#inFlight.splice(0).flatMap(({ request }) => (request === null ? [] : [request])),
      ...this.#waiting,
    ];
    this.#waiting = [];
    const waiters = this.#versionWaiters.splice(0);
    for (const request of lost) if (settle(request)) request.reject(error);
    for (const { reject } of waiters) reject(error);
  }

  #unavailable(reason: string, cause: Partial<Unavailability> = {}): NodeUnavailableError {
    return new NodeUnavailableError(`no response from ${this.#address}: ${reason}`, {
      isRefused: false,
      ...cause,
      reason,
    });
  }
}

/** Returns the highest version that a refusal names (KIP-511), because only version 3 and later identify this client. */
function fallbackVersion(refusal: Reader, refusedVersion: number): number {
  try {
    const { apiKeys } = decodeFrom(apiVersionsResponse, 0, refusal);
    const named = apiKeys.find(({ apiKey }) => apiKey === apiVersionsRequest.apiKey)?.maxVersion ?? 0;
    return named > 0 && named < refusedVersion ? named : 0;
  } catch {
    return 0; // Another implementation may refuse in another format, and every broker serves version 0.
  }
}

/** Marks a request as settled. Returns false if it already was. */
function settle(request: Request): boolean {
  if (request.deadline === null) return false;
  request.deadline.cancel();
  request.deadline = null;
  return true;
}

function range(min: number, max: number): VersionRange {
  return { min, max };
}
