/**
 * A data directory may hold topic configs that only another release allows, because it was written by that release or
 * under an emulation. They stay stored, and they never make a later change of the topic fail.
 */
import { ConfigError, type ConfigKey, findKey } from './config-key.ts';
import { parseConfig } from './config-value.ts';
import { allTopicConfigs } from './definitions/topic-configs.ts';
import type { EmulatedSettings } from './emulated-settings.ts';

/** Whether Kafka 4.0 removed the config. It is hidden and has no effect, unless an earlier release is emulated. */
export function isRemovedTopicConfig(name: string): boolean {
  return /^message\.(format\.version|downconversion\.enable|timestamp\.difference\.max\.ms)$/.test(name);
}

/** The ranges that were wider in earlier releases of Kafka. */
const WIDEST_RANGES: Readonly<Record<string, string>> = {
  'segment.bytes': '[14,...]',
  'segment.index.bytes': '[0,...]',
  'flush.messages': '[0,...]',
};

/** Returns the definition by which a stored value is read, or undefined if the value has no effect. */
export function storedTopicKey(emulated: EmulatedSettings | null, name: string): ConfigKey | undefined {
  const current = findKey(allTopicConfigs, name);
  if (current === undefined) return emulated === null ? undefined : findKey(emulated.tables.topic, name);
  const valid = WIDEST_RANGES[name];
  return valid === undefined ? current : { ...current, valid };
}

/** Whether a request could set this stored value again. */
export function isSettableTopicConfig(emulated: EmulatedSettings | null, name: string, text: string): boolean {
  const configKey = findKey(emulated?.tables.topic ?? allTopicConfigs, name);
  if (configKey === undefined) return false;
  try {
    parseConfig(name, configKey, text);
    return true;
  } catch (error) {
    if (error instanceof ConfigError) return false;
    throw error;
  }
}
