/**
 * Guards the HTTP ports against DNS rebinding. With it, a web page reaches a loopback port under the page's own host
 * name, and the browser treats the port as the same origin.
 */
import { literalAddress } from './host-lookup.ts';

export const ALLOWED_HOSTS_SETTING = 'ottla.http.allowed.hosts';

/** Returns the name in a Host header, in lower case and without its port. Returns null if the header is not valid. */
export function hostNameOf(header: string): string | null {
  return /^(\[[^\]]+\]|[^:]+)(:\d{1,5})?$/.exec(header.toLowerCase())?.[1] ?? null;
}

/** `ownNames` must be in lower case. */
export function isOwnHost(name: string, ownNames: ReadonlySet<string>): boolean {
  return name === 'localhost' || ownNames.has(name) || literalAddress(name) !== null;
}
