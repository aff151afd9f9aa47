/** Warnings about a configuration that is valid, but probably not what its user wants. */

import type { BrokerSettings } from '../broker-settings.ts';
import { findKey } from '../config-key.ts';
import { brokerConfigs } from '../definitions/broker-configs.ts';
import { securityCorrection } from '../definitions/security-names.ts';
import { baseName, likelySetting, unknownNames } from '../definitions/setting-names.ts';
import { withinBounds } from '../group-config.ts';
import { formatListener, isLoopback, type Listener } from '../listeners.ts';
import { type ConfigFindings, type GivenSettings, spelledLike } from '../sources/given-settings.ts';
import { DATA_STAYS_LOCAL, isPluginSetting, TIERED_STORAGE_SETTING } from '../tiered-storage.ts';
import { DIRECTORY_SETTINGS } from './directory-settings.ts';
import { syntaxAdvice } from './setting-checks.ts';

/** Returns a "did you mean" warning for an unknown name, or null if no setting is similar. */
export function suggestionFor(given: GivenSettings, name: string): string | null {
  // `checkSecurityNames` reports a misspelled security setting.
  if (securityCorrection(name) !== null) return null;
  const [setting, likely] = [given.get(name)!, likelySetting(name)];
  if (likely === null) return null;
  return `${setting.typed} is not a broker setting and is ignored; did you mean ${spelledLike(setting, likely)}?`;
}

/** Warns about unknown settings and settings that have no effect, naming each as the user typed it. */
export function adviseOnNames(
  config: BrokerSettings,
  given: GivenSettings,
  findings: ConfigFindings,
): { unknown: string[]; ignored: string[] } {
  const typed = (name: string): string => given.get(name)!.typed;
  // One warning covers all the settings of tiered storage and its plug-ins.
  const isTiered = config.boolean(TIERED_STORAGE_SETTING);
  if (isTiered) findings.warn(DATA_STAYS_LOCAL);
  const unknown = unknownNames(given.keys())
    .filter((name) => findKey(config.table, name) === undefined)
    .filter((name) => !(isTiered && isPluginSetting(config, name)));
  const ignored = [...given.keys()]
    .filter((name) => findKey(config.table, baseName(name))?.acts === false)
    .filter((name) => !(isTiered && /^(remote|log\.remote|log\.local)\./.test(name)));
  const withoutSuggestion = unknown.filter((name) => {
    const message = suggestionFor(given, name);
    if (message === null) return securityCorrection(name) === null;
    findings.warn(message, { names: [typed(name)] });
    return false;
  });
  if (withoutSuggestion.length > 0) findings.warn('ignoring unknown settings', { names: withoutSuggestion.map(typed) });
  if (ignored.length > 0) findings.warn('settings that have no effect in Ottla yet', { names: ignored.map(typed) });
  for (const [name, { source }] of given) {
    // Flags also stand for settings that the user never typed, such as those of a local cluster's quorum.
    const missing = source === 'flag' ? null : config.emulated?.missing('broker', name);
    if (missing) findings.warn(missing.message, { names: [typed(name)] });
  }
  return { unknown, ignored };
}

/**
 * Warns about quotes or a trailing comment in a free-text setting such as `broker.rack`, where they would silently
 * become part of the value.
 */
export function adviseOnValues(given: GivenSettings, findings: ConfigFindings): void {
  for (const [name, { text, typed }] of given) {
    const advice = syntaxAdvice(text);
    if (advice === null || DIRECTORY_SETTINGS.includes(name) || findKey(brokerConfigs, name)?.acts !== true) continue;
    findings.warn(`${typed} is taken literally. ${advice}`);
  }
}

/**
 * Warns about a default of share groups that is outside the broker's bounds for it. Kafka does not start with such a
 * value. Ottla has always accepted it, so it starts and uses the nearest bound.
 */
export function adviseOnShareBounds(config: BrokerSettings, findings: ConfigFindings): void {
  for (const what of ['delivery.count.limit', 'partition.max.record.locks', 'record.lock.duration.ms'] as const) {
    const value = config.number(`group.share.${what}`);
    const nearest = withinBounds(config, `share.${what}`, value);
    if (nearest === value) continue;
    const bound = `group.share.${value < nearest ? 'min' : 'max'}.${what}`;
    findings.warn(`group.share.${what} is ${value}, but ${bound} limits it to ${nearest}; set ${bound}=${value} too`);
  }
}

/** Warns about listeners that other machines can reach without a password or a client certificate. */
export function adviseOnExposure(
  { listeners, settings }: BrokerSettings & { readonly listeners: readonly Listener[] },
  findings: ConfigFindings,
): void {
  const isAuthenticated = ({ name, securityProtocol }: Listener): boolean => {
    if (securityProtocol !== 'SSL') return securityProtocol !== 'PLAINTEXT';
    const own = settings.get(`listener.name.${name.toLowerCase()}.ssl.client.auth`);
    return (own ?? settings.get('ssl.client.auth'))?.trim().toLowerCase() === 'required';
  };
  const exposed = listeners.filter((listener) => !isLoopback(listener.host) && !isAuthenticated(listener));
  if (exposed.length === 0) return;
  findings.warn(
    'listening beyond loopback without authentication; to require a login, use --user name:password or a SASL listener',
    { listeners: exposed.map(formatListener) },
  );
}

/** Warns about replication factors above the broker count. Call it only if that count is known. */
export function adviseOnReplicas(
  config: BrokerSettings,
  given: GivenSettings,
  brokers: number,
  findings: ConfigFindings,
): void {
  const advise = (what: string, names: readonly Parameters<BrokerSettings['number']>[0][]): void => {
    const tooHigh = names.filter((name) => config.number(name) > brokers);
    if (!tooHigh.includes(names[0]!)) return;
    const lines = tooHigh.map(
      (name) => `${spelledLike(given.get(name) ?? given.get('process.roles'), name)}=${brokers}`,
    );
    findings.warn(
      `${what} until the cluster has ${config.number(names[0]!)} brokers; because it has only ${brokers}, set ${lines.join(' and ')}`,
    );
  };
  advise('consumer groups cannot work', ['offsets.topic.replication.factor']);
  advise('transactions cannot work', ['transaction.state.log.replication.factor', 'transaction.state.log.min.isr']);
  advise('topics cannot be created with the default replication factor', ['default.replication.factor']);
}
