/** Maps the settings and the metadata image to the config of consumer groups (KIP-848). */
import { compileExpression } from '../../base/re2.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { AssignorName } from '../../coordinator/group/consumer/assignors.ts';
import type { ConsumerGroupConfig, MigrationPolicy } from '../../coordinator/group/consumer/consumer-group-config.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { groupTimes } from './group-times.ts';

export function consumerGroupConfig(
  { config, brokerConfig }: { readonly config: NodeConfig; readonly brokerConfig: DynamicBrokerConfig },
  image: () => MetadataImage,
): ConsumerGroupConfig {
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
    timesOf: groupTimes('consumer', brokerConfig, image),
    compileRegex: compileExpression,
    image,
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
