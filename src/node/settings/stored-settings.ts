/** The settings of a node that the metadata holds. */
import type { Logger } from '../../base/logger.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';

/** Takes them over as they are now; what cannot take effect is named in the log. */
export function updateStoredSettings(
  brokerConfig: DynamicBrokerConfig,
  { configs }: MetadataImage,
  logger: Logger,
): void {
  const { ignored } = brokerConfig.update({
    broker: configs.broker(brokerConfig.node.nodeId),
    clusterDefault: configs.clusterDefault,
  });
  for (const { name, reason } of ignored) {
    logger.child('config').warn('a dynamic setting was left out', { name, reason });
  }
}
