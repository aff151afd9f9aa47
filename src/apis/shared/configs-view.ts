import type { MetadataImage } from '../../metadata/metadata-image.ts';

/** The committed configs in the cluster metadata. */
export interface ConfigsView {
  topicExists(name: string): boolean;
  topicConfigs(name: string): ReadonlyMap<string, string>;
  groupConfigs(name: string): ReadonlyMap<string, string>;
  clientMetricsConfigs(name: string): ReadonlyMap<string, string>;
}

export function configsView(image: () => MetadataImage): ConfigsView {
  return {
    topicExists: (name) => image().topicsByName.has(name),
    topicConfigs: (name) => image().configs.topic(name),
    groupConfigs: (name) => image().configs.group(name),
    clientMetricsConfigs: (name) => image().configs.clientMetrics(name),
  };
}
