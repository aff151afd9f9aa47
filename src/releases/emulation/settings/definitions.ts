/** Turns the rows of a release's table into the definitions that `config/` works with. */
import { type ConfigKey, type ConfigTable, findKey, key } from '../../../config/config-key.ts';
import { brokerConfigs, dynamicOnlyConfigs } from '../../../config/definitions/broker-configs.ts';
import { groupConfigs } from '../../../config/definitions/group-configs.ts';
import { schemaValidationConfigs } from '../../../config/definitions/schema-validation-configs.ts';
import { topicConfigSynonyms, topicConfigs } from '../../../config/definitions/topic-configs.ts';
import type { EmulatedSettings } from '../../../config/emulated-settings.ts';
import type { Release } from '../tables/releases.ts';
import type { ReleaseSetting, ReleaseTable } from '../tables/table-types.ts';

type Rows = Iterable<readonly [string, ReleaseSetting]>;

export function releaseDefinitions(release: Release, table: ReleaseTable): EmulatedSettings['tables'] {
  const brokerRows = [...table.brokerSettings].filter(([name]) => findKey(dynamicOnlyConfigs, name) === undefined);
  return {
    // Schema validation belongs to the registry, which is the same under every emulation.
    topic: { ...definitions(release, table.topicSettings, topicConfigs), ...schemaValidationConfigs },
    broker: definitions(release, brokerRows, brokerConfigs),
    group: definitions(release, table.groupSettings, groupConfigs),
  };
}

function definitions(release: Release, rows: Rows, current: ConfigTable): ConfigTable {
  const table: Record<string, ConfigKey> = {};
  for (const [name, row] of [...rows].sort(([a], [b]) => (a < b ? -1 : 1))) {
    const known = findKey(current, name) ?? removedKey(release, name, row);
    table[name] = {
      ...known,
      type: row.type,
      defaultText: row.defaultText,
      updateMode: row.dynamic ?? 'read-only',
      internal: row.unlisted === true,
      // Only a range replaces today's rule. A release without a rule accepts values that it cannot work with.
      valid: row.valid !== undefined && /^\[-?\d+,\.\.\./.test(row.valid) ? row.valid : known.valid,
    };
  }
  return table;
}

function removedKey(release: Release, name: string, { type, defaultText, valid }: ReleaseSetting): ConfigKey {
  const doc = effectOf(name);
  const removed = key(type, defaultText, 'LOW', 'read-only', doc === null ? {} : { acts: true, doc });
  if (valid === undefined) return removed;
  const isVersion = name.endsWith('message.format.version') || name === 'inter.broker.protocol.version';
  return isVersion ? { ...removed, problemOf: (text) => versionProblem(release, text, valid) } : removed;
}

/** Describes the removed settings that Ottla acts on. */
function effectOf(name: string): string | null {
  switch (name.replace(/^log\./, '')) {
    case 'message.timestamp.difference.max.ms':
      return "Maximum difference between a record's timestamp and the broker's clock, in either direction.";
    case 'message.downconversion.enable':
      return 'Whether records are converted for consumers that can only read an older message format.';
    default:
      return null;
  }
}

/** Kafka ignores a patch number, and accepts a version with or without its `-IV` suffix. */
function versionProblem(release: Release, text: string, valid: string): string | null {
  const listed = valid.slice(1, -1).split(', ');
  // The list ends with the next release's versions, which were still in development.
  const versions = listed.slice(0, listed.findLastIndex((version) => version.startsWith(`${release}-`)) + 1);
  const significant = text.split('.', text.startsWith('0.') ? 3 : 2).join('.');
  if (versions.some((version) => version === significant || version.startsWith(`${significant}-`))) return null;
  return `Use a Kafka version from ${versions[0]} to ${versions.at(-1)}.`;
}

/**
 * The node takes the release's definitions of the topics' defaults and of the removed settings. Its other defaults
 * stay, because they concern timing, threads, Java classes or the metadata log on disk.
 */
export function nodeDefinitions(ofRelease: ConfigTable): ConfigTable {
  const topicDefaults = new Set<string>(
    Object.values(topicConfigSynonyms).flatMap((all) => all.map(({ name }) => name)),
  );
  const table: Record<string, ConfigKey> = { ...brokerConfigs };
  for (const [name, configKey] of Object.entries(ofRelease)) {
    const current = findKey(brokerConfigs, name);
    if (current === undefined || topicDefaults.has(name)) table[name] = configKey;
    else if (configKey.updateMode === 'read-only') table[name] = { ...current, updateMode: 'read-only' };
  }
  return table;
}
