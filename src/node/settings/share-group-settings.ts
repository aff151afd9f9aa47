/** Maps the settings and the metadata image to the config of share groups (KIP-932). */
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { ShareGroupConfig } from '../../coordinator/group/share/share-group-config.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { groupTimes } from './group-times.ts';

export function shareGroupConfig(
  { config, brokerConfig }: { readonly config: NodeConfig; readonly brokerConfig: DynamicBrokerConfig },
  image: () => MetadataImage,
): ShareGroupConfig {
  return {
    groupSizeMax: config.number('group.share.max.size'),
    rejoinsLostGroups: config.profile === 'developer',
    assignsEagerly: config.hasDeveloperShortcuts,
    timesOf: groupTimes('share', brokerConfig, image),
    image,
  };
}
