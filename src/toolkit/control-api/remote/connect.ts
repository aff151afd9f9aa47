/** Checks the arguments of `connect()`, and makes its first call. */
import type { Clock, Timer } from '../../../base/clock.ts';
import { quoted } from '../../../base/phrases.ts';
import { type Endpoint, formatEndpoint, parseEndpoint } from '../../../config/listeners.ts';
import { type ClientTls, newTlsContext, tlsErrorText } from '../../../net/tls-context.ts';
import { fieldSuggestion } from '../../client/checked-input.ts';
import { TestkitError } from '../../public/errors.ts';
import { namingPauses } from '../../public/paused-calls.ts';
import { type ConnectOptions, RemoteBroker } from '../../public/remote.ts';
import { ApiClient, type ApiClientOptions } from './api-client.ts';
import { enclosingBroker } from './enclosing-broker.ts';
import { withFunctionFilters } from './function-filter.ts';
import { remoteBackend } from './remote-backend.ts';

const OPTION_NAMES = ['tls', 'ca', 'cert', 'key', 'username', 'password', 'token'] satisfies (keyof ConnectOptions)[];

export async function connectTo(
  bootstrap: string | readonly string[] | undefined,
  options: ConnectOptions,
  { clock, timer, environment = {} }: { clock: Clock; timer: Timer; environment?: NodeJS.ProcessEnv },
): Promise<RemoteBroker> {
  const entries = entriesOf(bootstrap === undefined ? environment['OTTLA_BOOTSTRAP'] || null : bootstrap);
  const addresses = entries.map(addressOf);
  if (typeof options !== 'object' || options === null) throw invalid('the options must be an object.');
  const unknown = Object.keys(options).find((name) => !(OPTION_NAMES as string[]).includes(name));
  if (unknown !== undefined)
    throw invalid(`there is no option ${quoted(unknown)}.${fieldSuggestion(unknown, OPTION_NAMES)}`);
  const enclosing = bootstrap === undefined ? enclosingBroker(environment) : null;
  const tls = tlsOf(withScheme({ ca: enclosing?.client.caCertificate ?? null, ...options }, entries));
  const login = loginOf(options);
  const tokens = tokensOf(options);
  // A caller that names an identity must get its permissions, and not the owner's.
  const control = (login ?? tokens) === undefined && options.cert === undefined ? enclosing?.control : undefined;
  const client = new ApiClient({ ...(control ?? { addresses, tls, login, tokens }), timer });
  const { clusterId } = await client.index();
  const bootstrapServers = addresses.map(formatEndpoint).join(',');
  return new RemoteBroker(namingPauses(withFunctionFilters(remoteBackend(client), clock), clock, timer), {
    bootstrapServers,
    clusterId,
    schemaRegistryUrl: enclosing?.schemaRegistryUrl ?? client.origin,
  });
}

function entriesOf(bootstrap: unknown): string[] {
  const lists: unknown[] = [bootstrap].flat();
  if (lists.length === 0 || !lists.every((list) => typeof list === 'string')) {
    throw invalid(
      "the first argument must be the broker's address, such as 'localhost:9092', or a list of addresses. It is optional only if OTTLA_BOOTSTRAP is set, as it is inside 'ottla run'.",
    );
  }
  return lists.flatMap((list) => list.split(',')).map((entry) => entry.trim());
}

function addressOf(entry: string): Endpoint {
  const hostAndPort = entry.replace(/^https?:\/\/(.*?)(\/api\/v1)?\/?$/i, '$1');
  // The entry is not quoted, because a URL may hold a password.
  if (/[/@?#]/.test(hostAndPort)) {
    throw invalid(
      "an address must be host:port or an HTTP URL such as 'http://localhost:9092', and not a URL with a login, a path or another scheme.",
    );
  }
  const address = parseEndpoint(hostAndPort);
  if (address !== null && address.host !== '' && address.port > 0 && address.port <= 65_535) return address;
  throw invalid(`the address ${quoted(entry)} must be host:port, such as 'localhost:9092'.`);
}

/** An https URL implies `tls`. A contradiction is refused, so that a password is never sent unencrypted by mistake. */
function withScheme(options: ConnectOptions, entries: readonly string[]): ConnectOptions {
  const uses = (scheme: string): boolean => entries.some((entry) => entry.toLowerCase().startsWith(`${scheme}://`));
  if (uses('https') && options.tls === false) throw invalid('an https URL cannot be combined with tls: false.');
  const result = uses('https') ? { ...options, tls: options.tls ?? true } : options;
  if (uses('http') && (result.tls || result.ca || result.cert)) {
    throw invalid('an http URL cannot be combined with https, tls, ca or cert. Use https for every address.');
  }
  return result;
}

/** No message shows a value, because it could be a key or a password. */
function tlsOf({ tls, ca, cert, key }: ConnectOptions): ClientTls | undefined {
  if (tls !== undefined && typeof tls !== 'boolean') {
    throw invalid('tls must be true or false. Pass ca, cert and key next to it.');
  }
  const given = Object.entries({ ca: ca ?? undefined, cert, key }).filter(([, pem]) => pem !== undefined);
  for (const [name, pem] of given) {
    if (tls === false) throw invalid(`${name} cannot be combined with tls: false.`);
    if (!String(pem).includes('-----BEGIN ')) throw invalid(`${name} must be the content of a PEM file, not its path.`);
  }
  if ((cert === undefined) !== (key === undefined)) throw invalid('cert and key must be given together.');
  if (tls !== true && given.length === 0) return undefined;
  try {
    const material = {
      keyPem: key?.toString() ?? null,
      chainPem: [String(cert ?? '')],
      trustedPem: ca ? [String(ca)] : null,
    };
    const context = newTlsContext(material, { ciphers: null, minVersion: 'TLSv1.2', maxVersion: 'TLSv1.3' });
    return { context, verifiesHostName: true };
  } catch (error) {
    throw invalid(`ca, cert or key cannot be used: ${tlsErrorText(error as Error)}.`);
  }
}

function loginOf({ username, password }: ConnectOptions): ApiClientOptions['login'] {
  if (username === undefined && password === undefined) return undefined;
  if (typeof username !== 'string' || typeof password !== 'string') {
    throw invalid('username and password must be given together, as strings.');
  }
  if (username.includes(':')) throw invalid('HTTP Basic authentication does not allow a colon in username.');
  return { username, password };
}

function tokensOf({ token, username }: ConnectOptions): ApiClientOptions['tokens'] {
  if (token === undefined) return undefined;
  if (username !== undefined) throw invalid('token cannot be combined with username and password.');
  return async () => {
    const value: unknown = typeof token === 'function' ? await token() : token;
    if (typeof value === 'string' && /^[!-~]+$/.test(value.trim())) return value.trim();
    throw invalid('token must be the access token as a string, without "Bearer", or a function that returns it.');
  };
}

function invalid(problem: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', `connect: ${problem}`);
}
