/** Resolves host names with the operating system's resolver. */
import { promises as dns } from 'node:dns';
import { isIPv4, isIPv6, type LookupFunction } from 'node:net';

/** The callbacks of each lookup in flight. Like the thread pool that it protects, the map belongs to the process. */
const lookupsInFlight = new Map<string, Parameters<LookupFunction>[2][]>();

/**
 * The lookup for sockets that are retried. A lookup cannot be cancelled, and that of a stopped container's name can take
 * many seconds. Retries would therefore queue up in the thread pool, and delay the names that do resolve.
 */
export const coalescedLookup: LookupFunction = (host, options, callback) => {
  const key = JSON.stringify([host, options]);
  const waiting = lookupsInFlight.getOrInsertComputed(key, () => []);
  if (waiting.push(callback) > 1) return;
  process.getBuiltinModule('node:dns').lookup(host, options, (...result) => {
    lookupsInFlight.delete(key);
    for (const each of waiting) each(...result);
  });
};

/**
 * Resolves a host name or literal address to its first address, preferring IPv4 as Java does. Returns null if it does
 * not resolve.
 */
export async function addressOf(host: string): Promise<string | null> {
  const literal = literalAddress(host);
  if (literal !== null) return literal;
  try {
    return (await dns.lookup(host, { order: 'ipv4first' })).address;
  } catch {
    return null;
  }
}

/**
 * Normalizes a literal IP address to the form that sockets report, or returns null for other text. An IPv6 address may
 * be in brackets.
 */
export function literalAddress(text: string): string | null {
  const address = text.replace(/^\[(.*)\]$/, '$1');
  // Avoid `isIPv6` where possible: its regular expression takes milliseconds to compile, which would delay the first
  // clients.
  if (!address.includes(':')) return isIPv4(address) ? address : null;
  if (!isIPv6(address)) return null;
  // An address with a zone id is left unchanged.
  return address.includes('%') ? address : new URL(`http://[${address}]`).hostname.slice(1, -1);
}
