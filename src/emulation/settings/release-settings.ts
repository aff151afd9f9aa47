/** The entry point of the emulated settings. */
import { configResourceType } from '../../config/config-resource.ts';
import type { EmulatedSettings } from '../../config/emulated-settings.ts';
import { releaseTable } from '../tables/release-table.ts';
import { isBefore, type Release, usesZooKeeper } from '../tables/releases.ts';
import { nodeDefinitions, releaseDefinitions } from './definitions.ts';
import { missingSetting } from './missing-setting.ts';
import { releaseTopicDefaults, withTimestampLimits } from './topic-defaults.ts';

export function releaseSettings(release: Release): EmulatedSettings {
  const table = releaseTable(release);
  const tables = releaseDefinitions(table);
  return {
    release,
    tables,
    nodeTable: nodeDefinitions(tables.broker),
    usesZooKeeper: usesZooKeeper(release),
    hasEligibleLeaderReplicas: (table.finalizedFeatures.get('eligible.leader.replicas.version')?.max ?? 0) > 0,
    hasResourceType(resourceType) {
      if (resourceType === configResourceType.GROUP) return table.groupSettings.size > 0;
      return resourceType !== configResourceType.CLIENT_METRICS || !isBefore(release, '3.7');
    },
    brokerSynonym: (name) => table.topicSettings.get(name)?.synonyms?.[0],
    topicDefaults: (current, brokerValue) => releaseTopicDefaults(table, current, brokerValue),
    withTimestampLimits,
    missing: (kind, name) => missingSetting(release, kind, name),
  };
}
