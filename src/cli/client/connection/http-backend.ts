/** Calls Ottla's HTTP API with the CA, the client certificate and the login of the Kafka connection. */
import { errorMessage } from '../../../base/error-text.ts';
import { systemTimer } from '../../../base/system.ts';
import type { Endpoint } from '../../../config/listeners.ts';
import type { ClientSession } from '../../../toolkit/client/client-session.ts';
import { ApiClient, InterruptedCallError } from '../../../toolkit/control-api/remote/api-client.ts';
import type { HttpTarget } from '../../../toolkit/control-api/remote/http-request.ts';
import { remoteBackend } from '../../../toolkit/control-api/remote/remote-backend.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { Backend } from '../../../toolkit/public/operations.ts';
import { type ClientProperties, maySendPassword } from './client-properties.ts';
import { httpHints } from './connection-advice.ts';

export interface HttpBackendOptions {
  readonly bootstrap: readonly Endpoint[];
  readonly properties: ClientProperties;
  readonly session: ClientSession;
}

export function httpBackend(options: HttpBackendOptions): Backend {
  const { session } = options;
  const backend = undiagnosedBackend(options);
  return async (name, input) => withKafkaDiagnosis(session, backend(name, input, session.signal));
}

/** Repeats a call while the broker restarts. It is for calls that only read, after one has proved the settings. */
export function retryingBackend(options: HttpBackendOptions): Backend {
  const { client, signal } = options.session;
  const backend = undiagnosedBackend(options);
  const asRetriable = (cause: unknown): never => {
    const isStopping = cause instanceof TestkitError && cause.code === 'OTTLA_NOT_RUNNING';
    throw isStopping ? new TestkitError('OTTLA_UNREACHABLE', cause.message, { cause }) : cause;
  };
  return (name, input) => client.retrying(() => backend(name, input, signal).catch(asRetriable));
}

function undiagnosedBackend(options: HttpBackendOptions): Backend {
  const { control } = options.properties;
  return remoteBackend(
    control ? new ApiClient({ ...control, timer: systemTimer, warn: options.session.warn }) : brokerApiClient(options),
  );
}

export function brokerApiClient({ bootstrap, properties, session }: HttpBackendOptions): ApiClient {
  return new ApiClient({
    addresses: bootstrap,
    tls: properties.tls ?? undefined,
    login: brokerLogin(properties, bootstrap),
    tokens: brokerTokens(properties),
    timer: systemTimer,
    warn: session.warn,
    hints: httpHints(properties),
  });
}

export function brokerTokens(properties: ClientProperties): (() => Promise<string>) | undefined {
  const tokens = properties.sasl?.logins[0]?.tokens;
  const refuse = (cause: unknown): never => {
    throw new TestkitError('OTTLA_NOT_AUTHENTICATED', `Cannot get a token: ${errorMessage(cause)}`, { cause });
  };
  return tokens && (() => tokens().catch(refuse));
}

export function brokerLogin(properties: ClientProperties, addresses: readonly Endpoint[]): HttpTarget['login'] {
  return addresses.every((address) => maySendPassword(properties, address)) ? properties.sasl?.credential : undefined;
}

/**
 * HTTP shares the Kafka port and its settings. If those are wrong, a Kafka request aborts the session with the same
 * explanation that the other commands give.
 */
export async function withKafkaDiagnosis<Result>(session: ClientSession, call: Promise<Result>): Promise<Result> {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
    if (error.code !== 'OTTLA_UNREACHABLE' && error.code !== 'OTTLA_NOT_AUTHENTICATED') throw error;
    if (!(error instanceof InterruptedCallError)) await session.client.metadata([]).catch(() => null);
    throw session.signal.aborted ? session.signal.reason : error;
  }
}
