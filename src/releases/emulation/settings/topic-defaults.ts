/** The defaults of a release's topic configs, and the timestamp limits before Kafka 4.0 (KIP-937). */
import { defaultValue, type ParsedValue } from '../../../config/config-value.ts';
import { topicConfigs } from '../../../config/definitions/topic-configs.ts';
import type { ParsedConfigs } from '../../../config/emulated-settings.ts';
import type { ReleaseTable } from '../tables/table-types.ts';

const [BEFORE, AFTER] = ['message.timestamp.before.max.ms', 'message.timestamp.after.max.ms'];
const UNLIMITED: ParsedValue = { value: Number.MAX_SAFE_INTEGER, text: '9223372036854775807' };

export function releaseTopicDefaults(
  { topicSettings }: ReleaseTable,
  current: ParsedConfigs,
  brokerValue: (name: string) => ParsedValue,
): ParsedConfigs {
  const defaults = new Map(current);
  // The release would ignore the broker setting behind a topic config that it lacks.
  for (const [name, configKey] of Object.entries(topicConfigs)) {
    if (!topicSettings.has(name)) defaults.set(name, name === AFTER ? UNLIMITED : defaultValue(name, configKey));
  }
  for (const [name, { synonyms }] of topicSettings) {
    if (!defaults.has(name) && synonyms?.[0] !== undefined) defaults.set(name, brokerValue(synonyms[0]));
  }
  // Since 3.6, the broker resolves its own limits first, so they take precedence over a topic's maximum difference.
  return topicSettings.has(AFTER) ? withTimestampLimits(defaults) : defaults;
}

/** The maximum difference applies in each direction that has no limit of its own. */
export function withTimestampLimits(configs: ParsedConfigs): ParsedConfigs {
  const difference = configs.get('message.timestamp.difference.max.ms');
  if (difference === undefined) return configs;
  const limited = new Map(configs);
  for (const name of [BEFORE, AFTER]) if (configs.get(name)?.text === UNLIMITED.text) limited.set(name, difference);
  return limited;
}
