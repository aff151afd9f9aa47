/**
 * Finds out why a client cannot reach a cluster. A broker closes the connection without a word if the client lacks TLS
 * or a login, so the cause is found with further requests, none of which contains a secret.
 */

import { BLOCKED_BROKER_HINT } from '../../../base/event-loop-pauses.ts';
import { systemClock, systemTimer } from '../../../base/system.ts';
import { type Endpoint, formatEndpoint, isLoopback } from '../../../config/listeners.ts';
import { waitUntilServing } from '../../../net/wait-until-serving.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { errorName } from '../../../wire/errors.ts';
import type { NodeClient, NodeUnavailableError } from '../../../wire/node-client.ts';
import { metadataRequest, metadataResponse } from '../../../wire/schema/metadata.ts';
import { saslHandshakeRequest, saslHandshakeResponse } from '../../../wire/schema/sasl-handshake.ts';
import type { ClientFailure } from './client-sockets.ts';
import {
  type AdvisedClient,
  addressAdvice,
  missingLoginAdvice,
  noListenerAdvice,
  refusedCertificateAdvice,
  refusedLoginAdvice,
  tlsSwitchAdvice,
  untrustedBrokerAdvice,
} from './connection-advice.ts';

/** The system error codes for a host that cannot be resolved or reached. Node.js puts them in its messages. */
const NO_ROUTE_CODES = /ENOTFOUND|EAI_AGAIN|UNREACH/;

export interface Probes {
  readonly properties: AdvisedClient;
  /** Returns a connection with the TLS and SASL settings of the command. */
  configured(address: Endpoint): NodeClient;
  plaintext(address: Endpoint): NodeClient;
}

export interface FailedAddress {
  readonly address: Endpoint;
  readonly error: NodeUnavailableError;
  readonly security: ClientFailure | null;
}

/** Explains why no bootstrap address responded. Returns null if the failure seems to be temporary. */
export async function bootstrapProblem(
  probes: Probes,
  failures: readonly FailedAddress[],
): Promise<TestkitError | null> {
  const { properties } = probes;
  const { tls, sasl } = properties;
  const checkAddress = addressAdvice(properties);

  const failure = failures.find(({ security }) => security !== null) ?? failures.find(({ error }) => !error.isRefused);
  if (failure === undefined) {
    const addresses = failures.map(({ address }) => formatEndpoint(address)).join(', ');
    return unreachable(`Nothing is listening at ${addresses}. ${await noListenerAdvice(properties)}`);
  }

  const { address, security } = failure;
  const broker = `The broker at ${formatEndpoint(address)}`;
  if (security?.layer === 'sasl') {
    const advice = refusedLoginAdvice(properties, security);
    return new TestkitError('OTTLA_NOT_AUTHENTICATED', `${broker} refused the login. ${reasonOf(failure)}. ${advice}`);
  }

  const mayBeBlocked = failure.error.isConnectTimeout && isLoopback(address.host);
  const remedy = mayBeBlocked
    ? `${BLOCKED_BROKER_HINT} Another program may also have this port. ${checkAddress}`
    : checkAddress;
  const noResponse = unreachable(
    `No Kafka broker responds at ${formatEndpoint(address)}: ${reasonOf(failure)}. ${remedy}`,
  );
  if (failure.error.isConnectTimeout || NO_ROUTE_CODES.test(failure.error.reason)) return noResponse;

  if (security === null && (await succeeds(probes.configured(address).versions()))) {
    const mechanisms = sasl === null ? await saslMechanismsOf(probes.configured(address)) : null;
    if (mechanisms === null) return null;
    const advice = missingLoginAdvice(properties);
    return new TestkitError(
      'OTTLA_NOT_AUTHENTICATED',
      `${broker} requires a login (${mechanisms.join(', ')}). ${advice}`,
    );
  }

  if (tls === null) {
    const options = { ...address, triesTlsFirst: true, timeoutMs: 0, clock: systemClock, timer: systemTimer };
    if (!(await succeeds(waitUntilServing(options)))) return noResponse;
    return unreachable(`${broker} requires TLS. ${tlsSwitchAdvice(properties)}`);
  }
  if (await succeeds(probes.plaintext(address).versions())) {
    return unreachable(`${broker} does not use TLS. ${tlsSwitchAdvice(properties)}`);
  }

  if (security === null) return noResponse;
  const isClientRejected = security.isServerAlert === true;
  return new TestkitError(
    isClientRejected ? 'OTTLA_NOT_AUTHENTICATED' : 'OTTLA_UNREACHABLE',
    `Cannot connect to ${formatEndpoint(address)}. ${reasonOf(failure)}. ` +
      (isClientRejected ? refusedCertificateAdvice(properties) : untrustedBrokerAdvice(properties)),
    { cause: security.reason },
  );
}

/**
 * Reports a cluster that responds at `responding` but at none of its advertised addresses. Returns null if any of them
 * can be reached, because the failure then means only that one broker is down.
 */
export async function advertisedProblem(
  probes: Probes,
  responding: Endpoint,
  failure: FailedAddress,
): Promise<TestkitError | null> {
  const failed = formatEndpoint(failure.address);
  if (failed === formatEndpoint(responding)) return null;
  const metadata = await probes
    .configured(responding)
    .send({ request: metadataRequest, response: metadataResponse }, { body: { topics: [] } })
    .catch(() => null);
  if (metadata === null) return null;
  const hasTimedOut = failure.error.isConnectTimeout;
  const candidates = metadata.body.brokers.filter((broker) => !hasTimedOut || formatEndpoint(broker) !== failed);
  if (await succeeds(Promise.any(candidates.map((broker) => probes.configured(broker).versions())))) return null;
  if (failure.security?.isPlainWithheld === true) return bootstrapProblem(probes, [failure]);
  return unreachable(
    `The broker at ${formatEndpoint(responding)} tells clients to connect to ${failed}, which cannot be reached: ` +
      `${reasonOf(failure)}. Correct advertised.listeners on the broker, or start Ottla with --advertise ` +
      `${formatEndpoint(responding)}.`,
  );
}

/** Returns the mechanisms of a SASL listener, which lists them when it rejects one. Returns null for other listeners. */
async function saslMechanismsOf(connection: NodeClient): Promise<readonly string[] | null> {
  const response = await connection
    .send({ request: saslHandshakeRequest, response: saslHandshakeResponse }, { body: { mechanism: 'NONE' } })
    .catch(() => null);
  return response !== null && errorName(response.body.errorCode) === 'UNSUPPORTED_SASL_MECHANISM'
    ? response.body.mechanisms
    : null;
}

function reasonOf({ error, security }: FailedAddress): string {
  if (error.isRefused) return 'the connection was refused';
  return (security?.reason ?? error.reason).replace(/\.$/, '');
}

function unreachable(message: string): TestkitError {
  return new TestkitError('OTTLA_UNREACHABLE', message);
}

function succeeds(promise: Promise<unknown>): Promise<boolean> {
  return promise.then(
    () => true,
    () => false,
  );
}
