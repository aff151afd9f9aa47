/**
 * Finds misspelled security settings. Ignoring a misspelled `ssl.client.auth`, for example, would leave a listener open
 * to any client. A secured node therefore refuses to start if a name is very likely a typo. Every other case causes
 * only a warning, because the setting may be meant for a client or for another vendor's broker.
 */
import { closestName, nearestName } from '../../base/closest-name.ts';
import { assertLowerCasePrefix } from '../checks/listener-prefixes.ts';
import type { Listener, SecurityProtocol } from '../listeners.ts';
import { type ConfigFindings, type GivenSettings, spelledLike } from '../sources/given-settings.ts';
import { AUTHORIZER_SETTING_NAMES, authorizerSettings } from './authorizer-settings.ts';
import { brokerConfigs } from './broker-configs.ts';

/** Kafka defines this setting only for clients, but a broker reads it too when it logs in to other nodes. */
export const URLENCODE_SETTING = 'sasl.oauthbearer.header.urlencode';

/** Matches `[listener.name.<listener>.[<mechanism>.]]<key>`. */
const SECURITY_NAME =
  /^(?:listener\.name\.([^.]*)\.(?:([^.]*)\.)??)?((?:ssl\.|sasl\.|authorizer\.|super\.|allow\.everyone).*)$/i;
const SECURITY_KEYS = [...Object.keys(brokerConfigs), ...AUTHORIZER_SETTING_NAMES, URLENCODE_SETTING].filter((name) =>
  SECURITY_NAME.test(name),
);
/**
 * These names belong to clients and applications, which often share a file or an environment with the broker. They
 * therefore cause at most a warning.
 */
const CLIENT_KEYS = ['sasl.mechanism', 'sasl.mechanisms', 'sasl.enabled', 'ssl.enabled', 'ssl.key'];

interface Correction {
  readonly name: string;
  /** Whether the given name is so similar that it is almost certainly a typo. */
  readonly isClose: boolean;
}

interface SecuredConfig {
  readonly settings: ReadonlyMap<string, string>;
  readonly listeners: readonly Listener[];
  readonly controllerListenerNames: readonly string[];
  readonly securityProtocols: ReadonlyMap<string, SecurityProtocol>;
}

function correctionAmong(typed: string, candidates: readonly string[]): Correction {
  const related = candidates.filter((name) => name.startsWith(typed) || typed.startsWith(name));
  const close = closestName(typed, candidates) ?? nearestName(typed, related);
  return { name: close ?? nearestName(typed, candidates) ?? typed, isClose: close !== null };
}

/** Returns the nearest real name for a misspelled security setting, and null for any other name. */
export function securityCorrection(name: string): Correction | null {
  const [, listener, mechanism, typedKey] = SECURITY_NAME.exec(name) ?? [];
  if (typedKey === undefined) return null;
  const { name: key, isClose } = correctionAmong(typedKey.toLowerCase(), SECURITY_KEYS);
  // Only SASL settings take a mechanism, and the authorizer's settings take no prefix at all.
  const parts = key.startsWith('sasl.') ? [listener, mechanism] : key.startsWith('ssl.') ? [listener] : [];
  const scope = parts.filter((part) => part !== undefined);
  const corrected = [...(scope.length === 0 ? [] : ['listener.name', ...scope]), key].join('.');
  return corrected === name ? null : { name: corrected, isClose: isClose && !CLIENT_KEYS.includes(typedKey) };
}

/** Whether the name is a setting after the prefix of a listener, and perhaps that of a SASL mechanism. */
function isListenerSetting(name: string): boolean {
  const [, withMechanism = '', key = ''] = /^listener\.name\.[^.]*\.([^.]*\.(.*))$/.exec(name) ?? [];
  return [withMechanism, key].some((each) => Object.hasOwn(brokerConfigs, each) || SECURITY_KEYS.includes(each));
}

/**
 * Checks the `listener.name.` prefix of an `ssl.` or `sasl.` setting. If the prefix matches no listener, this returns
 * the name that the user probably meant, and otherwise null. The names in `listeners` must be in lower case.
 */
function prefixCorrection(name: string, listeners: readonly string[]): Correction | null {
  const [, listener, rest = ''] = /^listener\.name\.([^.]*)\.((?:.*\.)?(?:ssl|sasl)\..*)$/.exec(name) ?? [];
  if (listener === undefined) return null;
  const scoped = `${listener}.${rest}`.toLowerCase();
  if (listeners.includes(listener)) {
    return rest === rest.toLowerCase() ? null : { name: `listener.name.${scoped}`, isClose: true };
  }
  // In an environment variable, a single underscore in a listener's name becomes a dot.
  const dotted = listeners.find((each) => scoped.startsWith(`${each.replaceAll('_', '.')}.`));
  if (dotted !== undefined) {
    const name = `listener.name.${dotted}${scoped.slice(dotted.length)}`;
    const isMeaningful = isListenerSetting(name) || securityCorrection(name) !== null;
    if (isMeaningful) return { name, isClose: true };
    // With a listener such as INTERNAL_SSL, `internal.ssl.` may also be another listener's name and the start of a key.
    // Only ignoring `ssl.client.auth` would leave that listener open.
    return { name: `listener.name.${dotted}.${rest}`, isClose: rest === 'ssl.client.auth' };
  }
  const likely = correctionAmong(listener.toLowerCase(), listeners);
  return { name: `listener.name.${likely.name}.${rest.toLowerCase()}`, isClose: likely.isClose };
}

/** Reports each misspelled security setting as a problem or as a warning. */
export function checkSecurityNames(config: SecuredConfig, given: GivenSettings, findings: ConfigFindings): void {
  const used = [...config.listeners.map(({ name }) => name), ...config.controllerListenerNames];
  const isSecured =
    authorizerSettings(config.settings).enforcesAcls ||
    used.some((name) => (config.securityProtocols.get(name) ?? 'PLAINTEXT') !== 'PLAINTEXT');
  // Nodes often share one configuration, so a prefix may refer to another node's listener. Every listener in the
  // protocol map therefore counts as known.
  const mapped = given.has('listener.security.protocol.map') ? config.securityProtocols.keys() : [];
  const listeners = [...used, ...mapped].map((name) => name.toLowerCase());
  for (const [name, setting] of given) {
    const assertPrefix = (): void => assertLowerCasePrefix(name, config.securityProtocols);
    if (isListenerSetting(name.toLowerCase()) && !findings.attempt(assertPrefix, [name])) continue;
    const ofPrefix = prefixCorrection(name, listeners);
    const ofKey = securityCorrection(ofPrefix?.name ?? name);
    const likely = ofKey ?? ofPrefix;
    if (likely === null) continue;
    const fault =
      ofPrefix === null
        ? 'is not a broker setting'
        : "applies to no listener (the prefix must be lower case and contain a listener's name)";
    const suggestion = `did you mean ${spelledLike(setting, likely.name)}?`;
    // A misspelled prefix does no harm if the same setting is also given with the correct prefix.
    const isPlausible = ofKey === null ? isListenerSetting(likely.name) : ofKey.isClose || ofPrefix?.isClose !== false;
    const isTypo =
      isPlausible && likely.isClose && (ofPrefix === null || (ofPrefix.isClose && !given.has(likely.name)));
    if (isSecured && isTypo) {
      findings.problem(`${setting.typed} ${fault}; ${suggestion} Correct it or remove it.`, [name]);
    } else
      findings.warn(`${setting.typed} ${fault} and is ignored${isPlausible ? `; ${suggestion}` : ''}`, {
        names: [setting.typed],
      });
  }
}
