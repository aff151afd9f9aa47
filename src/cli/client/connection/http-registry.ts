/**
 * Calls a schema registry over HTTP. The broker's password goes only to a bootstrap address, and redirects are not
 * followed, because they could lead a login to another host.
 */
import { REGISTRY_FEATURE } from '../../../base/client-traits.ts';
import { systemClock, systemTimer } from '../../../base/system.ts';
import { formatEndpoint } from '../../../config/listeners.ts';
import { httpsClientTls, tlsErrorText } from '../../../net/tls-context.ts';
import { isTransient, StatusError } from '../../../toolkit/client/schemas/registry-api.ts';
import {
  LACKS_REFERENCE_HEADER,
  type RegistryRequest,
  type RegistryResponse,
  type RegistryTransport,
} from '../../../toolkit/client/schemas/registry-transport.ts';
import {
  type HttpCall,
  type HttpFailure,
  type HttpResponse,
  type HttpTarget,
  sendHttp,
} from '../../../toolkit/control-api/remote/http-request.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { hasFeature } from './broker-features.ts';
import {
  brokerApiClient,
  brokerLogin,
  brokerTokens,
  type HttpBackendOptions,
  withKafkaDiagnosis,
} from './http-backend.ts';
import { type RegistryLocation, registryLocations } from './registry-settings.ts';

export interface HttpRegistryOptions extends HttpBackendOptions {
  /** The value of `--registry`. */
  readonly url: string | null;
}

export const RESPONSE_BYTES_MAX = 64 * 1024 * 1024;
const TIMEOUT_MS = 60_000;
const PROBE: RegistryRequest = { method: 'GET', url: '/subjects?limit=1' };
const NO_STORES = { keyPem: null, chainPem: [], trustedPem: null };

/** The properties of the registry are checked at the first call, so they cannot fail a command that does not use them. */
export function httpRegistry(options: HttpRegistryOptions): RegistryTransport {
  const open = (): RegistryTransport => {
    const locations = registryLocations(options.url, options.properties);
    return locations.length === 0 ? brokerRegistry(options) : otherRegistry(locations, options);
  };
  let transport = options.url === null ? null : open();
  return async (request) => {
    transport ??= open();
    return transport(request);
  };
}

/** Apache Kafka logs an HTTP request as invalid, so a lookup that the user did not request needs a sign of a registry. */
export async function mayHaveSubjects({ url, properties, session }: HttpRegistryOptions): Promise<boolean> {
  const named = url ?? properties.registry.url;
  // Such a registry exists only in the JVM of a test.
  if (named !== null) return !named.startsWith('mock://');
  return hasFeature(session.client, REGISTRY_FEATURE);
}

function brokerRegistry(options: HttpRegistryOptions): RegistryTransport {
  const client = brokerApiClient(options);
  return async (request) => {
    const decode = (body: Buffer): RegistryResponse => ({ status: 200, body: body.toString() });
    const call = { ...callOf(request, options), decode, decodeFailure: registryError };
    return withKafkaDiagnosis(options.session, client.call(call)).catch((error: unknown) => {
      // Only a listener that speaks no HTTP at all gives this error a cause.
      if (!(error instanceof TestkitError && error.code === 'OTTLA_NOT_ENABLED' && 'cause' in error)) throw error;
      const where = options.bootstrap.map(formatEndpoint).join(', ');
      const advice = 'Give the URL of one with --registry, or with schema.registry.url in --command-config.';
      throw new TestkitError(error.code, `The broker at ${where} has no schema registry. ${advice}`, { cause: error });
    });
  };
}

function otherRegistry(locations: readonly RegistryLocation[], options: HttpRegistryOptions): RegistryTransport {
  /** The instance that responded last comes first, unless it failed. */
  let ordered = locations;
  let isRegistry = false;
  const targets = new Map<RegistryLocation, HttpTarget>();
  return async (request) => {
    const call = callOf(request, options);
    const problems: string[] = [];
    for (const location of ordered) {
      const target = targets.get(location) ?? (await targetOf(location, options));
      targets.set(location, target);
      const result = await sendHttp(target, { ...call, path: location.prefix + call.path });
      options.session.signal.throwIfAborted();
      if (!('error' in result)) {
        const others = ordered.filter((each) => each !== location);
        ordered = result.status >= 500 ? [...others, location] : [location, ...others];
        if (!isMissingRoute(result)) {
          const response = responseOf(location, target, result, isRegistry);
          isRegistry ||= !isTransient(response.status);
          return response;
        }
        // The callers do without a route that an older registry lacks, but a wrong URL must not pass for such a registry.
        isRegistry ||= await listsSubjects(target, { ...callOf(PROBE, options), path: location.prefix + PROBE.url });
        if (isRegistry) return decoded(result);
        throw unexpected(location, decoded(result), false);
      }
      problems.push(problemOf(location, result));
      if (result.phase === 'sent' && !call.isReadOnly) break;
    }
    throw new TestkitError('OTTLA_UNREACHABLE', problems.join(' '));
  };
}

