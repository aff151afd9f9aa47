/**
 * Authenticates outgoing sockets with SASL. A socket reports `connected` only after the exchange has succeeded, so its
 * user never sees a SASL message:
 *
 *     connected (TCP or TLS) → SaslHandshake → SaslAuthenticate, once per message of the mechanism → `connected`
 *
 * Both requests use version 1, which every broker since Kafka 2.2 supports, so no ApiVersions request comes first.
 */
import type { Clock } from '../base/clock.ts';
import { errorMessage } from '../base/error-text.ts';
import type { SaslLogin } from '../security/sasl/client/sasl-login.ts';
import { OWN_HANDSHAKE_ID } from '../security/sasl/login-terms.ts';
import { SaslError } from '../security/sasl/sasl-error.ts';
import { decodeFrom } from '../wire/codec.ts';
import { errorName } from '../wire/errors.ts';
import { frameRequest, openResponse } from '../wire/message-framing.ts';
import type { Exchange } from '../wire/node-client.ts';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '../wire/schema/sasl-authenticate.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../wire/schema/sasl-handshake.ts';
import type { InputOf, MessageSchema, ValueOf } from '../wire/schema.ts';
import { FrameDecoder } from './frame-decoder.ts';
import type { NodeSocket, NodeSocketFactory, SocketEvents } from './node-socket.ts';

type Address = Parameters<NodeSocketFactory>[0];

export interface SaslSocketOptions {
  readonly openSocket: NodeSocketFactory;
  readonly login: SaslLogin;
  readonly clientId: string;
  readonly clock: Clock;
  /**
   * Called before `closed` if the SASL exchange fails. It is not called if the connection itself fails. If the listener
   * does not enable the login's mechanism, `enabled` lists those that it does enable.
   */
  readonly onFailure: (address: Address, reason: string, enabled?: readonly string[]) => void;
}

const VERSION = 1;
const RESPONSE_SIZE_MAX = 64 * 1024;
const REASON_LENGTH_MAX = 300;
const HANDSHAKE = { request: saslHandshakeRequest, response: saslHandshakeResponse };
const AUTHENTICATE = { request: saslAuthenticateRequest, response: saslAuthenticateResponse };
/** A SASL session is used for only this fraction of its lifetime, so that no request arrives after it has expired. */
const SESSION_USE_FACTOR = 0.8;

export function saslSockets(options: SaslSocketOptions): NodeSocketFactory {
  return (address, events) => new SaslSocket(options, address, events);
}

class SaslSocket implements NodeSocket {
  readonly #options: SaslSocketOptions;
  readonly #address: Address;
  readonly #events: SocketEvents;
  readonly #socket: NodeSocket;
  readonly #decoder = new FrameDecoder(RESPONSE_SIZE_MAX);
  #state: 'authenticating' | 'authenticated' | 'closed' = 'authenticating';
  #onResponse: ((frame: Buffer) => void) | null = null;
  #correlationId = OWN_HANDSHAKE_ID;
  #enabledInstead: readonly string[] | undefined;

  constructor(options: SaslSocketOptions, address: Address, events: SocketEvents) {
    this.#options = options;
    this.#address = address;
    this.#events = events;
    this.#socket = options.openSocket(address, {
      connected: () => {
        this.#authenticate().then(
          (usableUntilMs) => this.#succeed(usableUntilMs),
          (error: unknown) => this.#fail(error),
        );
      },
      data: (chunk) => (this.#state === 'authenticated' ? events.data(chunk) : this.#onData(chunk)),
      closed: (...how) => {
        // A pending exchange is abandoned, and its promise never settles.
        this.#state = 'closed';
        events.closed(...how);
      },
    });
  }

  write(chunks: readonly Buffer[]): void {
    this.#socket.write(chunks);
  }

  destroy(): void {
    this.#state = 'closed';
    this.#socket.destroy();
  }

  /** Resolves with the time until which the session may be used, or with undefined if it does not end. */
  async #authenticate(): Promise<number | undefined> {
    const { login, clock } = this.#options;
    const { errorCode, mechanisms } = await this.#send(HANDSHAKE, { mechanism: login.mechanism });
    const error = errorName(errorCode);
    if (error !== 'NONE') this.#enabledInstead = error === 'ILLEGAL_SASL_STATE' ? [] : mechanisms;
    if (error === 'UNSUPPORTED_SASL_MECHANISM')
      throw new SaslError(`the listener enables only ${mechanisms.join(', ')}`);
    if (error === 'ILLEGAL_SASL_STATE') throw new SaslError('the listener does not use SASL');
    if (error !== 'NONE') throw new SaslError(error);

    let usableUntilMs: number | undefined;
    await login.authenticate(async (authBytes) => {
      const sentMs = clock.monotonicMs();
      const response = await this.#send(AUTHENTICATE, { authBytes });
      if (response.errorCode !== 0) throw new SaslError(response.errorMessage || errorName(response.errorCode));
      const { sessionLifetimeMs } = response;
      usableUntilMs = sessionLifetimeMs > 0 ? sentMs + SESSION_USE_FACTOR * sessionLifetimeMs : undefined;
      return response.authBytes;
    });
    return usableUntilMs;
  }

  #send<Req extends MessageSchema, Res extends MessageSchema>(
    { request, response }: Exchange<Req, Res>,
    body: InputOf<Req>,
  ): Promise<ValueOf<Res>> {
    const header = { apiVersion: VERSION, correlationId: this.#correlationId++, clientId: this.#options.clientId };
    const chunks = frameRequest(request, header, body);
    return new Promise((resolve) => {
      if (this.#state === 'closed') return;
      this.#onResponse = (frame) => resolve(decodeFrom(response, VERSION, openResponse(request, header, frame)));
      this.#socket.write(chunks);
    });
  }

  #onData(chunk: Buffer): void {
    try {
      this.#decoder.push(chunk);
      for (let frame = this.#decoder.next(); frame !== null; frame = this.#decoder.next()) {
        const onResponse = this.#onResponse;
        if (onResponse === null) throw new Error('no request is in flight');
        this.#onResponse = null;
        onResponse(frame);
      }
    } catch {
      this.#fail(new SaslError('the response is not a SASL response; the listener may require TLS'));
    }
  }

  #succeed(usableUntilMs: number | undefined): void {
    if (this.#state === 'closed') return;
    this.#state = 'authenticated';
    this.#events.connected(usableUntilMs);
  }

  #fail(error: unknown): void {
    if (this.#state === 'closed') return;
    this.destroy();
    const { login, onFailure } = this.#options;
    const reason = `SASL ${login.mechanism} login failed: ${errorMessage(error).slice(0, REASON_LENGTH_MAX)}`;
    onFailure(this.#address, reason, this.#enabledInstead);
    this.#events.closed(reason, false);
  }
}
