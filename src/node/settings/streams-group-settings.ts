/** Maps the settings and the metadata image to the config of streams groups (KIP-1071). */
import type { BrokerSettings } from '../../config/broker-settings.ts';
import { elementsOf } from '../../config/config-value.ts';
import type { GroupConfigName } from '../../config/definitions/group-configs.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { effectiveGroupConfigs, withinBounds } from '../../config/group-config.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { StreamsGroupConfig, StreamsGroupSettings } from '../../coordinator/group/streams/streams-group-config.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';

export function streamsGroupConfig(
  { config, brokerConfig }: { readonly config: NodeConfig; readonly brokerConfig: DynamicBrokerConfig },
  image: () => MetadataImage,
): StreamsGroupConfig {
  // Every heartbeat reads the settings. The overrides in an image are immutable, so their identity is a valid key.
  const known = new WeakMap<object, { readonly broker: BrokerSettings; readonly settings: StreamsGroupSettings }>();
  return {
    enabled: () =>
      config.list('group.coordinator.rebalance.protocols').includes('streams') &&
      (image().features.get('streams.version') ?? 0) >= 1,
    groupSizeMax: config.number('group.streams.max.size'),
    rejoinsLostGroups: config.profile === 'developer',
    settingsOf: (groupId) => {
      const broker = brokerConfig.current;
      const overrides = image().configs.group(groupId);
      const cached = known.get(overrides);
      if (cached?.broker === broker) return cached.settings;
      const settings = settingsOf(broker, overrides, config.hasDeveloperShortcuts);
      known.set(overrides, { broker, settings });
      return settings;
    },
    image,
  };
}

function settingsOf(
  broker: BrokerSettings,
  overrides: ReadonlyMap<string, string>,
  assignsEagerly: boolean,
): StreamsGroupSettings {
  const effective = effectiveGroupConfigs(broker, overrides);
  const number = (name: GroupConfigName) => withinBounds(broker, name, Number(effective.get(name)?.value));
  return {
    sessionTimeoutMs: number('streams.session.timeout.ms'),
    hasOwnSessionTimeout: overrides.has('streams.session.timeout.ms'),
    heartbeatIntervalMs: number('streams.heartbeat.interval.ms'),
    assignmentIntervalMs: number('streams.assignment.interval.ms'),
    initialRebalanceDelayMs: number('streams.initial.rebalance.delay.ms'),
    hasOwnInitialDelay: overrides.has('streams.initial.rebalance.delay.ms'),
    numStandbyReplicas: number('streams.num.standby.replicas'),
    rackAwareTags: elementsOf(effective.get('streams.rack.aware.assignment.tags')?.text ?? ''),
    taskOffsetIntervalMs: number('streams.task.offset.interval.ms'),
    acceptableRecoveryLag: Math.min(number('streams.acceptable.recovery.lag'), Number.MAX_SAFE_INTEGER),
    hasFastHeartbeats:
      assignsEagerly &&
      !broker.isSet('group.streams.heartbeat.interval.ms') &&
      !overrides.has('streams.heartbeat.interval.ms'),
  };
}
