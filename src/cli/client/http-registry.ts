/**
 * Calls a schema registry over HTTP. The broker's password goes only to a bootstrap address, and redirects are not
 * followed, because they could lead a login to another host.
 */
import { systemTimer } from '../../base/system.ts';
import { formatEndpoint, isLoopback } from '../../config/listeners.ts';
import { httpsClientTls, tlsErrorText } from '../../net/tls-context.ts';
import type {
  RegistryRequest,
  RegistryResponse,
  RegistryTransport,
} from '../../toolkit/client/schemas/registry-transport.ts';
import {
  type HttpCall,
  type HttpFailure,
  type HttpResponse,
  type HttpTarget,
  sendHttp,
} from '../../toolkit/control-api/remote/http-request.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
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
export async function mayHaveSubjects({ url, properties, bootstrap, session }: HttpRegistryOptions): Promise<boolean> {
  if ((url ?? properties.registry.url) !== null) return true;
  if (!bootstrap.every(({ host }) => isLoopback(host))) return false;
  // ACLs usually hide the registry's topic from a user.
  if (properties.sasl?.credential !== undefined) return true;
  return (await session.client.metadata(null)).topics.some(({ name }) => name === '_schemas');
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
  /** The instance that responded last comes first. */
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
        ordered = [...new Set([location, ...locations])];
        if (!isMissingRoute(result)) {
          const response = responseOf(location, target, result);
          isRegistry = true;
          return response;
        }
        // The callers do without a route that an older registry lacks, but a wrong URL must not pass for such a registry.
        isRegistry ||= await listsSubjects(target, { ...callOf(PROBE, options), path: location.prefix + PROBE.url });
        if (isRegistry) return { status: result.status, body: result.body.toString() };
        throw noRegistry(location, result);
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
function registryError({ status, body }: HttpResponse): RegistryResponse | null {
  const text = body.toString();
  return status !== 401 && /^\s*\{/.test(text) && text.includes('"error_code"') ? { status, body: text } : null;
}

function isMissingRoute({ status, body }: HttpResponse): boolean {
  return (status === 404 || status === 405) && !/"error_code"\s*:\s*\d{5}/.test(body.toString());
}

async function listsSubjects(target: HttpTarget, call: HttpCall): Promise<boolean> {
  const result = await sendHttp(target, call);
  return 'status' in result && result.status === 200;
}

function responseOf(location: RegistryLocation, { login }: HttpTarget, response: HttpResponse): RegistryResponse {
  const { status, body } = response;
  const text = body.toString();
  const isSuccess = status >= 200 && status < 300;
  const known = isSuccess && !/^\s*</.test(text) ? { status, body: text } : registryError(response);
  if (known !== null) return known;
  const registry = `The registry at ${location.origin}`;
  if (status === 401) {
    const problem = login === undefined ? 'requires a login' : 'refused the login';
    const advice = 'Give it as USER:PASSWORD@ in the URL, or as basic.auth.user.info in --command-config.';
    throw new TestkitError('OTTLA_NOT_AUTHENTICATED', `${registry} ${problem}. ${advice}`);
  }
  if (status === 403) throw new TestkitError('OTTLA_NOT_AUTHORIZED', `${registry} denied the request (status 403).`);
  throw noRegistry(location, response);
}

function noRegistry({ origin }: RegistryLocation, { status }: HttpResponse): TestkitError {
  const advice = status >= 300 && status < 400 ? 'Give the URL that it redirects to.' : 'Check the URL and its path.';
  return new TestkitError(
    'OTTLA_UNREACHABLE',
    `No schema registry responds at ${origin} (status ${status}). ${advice}`,
  );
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