function callOf({ method, url, body }: RegistryRequest, { session }: HttpRegistryOptions) {
  // A registration or a setting may be repeated, because the second one changes nothing.
  const isReadOnly = method !== 'DELETE';
  const limits = { timeoutMs: TIMEOUT_MS, responseBytesMax: RESPONSE_BYTES_MAX };
  return { method, path: url, body, isReadOnly, signal: session.signal, ...limits } satisfies HttpCall;
}

async function targetOf(location: RegistryLocation, options: HttpRegistryOptions): Promise<HttpTarget> {
  const { address, isHttps } = location;
  const { bootstrap, properties } = options;
  const onHost = bootstrap.filter(({ host }) => host.toLowerCase() === address.host);
  const isBroker = onHost.some(({ port }) => port === address.port) && isHttps === (properties.tls !== null);
  const login = location.login ?? (isBroker ? brokerLogin(properties, [address]) : undefined);
  const tokens = isBroker && login === undefined ? brokerTokens(properties) : undefined;
  const target = { address, login, ...(tokens && { token: await tokens() }), timer: systemTimer, isForeign: !isBroker };
  if (!isHttps) return target;
  const tls = (await properties.registry.loadTls()) ?? (onHost.length > 0 ? properties.tls : null);
  return { ...target, tls: tls ?? httpsClientTls(NO_STORES, false) };
}

/** Returns null for a failure that does not come from the registry's own code, and for a refused login. */
function registryError(result: HttpResponse): RegistryResponse | null {
  const response = decoded(result);
  const { status, body } = response;
  return status !== 401 && /^\s*\{/.test(body) && body.includes('"error_code"') ? response : null;
}

/** Retry-After holds seconds, or a date on the server's clock. */
function decoded({ status, body, headers = {} }: HttpResponse): RegistryResponse {
  const wait = String(headers['retry-after']);
  const nowMs = Date.parse(String(headers['date'])) || systemClock.nowMs();
  const retryAfterMs = Number.isNaN(Number(wait)) ? Date.parse(wait) - nowMs : 1000 * Number(wait);
  return {
    status,
    body: body.toString(),
    ...(retryAfterMs > 0 && { retryAfterMs }),
    ...(LACKS_REFERENCE_HEADER in headers && { flaw: { lacksReference: true } }),
  };
}

function isMissingRoute({ status, body }: HttpResponse): boolean {
  return (status === 404 || status === 405) && !/"error_code"\s*:\s*\d{5}/.test(body.toString());
}

async function listsSubjects(target: HttpTarget, call: HttpCall): Promise<boolean> {
  const result = await sendHttp(target, call);
  return 'status' in result && result.status === 200;
}

function responseOf(
  location: RegistryLocation,
  { login }: HttpTarget,
  result: HttpResponse,
  isRegistry: boolean,
): RegistryResponse {
  const response = decoded(result);
  const { status, body } = response;
  const isSuccess = status >= 200 && status < 300;
  const known = isSuccess && !/^\s*</.test(body) ? response : registryError(result);
  if (known !== null) return known;
  const registry = `The registry at ${location.origin}`;
  if (status === 401) {
    const problem = login === undefined ? 'requires a login' : 'refused the login';
    const advice = 'Give it as USER:PASSWORD@ in the URL, or as basic.auth.user.info in --command-config.';
    throw new StatusError('OTTLA_NOT_AUTHENTICATED', `${registry} ${problem}. ${advice}`, response);
  }
  if (status !== 403) throw unexpected(location, response, isRegistry);
  throw new StatusError('OTTLA_NOT_AUTHORIZED', `${registry} denied the request (status 403).`, response);
}

function unexpected({ origin }: RegistryLocation, response: RegistryResponse, isRegistry: boolean): StatusError {
  const { status } = response;
  const error = (problem: string, advice: string): StatusError =>
    new StatusError('OTTLA_UNREACHABLE', `${problem} (status ${status}). ${advice}`, response);
  const registry = `The registry at ${origin}`;
  if (status === 429) return error(`${registry} limits the rate of requests`, 'Try again later.');
  if (isTransient(status)) return error(`${registry} is unavailable`, 'Try again later.');
  if (isRegistry) return error(`${registry} sent an unexpected response`, "Check its log, and any proxy's.");
  const path = 'Check the URL and its path, which is /apis/ccompat/v7 for Apicurio.';
  const advice = status >= 300 && status < 400 ? 'Give the URL that it redirects to.' : path;
  return error(`No schema registry responds at ${origin}`, advice);
}

function problemOf({ origin, isHttps }: RegistryLocation, { error, phase }: HttpFailure): string {
  if (error.code === 'ECONNREFUSED') return `Nothing is listening at ${origin}. Check the URL of the registry.`;
  const problem = `Cannot call the registry at ${origin}: ${tlsErrorText(error) || error.code}.`;
  if (phase === 'handshake' && isHttps) {
    return `${problem} Check that it uses HTTPS, and set schema.registry.ssl.truststore.* in --command-config for a private CA.`;
  }
  const isClosed = error.code === 'ECONNRESET' || error.code?.startsWith('HPE_') === true;
  return isClosed && !isHttps ? `${problem} If it uses TLS, begin the URL with https.` : problem;
}
