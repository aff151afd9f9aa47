/** Maps the settings and the metadata image to the configs that govern the delivery to a share group. */
import type { BrokerSettings } from '../../config/broker-settings.ts';
import type { GroupConfigName } from '../../config/definitions/group-configs.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { effectiveGroupConfigs, withinBounds } from '../../config/group-config.ts';
import { resetDurationMs } from '../../config/reset-duration.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { ShareSettings } from '../../share-delivery/share-settings.ts';

type Overrides = ReadonlyMap<string, string>;

/** Every fetch reads the settings several times, so they are cached until the group's or the broker's configs change. */
export function shareDeliverySettings(
  brokerConfig: DynamicBrokerConfig,
  image: () => MetadataImage,
): (groupId: string) => ShareSettings {
  const cache = new WeakMap<object, { readonly broker: BrokerSettings; readonly settings: ShareSettings }>();
  return (groupId) => {
    const broker = brokerConfig.current;
    const overrides = image().configs.group(groupId);
    const key = overrides.size === 0 ? broker : overrides;
    const cached = cache.get(key);
    if (cached?.broker === broker) return cached.settings;
    const settings = settingsOf(broker, overrides);
    cache.set(key, { broker, settings });
    return settings;
  };
}

function settingsOf(broker: BrokerSettings, overrides: Overrides): ShareSettings {
  const effective = effectiveGroupConfigs(broker, overrides);
  const value = (name: GroupConfigName) => effective.get(name)?.value;
  const number = (name: GroupConfigName) => withinBounds(broker, name, Number(value(name)));
  const offsetReset = String(value('share.auto.offset.reset'));
  return {
    lockDurationMs: number('share.record.lock.duration.ms'),
    deliveryCountLimit: number('share.delivery.count.limit'),
    inFlightLimit: number('share.partition.max.record.locks'),
    allowsRenewal: value('share.renew.acknowledge.enable') === true,
    readsCommitted: value('share.isolation.level') === 'read_committed',
    offsetReset: offsetReset === 'earliest' ? offsetReset : (resetDurationMs(offsetReset) ?? 'latest'),
  };
}
