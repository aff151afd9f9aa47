/** Recognizes setting names, and suggests the intended setting for an unknown name. */
import { closestName } from '../../base/closest-name.ts';
import { findKey } from '../config-key.ts';
import { AUTHORIZER_SETTING_NAMES } from './authorizer-settings.ts';
import { brokerConfigs } from './broker-configs.ts';
import { ottlaConfigs } from './ottla-configs.ts';
import { securityCorrection, URLENCODE_SETTING } from './security-names.ts';
import { topicConfigSynonyms } from './topic-configs.ts';

const listenerMechanismConfigs = [
  'sasl.jaas.config',
  'sasl.login.callback.handler.class',
  'sasl.login.class',
  'sasl.server.callback.handler.class',
  'connections.max.reauth.ms',
];

/** Strips the prefix from a per-listener name, `listener.name.<listener>[.<mechanism>].<key>`. */
export function baseName(name: string): string {
  const match = /^listener\.name\.[^.]*\.(.*)$/.exec(name);
  if (match === null) return name;
  const rest = match[1]!;
  return listenerMechanismConfigs.find((suffix) => rest.endsWith(suffix)) ?? rest;
}

/** Whether the setting is `config.providers`, or the class or a parameter of a provider. */
export function isProviderSetting(name: string): boolean {
  return /^config\.providers($|\..+\.class$|\..+\.param\.)/.test(name);
}

/** Whether Kafka's brokers have the setting. */
export function isKnown(name: string): boolean {
  const key = baseName(name);
  // The OAUTHBEARER settings of a listener may also have the prefix of that mechanism.
  const bearerKey = key === name ? key : key.replace(/^oauthbearer\.(?=sasl\.)/, '');
  return (
    findKey(brokerConfigs, key) !== undefined ||
    findKey(brokerConfigs, bearerKey)?.acts === true ||
    bearerKey === URLENCODE_SETTING ||
    AUTHORIZER_SETTING_NAMES.includes(name) ||
    isProviderSetting(name)
  );
}

/** The names that are settings of neither Kafka nor Ottla. */
export function unknownNames(names: Iterable<string>): string[] {
  return [...names].filter((name) => !isKnown(name) && findKey(ottlaConfigs, name) === undefined);
}

/**
 * Returns the broker setting that the user probably meant. If `name` is a topic config, this is the corresponding
 * broker setting. Otherwise it is a setting with a similar spelling, or null if there is none.
 */
export function likelySetting(name: string): string | null {
  const ofTopic = Object.entries(topicConfigSynonyms).find(([topicName]) => topicName === name)?.[1][0]?.name;
  return (
    ofTopic ??
    securityCorrection(name)?.name ??
    closestName(name, [...Object.keys(brokerConfigs), ...Object.keys(ottlaConfigs), ...AUTHORIZER_SETTING_NAMES])
  );
}
