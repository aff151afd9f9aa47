/** Finds per-listener settings that would have no effect because of a mistake in their `listener.name.` prefix. */
import { ConfigError } from './config-key.ts';

/**
 * Throws ConfigError if `name` has the prefix of a TLS or SASL listener in anything but lower case. Kafka ignores such
 * a setting, and the listener then serves the clients that the setting was meant to refuse.
 */
export function assertLowerCasePrefix(name: string, securityProtocols: ReadonlyMap<string, string>): void {
  const [, listener, rest] = /^listener\.name\.([^.]+)\.(.+)$/.exec(name) ?? [];
  if (listener === undefined || name === name.toLowerCase()) return;
  if ((securityProtocols.get(listener.toUpperCase()) ?? 'PLAINTEXT') === 'PLAINTEXT') return;
  if (!/(^|\.)(ssl\.|sasl\.|connections\.max\.reauth\.ms$)/.test(rest!)) return;
  throw new ConfigError(`${name} has no effect, because its prefix is not in lower case. Write ${name.toLowerCase()}.`);
}
