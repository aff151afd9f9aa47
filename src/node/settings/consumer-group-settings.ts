/** Maps the settings and the metadata image to the config of consumer groups (KIP-848). */
import { compileExpression } from '../../base/re2.ts';
import type { BrokerSettings } from '../../config/broker-settings.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { effectiveGroupConfigs, withinBounds } from '../../config/group-config.ts';
import type { GroupConfigName } from '../../config/group-configs.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { AssignorName } from '../../coordinator/group/consumer/assignors.ts';
import type {
  ConsumerGroupConfig,
  ConsumerGroupTimes,
  MigrationPolicy,
} from '../../coordinator/group/consumer/consumer-group-config.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';

export function consumerGroupConfig(
  { config, brokerConfig }: { readonly config: NodeConfig; readonly brokerConfig: DynamicBrokerConfig },
  image: () => MetadataImage,
): ConsumerGroupConfig {
  let defaults: { readonly settings: BrokerSettings; readonly times: ConsumerGroupTimes } | null = null;
  return {
    enabled: () =>
      config.list('group.coordinator.rebalance.protocols').includes('consumer') &&
      (image().features.get('group.version') ?? 0) >= 1,
    assignors: config.list('group.consumer.assignors').map(assignorName),
    // Config validation accepts only the four policy names, case-insensitively.
    migrationPolicy: String(config.parsed('group.consumer.migration.policy').value).toLowerCase() as MigrationPolicy,
    groupSizeMax: config.number('group.consumer.max.size'),
    regexRefreshIntervalMs: config.number('group.consumer.regex.refresh.interval.ms'),
    rejoinsLostGroups: config.profile === 'developer',
    timesOf: (groupId) => {
      const overrides = image().configs.group(groupId);
      if (overrides.size > 0) return timesOf(brokerConfig.current, overrides);
      // The defaults are cached because every heartbeat reads them and few groups have overrides.
      if (defaults?.settings !== brokerConfig.current) {
        defaults = { settings: brokerConfig.current, times: timesOf(brokerConfig.current, overrides) };
      }
      return defaults.times;
    },
    compileRegex: compileExpression,
    image,
  };
}

function timesOf(settings: BrokerSettings, overrides: ReadonlyMap<string, string>): ConsumerGroupTimes {
  const effective = effectiveGroupConfigs(settings, overrides);
  const number = (name: GroupConfigName) => withinBounds(settings, name, Number(effective.get(name)?.value));
  return {
    sessionTimeoutMs: number('consumer.session.timeout.ms'),
    heartbeatIntervalMs: number('consumer.heartbeat.interval.ms'),
    assignmentIntervalMs: number('consumer.assignment.interval.ms'),
  };
}

/** Accepts an assignor's short name or its Java class name in Kafka. */
function assignorName(text: string): AssignorName {
  const name = /^(?:org\.apache\.kafka\.coordinator\.group\.assignor\.)?(\w+?)(?:Assignor)?$/
    .exec(text)?.[1]
    ?.toLowerCase();
  if (name === 'uniform' || name === 'range') return name;
  throw new Error(`group.consumer.assignors: ${text} is not a supported assignor; use uniform or range`);
}
