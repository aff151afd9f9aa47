/** Decides which registry a command calls, and with which login. No message here quotes a URL, which may hold a password. */
import type { Endpoint } from '../../../config/listeners.ts';
import type { HttpTarget } from '../../../toolkit/control-api/remote/http-request.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { ClientProperties } from './client-properties.ts';

export interface RegistryLocation {
  /** The scheme, the host and the port, for messages. */
  readonly origin: string;
  readonly isHttps: boolean;
  readonly address: Endpoint;
  /** The path before the registry's routes, without a slash at its end. */
  readonly prefix: string;
  readonly login: HttpTarget['login'];
}

/** Returns the instances of the registry, or none if the broker's own is meant. `flag` is the value of `--registry`. */
export function registryLocations(flag: string | null, { path, registry }: ClientProperties): RegistryLocation[] {
  const inFile = registry.url === null ? null : urlsIn(registry.url);
  const urls = flag === null ? inFile : urlsIn(flag);
  if (urls === null) {
    if (flag === null && registry.url === null) return [];
    const message = 'must be an HTTP or HTTPS URL without a query, such as http://localhost:8081.';
    const advice = 'In a password, write special characters as percent escapes.';
    const name = flag === null ? `schema.registry.url in ${path}` : '--registry';
    throw new TestkitError('OTTLA_INVALID_CONFIG', `${name} ${message} ${advice}`);
  }
  return urls.map((url) => {
    // The login of a file that names a registry is meant for that registry alone.
    const isForUrl = registry.url === null || inFile?.some(({ origin }) => origin === url.origin) === true;
    const isHttps = url.protocol === 'https:';
    return {
      origin: url.origin,
      isHttps,
      address: { host: url.hostname.replace(/^\[(.*)\]$/, '$1'), port: Number(url.port || (isHttps ? 443 : 80)) },
      prefix: url.pathname.replace(/(?<!\/)\/+$/, ''),
      login: loginIn(url) ?? (isForUrl ? loginOf(registry.userInfo) : undefined),
    };
  });
}

/** Returns null if an entry of the comma-separated list is not valid. A password may contain a comma. */
function urlsIn(list: string): URL[] | null {
  const texts = list.split(/,(?= *https?:\/\/)/i).map((text) => text.trim());
  if (!texts.every((text) => /^https?:\/\/[^?#]+$/i.test(text) && URL.canParse(text))) return null;
  const urls = texts.map((text) => new URL(text));
  // A slash in a password would make the user a host name, and the rest of the password a path.
  return urls.some(({ pathname }) => pathname.includes('@')) ? null : urls;
}

function loginIn({ username, password }: URL): HttpTarget['login'] {
  // Unlike decodeURIComponent, this keeps a percent sign that begins no escape.
  const { unescape: decode } = process.getBuiltinModule('node:querystring');
  return username === '' ? undefined : { username: decode(username), password: decode(password) };
}

function loginOf(userInfo: string | null): HttpTarget['login'] {
  if (userInfo === null) return undefined;
  const [username, ...rest] = userInfo.split(':');
  return { username: username!, password: rest.join(':') };
}
