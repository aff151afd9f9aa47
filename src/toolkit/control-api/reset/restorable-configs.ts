/** Selects the dynamic configs that a snapshot saves and a reset restores. */
import { configResourceType } from '../../../config/config-resource.ts';
import type { ConfigsImage, TopicImage } from '../../../metadata/metadata-image.ts';
import type { Configs, StoredConfigs, StoredTopic } from './stored-snapshot.ts';

/** Changing a listener or its security would disconnect clients, and a snapshot must not contain passwords or keys. */
function isRestorable(resourceType: number, name: string): boolean {
  if (resourceType !== configResourceType.BROKER) return true;
  return !/^(?:advertised\.|listener|ssl\.|sasl\.|principal\.|config\.providers)|password|secret/.test(name);
}

export function restorableConfigs(image: ConfigsImage, resourceType: number, resourceName: string): Configs {
  const configs = [...image.resource(resourceType, resourceName)];
  return Object.fromEntries(configs.filter(([name]) => isRestorable(resourceType, name)));
}

/** Returns what a snapshot saves of a topic, apart from its partitions. */
export function topicSettings(image: ConfigsImage, { name, partitions }: TopicImage): Omit<StoredTopic, 'partitions'> {
  const { replicas, addingReplicas } = partitions.get(0)!;
  const configs = restorableConfigs(image, configResourceType.TOPIC, name);
  return { name, replicationFactor: replicas.length - addingReplicas.length, configs };
}

/** Returns the configs of all resources except topics. */
export function storedConfigs(image: ConfigsImage): StoredConfigs[] {
  const { BROKER, GROUP, CLIENT_METRICS } = configResourceType;
  return [BROKER, GROUP, CLIENT_METRICS].flatMap((resourceType) =>
    image.namesOf(resourceType).map((resourceName) => ({
      resourceType,
      resourceName,
      configs: restorableConfigs(image, resourceType, resourceName),
    })),
  );
}
