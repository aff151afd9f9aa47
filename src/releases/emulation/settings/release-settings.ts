/** The entry point of the emulated settings. */
import type { EmulatedSettings } from '../../../config/emulated-settings.ts';
import { releaseTable } from '../tables/release-table.ts';
import { isBefore, type Release, usesZooKeeper } from '../tables/releases.ts';
import { nodeDefinitions, releaseDefinitions } from './definitions.ts';
import { missingResourceType, missingSetting } from './missing-setting.ts';
import { releaseTopicDefaults, withTimestampLimits } from './topic-defaults.ts';

export function releaseSettings(release: Release): EmulatedSettings {
  const table = releaseTable(release);
  const tables = releaseDefinitions(release, table);
  return {
    release,
    tables,
    nodeTable: nodeDefinitions(tables.broker),
    usesZooKeeper: usesZooKeeper(release),
    hasEligibleLeaderReplicas: (table.finalizedFeatures.get('eligible.leader.replicas.version')?.max ?? 0) > 0,
    allowsDuplicateElements: isBefore(release, '4.2'),
    listsClientMetricsDefaults: !isBefore(release, '4.0'),
    missingResourceType: (resourceType) => missingResourceType(release, resourceType),
    brokerSynonym: (name) => table.topicSettings.get(name)?.synonyms?.[0],
    topicDefaults: (current, brokerValue) => releaseTopicDefaults(table, current, brokerValue),
    withTimestampLimits,
    missing: (kind, name) => missingSetting(release, kind, name),
  };
}
