/**
 * Forwards client requests that only the active controller can handle (KIP-590). The request is sent unchanged, in an
 * Envelope with the client's identity. If no controller responds, or the controller is not the active one, the request
 * is retried on the current active controller until `timeoutMs` expires.
 */

import type { Clock, Timer } from '../../base/clock.ts';
import { bytesOfGroups, ipv6Groups } from '../../base/ip-text.ts';
import { sleep } from '../../base/sleep.ts';
import type { Controller } from '../../controller/controller.ts';
import type { ControllerChannel } from '../../peers/controller-channel.ts';
import { encode } from '../../wire/codec.ts';
import { errorName, KafkaError } from '../../wire/errors.ts';
import { decodeResponse, encodeRequest } from '../../wire/message-framing.ts';
import type { Exchange } from '../../wire/node-client.ts';
import { defaultPrincipalData } from '../../wire/schema/default-principal-data.ts';
import { envelopeRequest, envelopeResponse } from '../../wire/schema/envelope.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import type { VersionRange } from '../../wire/versions.ts';
import type { RequestContext } from '../handler.ts';
import type { Forwarding } from './forwarding.ts';

export interface ForwardedRequestsOptions {
  readonly channel: ControllerChannel;
  readonly clock: Clock;
  readonly timer: Timer;
  /** `request.timeout.ms` */
  readonly timeoutMs: number;
}

const RETRY_MS = 50;
const PRINCIPAL_VERSION = 0;
const VERSION_BYTES = 2;
const BROKER_DENIED = 'The broker may not forward requests to the controller, because it lacks ClusterAction.';

/** The client on whose behalf a request is forwarded. The controller checks this client's ACLs and quotas. */
export type ForwardedClient = Pick<RequestContext, 'clientId' | 'correlationId'> & {
  readonly connection: Pick<
    RequestContext['connection'],
    'principal' | 'clientAddress' | 'isTokenAuthenticated' | 'isOwner'
  >;
};

export class ForwardedRequests implements Forwarding {
  readonly #options: ForwardedRequestsOptions;

  constructor(options: ForwardedRequestsOptions) {
    this.#options = options;
  }

  async atActiveController<T>(
    routes: { readonly here: (controller: Controller) => Promise<T>; readonly elsewhere: () => Promise<T> },
    timeoutMs = this.#options.timeoutMs,
  ): Promise<T> {
    const { channel, clock, timer } = this.#options;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    for (;;) {
      const { local } = channel;
      try {
        return await (local === null ? routes.elsewhere() : routes.here(local));
      } catch (error) {
        if (!(error instanceof KafkaError) || error.error !== 'NOT_CONTROLLER') throw error;
      }
      if (clock.monotonicMs() >= deadlineMs || channel.isClosed) throw new KafkaError('REQUEST_TIMED_OUT');
      await sleep(timer, RETRY_MS);
    }
  }

  async forward<Req extends MessageSchema, Res extends MessageSchema>(
    exchange: Exchange<Req, Res>,
    body: ValueOf<Req>,
    context: RequestContext,
  ): Promise<InputOf<Res>> {
    // The cast is safe: a decoded request can be encoded again, because absent fields hold their defaults.
    const response = await this.ask(exchange, context.apiVersion, body as unknown as InputOf<Req>, context);
    // This cast is safe too, because a decoded response has every field that the encoder requires.
    return response as unknown as InputOf<Res>;
  }

  /** Like `forward`, but for a request that the broker builds itself on behalf of a client. */
  async ask<Req extends MessageSchema, Res extends MessageSchema>(
    exchange: Exchange<Req, Res>,
    apiVersion: number,
    body: InputOf<Req>,
    { clientId, correlationId, connection }: ForwardedClient,
  ): Promise<ValueOf<Res>> {
    // The controller does not know the broker's owner, so the broker sends the request under its own principal.
    if (connection.isOwner === true) return this.askAsBroker(exchange, body, { min: apiVersion, max: apiVersion });
    const response = await this.#send({
      requestData: encodeRequest(exchange.request, { apiVersion, clientId, correlationId }, body),
      requestPrincipal: encodePrincipal(connection),
      clientHostAddress: encodeAddress(connection.clientAddress),
    });
    return decodeResponse(exchange, apiVersion, response);
  }

  /**
   * Sends a request without an Envelope, so that the controller authorizes the principal of this broker's connection.
   * Rejects with NOT_CONTROLLER if the active controller is unknown or unreachable.
   */
  async askAsBroker<Req extends MessageSchema, Res extends MessageSchema>(
    exchange: Exchange<Req, Res>,
    body: InputOf<Req>,
    versions?: VersionRange,
  ): Promise<ValueOf<Res>> {
    const options = versions === undefined ? { body } : { body, versions };
    const response = await this.#options.channel.send(exchange, options).catch((error: unknown) => {
      throw error instanceof KafkaError ? error : new KafkaError('NOT_CONTROLLER');
    });
    return response.body;
  }

  async #send(body: InputOf<typeof envelopeRequest>): Promise<Buffer> {
    const exchange = { request: envelopeRequest, response: envelopeResponse };
    const { errorCode, responseData } = await this.askAsBroker(exchange, body);
    const error = errorName(errorCode);
    // This error means that the broker itself is not authorized. It is not passed on, because the client would conclude
    // that its own ACLs are missing.
    if (error === 'CLUSTER_AUTHORIZATION_FAILED') throw new KafkaError('UNKNOWN_SERVER_ERROR', BROKER_DENIED);
    if (error !== 'NONE') throw new KafkaError(error);
    if (responseData === null) throw new KafkaError('UNKNOWN_SERVER_ERROR');
    return responseData;
  }
}

/** Serializes a principal as Apache Kafka's brokers do: an int16 version, followed by the message. */
function encodePrincipal({ principal, isTokenAuthenticated }: ForwardedClient['connection']): Buffer {
  const colon = principal.indexOf(':');
  const [type, name] = [principal.slice(0, colon), principal.slice(colon + 1)];
  const version = Buffer.alloc(VERSION_BYTES);
  version.writeInt16BE(PRINCIPAL_VERSION);
  const tokenAuthenticated = isTokenAuthenticated === true;
  const message = encode(defaultPrincipalData, PRINCIPAL_VERSION, { type, name, tokenAuthenticated });
  return Buffer.concat([version, message]);
}

function encodeAddress(address: string): Buffer {
  // An IPv4 address may be in IPv4-mapped IPv6 form (`::ffff:127.0.0.1`).
  const ipv4 = /^(?:::ffff:)?(\d+\.\d+\.\d+\.\d+)$/.exec(address)?.[1];
  if (ipv4 !== undefined) return Buffer.from(ipv4.split('.').map(Number));
  const groups = ipv6Groups(address.split('%')[0]!);
  return groups === null ? Buffer.alloc(16) : bytesOfGroups(groups);
}
