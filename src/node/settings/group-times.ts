/** Resolves the timing settings of a group, in which the group's dynamic configs override the broker's settings. */

import type { BrokerSettings } from '../../config/broker-settings.ts';
import type { GroupConfigName } from '../../config/definitions/group-configs.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { effectiveGroupConfigs, withinBounds } from '../../config/group-config.ts';
import type { GroupTimes } from '../../coordinator/group/modern/group-times.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';

type GroupType = 'consumer' | 'share' | 'streams';

export function groupTimes(
  type: GroupType,
  brokerConfig: DynamicBrokerConfig,
  image: () => MetadataImage,
): (groupId: string) => GroupTimes {
  let defaults: { readonly settings: BrokerSettings; readonly times: GroupTimes } | null = null;
  return (groupId) => {
    const overrides = image().configs.group(groupId);
    if (overrides.size > 0) return timesOf(type, brokerConfig.current, overrides);
    // The defaults are cached because every heartbeat reads them and few groups have overrides.
    if (defaults?.settings !== brokerConfig.current) {
      defaults = { settings: brokerConfig.current, times: timesOf(type, brokerConfig.current, overrides) };
    }
    return defaults.times;
  };
}

function timesOf(type: GroupType, settings: BrokerSettings, overrides: ReadonlyMap<string, string>): GroupTimes {
  const effective = effectiveGroupConfigs(settings, overrides);
  const number = (name: GroupConfigName) => withinBounds(settings, name, Number(effective.get(name)?.value));
  return {
    sessionTimeoutMs: number(`${type}.session.timeout.ms`),
    hasOwnSessionTimeout: overrides.has(`${type}.session.timeout.ms`),
    heartbeatIntervalMs: number(`${type}.heartbeat.interval.ms`),
    assignmentIntervalMs: number(`${type}.assignment.interval.ms`),
  };
}
