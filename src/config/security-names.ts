/**
 * Finds misspelled security settings. An ignored `ssl.client.auth` would leave a listener open, so a likely typo stops
 * the start of a secured node. Anything else is a warning, because it may be a setting of a client or of another vendor.
 */
import { closestName, nearestName } from '../base/closest-name.ts';
import { AUTHORIZER_SETTING_NAMES, authorizerSettings } from './authorizer-settings.ts';
import { brokerConfigs } from './broker-configs.ts';
import { type ConfigFindings, type GivenSettings, spelledLike } from './given-settings.ts';
import { assertLowerCasePrefix } from './listener-prefixes.ts';
import type { Listener, SecurityProtocol } from './listeners.ts';

/** Matches `[listener.name.<listener>.[<mechanism>.]]<key>`. */
const SECURITY_NAME =
  /^(?:listener\.name\.([^.]*)\.(?:([^.]*)\.)??)?((?:ssl\.|sasl\.|authorizer\.|super\.|allow\.everyone).*)$/i;
const SECURITY_KEYS = [...Object.keys(brokerConfigs), ...AUTHORIZER_SETTING_NAMES].filter((name) =>
  SECURITY_NAME.test(name),
);
/** Clients and applications have these settings, and often share a file or an environment with the broker. */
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

/** Returns the likely name if the prefix of an `ssl.` or `sasl.` setting selects none of the lower-case `listeners`. */
function prefixCorrection(name: string, listeners: readonly string[]): Correction | null {
  const [, listener, rest = ''] = /^listener\.name\.([^.]*)\.((?:.*\.)?(?:ssl|sasl)\..*)$/.exec(name) ?? [];
  if (listener === undefined) return null;
  const scoped = `${listener}.${rest}`.toLowerCase();
  if (listeners.includes(listener)) {
    return rest === rest.toLowerCase() ? null : { name: `listener.name.${scoped}`, isClose: true };
  }
  // In an environment variable, a single underscore in a listener's name becomes a dot.
  const dotted = listeners.find((each) => scoped.startsWith(`${each.replaceAll('_', '.')}.`));
  if (dotted !== undefined) return { name: `listener.name.${dotted}${scoped.slice(dotted.length)}`, isClose: true };
  const likely = correctionAmong(listener.toLowerCase(), listeners);
  return { name: `listener.name.${likely.name}.${rest.toLowerCase()}`, isClose: likely.isClose };
}

/** Reports each misspelled security setting as a problem or as a warning. */
export function checkSecurityNames(config: SecuredConfig, given: GivenSettings, findings: ConfigFindings): void {
  const used = [...config.listeners.map(({ name }) => name), ...config.controllerListenerNames];
  const isSecured =
    authorizerSettings(config.settings).enforcesAcls ||
    used.some((name) => (config.securityProtocols.get(name) ?? 'PLAINTEXT') !== 'PLAINTEXT');
  // Nodes often share one configuration, whose protocol map then names the listeners of the other nodes.
  const mapped = given.has('listener.security.protocol.map') ? config.securityProtocols.keys() : [];
  const listeners = [...used, ...mapped].map((name) => name.toLowerCase());
  for (const [name, setting] of given) {
    if (!findings.attempt(() => assertLowerCasePrefix(name, config.securityProtocols), [name])) continue;
    const ofPrefix = prefixCorrection(name, listeners);
    const ofKey = securityCorrection(ofPrefix?.name ?? name);
    const likely = ofKey ?? ofPrefix;
    if (likely === null) continue;
    const fault =
      ofPrefix === null
        ? 'is not a broker setting'
        : "applies to no listener (the prefix must be lower case and contain a listener's name)";
    const suggestion = `did you mean ${spelledLike(setting, likely.name)}?`;
    // A second spelling of a prefix does no harm if the correct one is set too.
    const isTypo = likely.isClose && (ofPrefix === null || (ofPrefix.isClose && !given.has(likely.name)));
    if (isSecured && isTypo) {
      findings.problem(`${setting.typed} ${fault}; ${suggestion} Correct it or remove it.`, [name]);
    } else findings.warn(`${setting.typed} ${fault} and is ignored; ${suggestion}`, { names: [setting.typed] });
  }
}
