/** Finds per-listener settings that would have no effect because of a mistake in their `listener.name.` prefix. */
import { ConfigError } from '../config-key.ts';

/**
 * Throws ConfigError if `name` is a per-listener TLS or SASL setting whose prefix is not entirely in lower case. Kafka
 * silently ignores such a setting, so the listener would accept clients that the setting was meant to refuse.
 */
export function assertLowerCasePrefix(name: string, securityProtocols: ReadonlyMap<string, string>): void {
  const [, listener, rest] = /^listener\.name\.([^.]+)\.(.+)$/.exec(name) ?? [];
  if (listener === undefined || name === name.toLowerCase()) return;
  if ((securityProtocols.get(listener.toUpperCase()) ?? 'PLAINTEXT') === 'PLAINTEXT') return;
  if (!/(^|\.)(ssl\.|sasl\.|connections\.max\.reauth\.ms$)/.test(rest!)) return;
  throw new ConfigError(`${name} has no effect, because its prefix is not in lower case. Write ${name.toLowerCase()}.`);
}
